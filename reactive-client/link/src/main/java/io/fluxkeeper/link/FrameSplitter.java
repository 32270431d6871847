package io.fluxkeeper.link;

import static io.rsocket.frame.FrameLengthCodec.FRAME_LENGTH_SIZE;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.TooLongFrameException;
import org.jspecify.annotations.Nullable;

/**
 * Splits a TCP stream into RSocket frames, each with its length prefix. A frame that spans several reads is copied
 * once, into a buffer of its final size. RSocket's decoder instead grows one buffer, which copies a large frame several
 * times and outgrows Netty's pool.
 */
public final class FrameSplitter extends ChannelInboundHandlerAdapter {
    /**
     * A frame's initial buffer is at most this multiple of the bytes received on the connection so far. The length
     * prefix is untrusted, so it must not be able to cause a large allocation by itself.
     */
    private static final int RESERVE_FACTOR_MAX = 16;

    private final int frameBytesMax;
    private long receivedBytes;

    /** The frame that is being received; null between frames. */
    private @Nullable ByteBuf partial;

    /** Whether further input is dropped, because a frame had an invalid length or this handler was removed. */
    private boolean ended;

    /** @param frameBytesMax the largest frame, including its length prefix */
    public FrameSplitter(int frameBytesMax) {
        this.frameBytesMax = frameBytesMax;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        receivedBytes += in.readableBytes();
        try {
            while (in.isReadable() && !ended) {
                if (partial == null && in.isReadable(bytesNeeded(in))) {
                    context.fireChannelRead(in.readRetainedSlice(bytesNeeded(in)));
                } else {
                    collect(context, in);
                }
            }
        } finally {
            in.release();
        }
    }

    private void collect(ChannelHandlerContext context, ByteBuf in) {
        ByteBuf frame = partial == null
                ? context.alloc().ioBuffer((int) Math.min(bytesNeeded(in), RESERVE_FACTOR_MAX * receivedBytes))
                : partial;
        partial = frame;
        int missing = bytesNeeded(frame) - frame.readableBytes();
        frame.writeBytes(in, Math.min(missing, in.readableBytes()));
        if (frame.readableBytes() == bytesNeeded(frame)) {
            partial = null;
            context.fireChannelRead(frame);
        }
    }

    /**
     * Returns the size of the first frame in the buffer, including its length prefix. If the prefix has not fully
     * arrived, returns the size of the prefix alone.
     */
    private int bytesNeeded(ByteBuf start) {
        if (!start.isReadable(FRAME_LENGTH_SIZE)) {
            return FRAME_LENGTH_SIZE;
        }
        int bytes = FRAME_LENGTH_SIZE + start.getUnsignedMedium(start.readerIndex());
        if (bytes > frameBytesMax) {
            end();
            throw new TooLongFrameException("a frame must have at most " + frameBytesMax + " bytes, not " + bytes);
        }
        return bytes;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        end();
    }

    private void end() {
        ended = true;
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }
}
