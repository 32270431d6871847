package io.fluxkeeper.server.front;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.util.stream.Stream;

/** Measures the network buffers of the peers in this JVM. */
public final class BufferMemory {
    private BufferMemory() {}

    /** Includes the backlogs of clients that have stopped reading, which are not in Netty's pool. */
    public static long directBytes() {
        return Stream.of(ByteBufAllocator.DEFAULT, BacklogBuffers.UNPOOLED)
                .map(ByteBufAllocatorMetricProvider.class::cast)
                .mapToLong(allocator -> allocator.metric().usedDirectMemory())
                .sum();
    }
}
