package io.fluxkeeper.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Keeps the frames of a client that does not read out of Netty's buffer pool. The pool cuts small buffers from chunks
 * of at least 128 KiB, which all connections share. It frees a chunk only when all its buffers are released, and reuses
 * the gaps of only a few chunks. A small frame that waits can therefore hold on to a whole chunk, which {@link
 * UnreadResponses} cannot count.
 */
public final class BacklogBuffers {
    /** The allocator of a channel while it has a long backlog. Each buffer is freed as soon as it is released. */
    static final ByteBufAllocator UNPOOLED = new UnpooledByteBufAllocator(true);

    private BacklogBuffers() {}

    /**
     * Returns the frame itself or, if the channel has a long backlog, releases it and returns a copy of the exact size.
     * RSocket builds frames with the allocator that the channel had at first, and reserves three bytes for each
     * character of an error.
     *
     * @param allocator the channel's current allocator
     */
    public static ByteBuf forQueueing(ByteBuf frame, ByteBufAllocator allocator) {
        if (allocator != UNPOOLED) {
            return frame;
        }
        try {
            return allocator.directBuffer(frame.readableBytes()).writeBytes(frame);
        } finally {
            frame.release();
        }
    }
}
