package io.fluxkeeper.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.rsocket.frame.FrameLengthCodec;

/**
 * Detects from a connection's first bytes that the remote end speaks a text protocol such as HTTP, then removes itself
 * from the pipeline. The frame length cannot reveal this: the first three bytes of {@code HTTP/1.1} are a valid length.
 * The handler therefore checks the fourth byte, where the stream id starts. A printable character there would mean a
 * stream id that is far too high for a connection's first frame.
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
