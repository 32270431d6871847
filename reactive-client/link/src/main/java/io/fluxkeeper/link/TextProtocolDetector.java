package io.fluxkeeper.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.rsocket.frame.FrameLengthCodec;

/**
 * Detects a text protocol from the first bytes of a connection, then removes itself. The first three letters of
 * {@code HTTP/1.1} form a valid frame length, but the following letters form a stream id too high for any connection's
 * first frame.
 */
final class TextProtocolDetector extends ChannelInboundHandlerAdapter {
    private static final int STREAM_AT = FrameLengthCodec.FRAME_LENGTH_SIZE;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.pipeline().remove(this);
        if (message instanceof ByteBuf in && isText(in)) {
            in.release();
            context.fireExceptionCaught(new CorruptedFrameException("received text instead of an RSocket frame"));
        } else {
            context.fireChannelRead(message);
        }
    }

    private static boolean isText(ByteBuf in) {
        return in.readableBytes() > STREAM_AT && in.getByte(in.readerIndex() + STREAM_AT) >= ' ';
    }
}
