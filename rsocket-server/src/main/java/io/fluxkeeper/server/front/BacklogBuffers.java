package io.fluxkeeper.server.front;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Allocates unpooled buffers for the frames of a client that has stopped reading. Netty's pool cuts small buffers from
 * chunks of at least 128 KiB, which all connections share. The pool frees a chunk only when all its buffers are
 * released, and reuses the gaps of only a few chunks. One small queued frame could therefore keep a whole chunk
 * allocated, and {@link UnreadResponses} could not count that memory.
 */
public final class BacklogBuffers {
    /** The allocator of a channel while it has a long backlog. Each buffer is freed as soon as it is released. */
    static final ByteBufAllocator UNPOOLED = new UnpooledByteBufAllocator(true);

    private BacklogBuffers() {}

    /**
     * Returns the buffer to queue for a frame, which is normally the frame itself. If the channel has a long backlog,
     * this method releases the frame and returns an unpooled copy of the exact size. The copy is needed because RSocket
     * keeps using the channel's original, pooled allocator, and reserves three bytes for each character of an error
     * message.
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
