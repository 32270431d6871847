package io.fluxkeeper.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.CorruptedFrameException;
import io.rsocket.frame.FrameLengthCodec;
import io.rsocket.transport.netty.RSocketLengthCodec;
import org.jspecify.annotations.Nullable;

/**
 * Cuts what comes in into frames, and notices at once if it is text. The first letters of {@code HTTP/1.1} are a length
 * that a frame may have; but no connection begins with a stream whose number is as high as the next ones say.
 */
final class FrameCutter extends RSocketLengthCodec {
    private boolean begun;

    FrameCutter(int frameBytesMax) {
        super(frameBytesMax);
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        if (!begun && in.readableBytes() > FrameLengthCodec.FRAME_LENGTH_SIZE) {
            if (in.getByte(in.readerIndex() + FrameLengthCodec.FRAME_LENGTH_SIZE) >= ' ') {
                in.skipBytes(in.readableBytes());
                throw new CorruptedFrameException("it begins with text");
            }
            begun = true;
        }
        return super.decode(context, in);
    }
}
