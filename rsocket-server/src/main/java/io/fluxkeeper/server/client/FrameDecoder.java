package io.fluxkeeper.server.client;

import io.fluxkeeper.server.front.PartialFrameBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.rsocket.frame.FrameLengthCodec;
import org.jspecify.annotations.Nullable;

/**
 * Splits the TCP stream into RSocket frames, like RSocket's own decoder, and reports the bytes buffered for an
 * incomplete frame.
 */
final class FrameDecoder extends LengthFieldBasedFrameDecoder {
    private final PartialFrameBudget.FrameAccount unfinished;

    FrameDecoder(PartialFrameBudget.FrameAccount unfinished) {
        super(FrameGate.FRAME_BYTES_MAX, 0, FrameLengthCodec.FRAME_LENGTH_SIZE, 0, 0);
        this.unfinished = unfinished;
        // Discard consumed bytes after every read. Otherwise consecutive large frames would make the buffer too large
        // for Netty to pool.
        setDiscardAfterReads(1);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        super.channelRead(context, message);
        ByteBuf compacted = unfinished.compact(internalBuffer());
        if (compacted != null) {
            super.channelRead(context, compacted);
        }
        ByteBuf buffer = internalBuffer();
        int length = buffer.readableBytes() < FrameLengthCodec.FRAME_LENGTH_SIZE
                ? 0
                : FrameLengthCodec.FRAME_LENGTH_SIZE + buffer.getUnsignedMedium(buffer.readerIndex());
        unfinished.setBuffered(buffer.capacity(), length, buffer.readableBytes());
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        if (unfinished.isClosed()) {
            in.skipBytes(in.readableBytes());
            return null;
        }
        Object frame = super.decode(context, in);
        if (frame != null) {
            unfinished.finished();
        }
        return frame;
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        unfinished.setBuffered(0, 0, 0);
    }
}
