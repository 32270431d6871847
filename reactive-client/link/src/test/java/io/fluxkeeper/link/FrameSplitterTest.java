package io.fluxkeeper.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.TooLongFrameException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameSplitterTest {
    private static final int FRAME_BYTES_MAX = 2_000;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true, true);
    private final EmbeddedChannel channel = new EmbeddedChannel(new FrameSplitter(FRAME_BYTES_MAX));

    @BeforeEach
    void countMemory() {
        channel.config().setAllocator(allocator);
    }

    @AfterEach
    void closingReleasesEverything() {
        assertThat(channel.finish()).as("frames left over").isFalse();
        assertThat(usedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 7, 100, 2_001, 10_000})
    void framesAreTheSameHoweverTheStreamIsCut(int readBytes) {
        List<ByteBuf> frames = Stream.of(5, 0, FRAME_BYTES_MAX - 3, 1, 300, 0)
                .map(FrameSplitterTest::frame)
                .toList();
        ByteBuf stream = Unpooled.copiedBuffer(frames.toArray(ByteBuf[]::new));

        while (stream.isReadable()) {
            channel.writeInbound(stream.readRetainedSlice(Math.min(readBytes, stream.readableBytes())));
        }

        for (ByteBuf expected : frames) {
            ByteBuf frame = channel.readInbound();
            assertThat(frame).isEqualTo(expected);
            frame.release();
        }
        assertThat(stream.refCnt()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anOversizedFrameEndsTheStream(int firstReadBytes) {
        ByteBuf frame = frame(FRAME_BYTES_MAX - 2);
        channel.writeInbound(frame.readRetainedSlice(firstReadBytes));

        assertThatThrownBy(() -> channel.writeInbound(frame)).isInstanceOf(TooLongFrameException.class);
        assertThat(channel.writeInbound(frame(5))).isFalse();
    }

    @Test
    void aLengthPrefixAloneReservesLittleMemory() {
        channel.writeInbound(frame(FRAME_BYTES_MAX - 3).writerIndex(4));

        assertThat(usedBytes()).isBetween(4L, 200L);
    }

    private long usedBytes() {
        return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
    }

    private static ByteBuf frame(int length) {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        return Unpooled.buffer().writeMedium(length).writeBytes(content);
    }
}
