package io.fluxkeeper.server.zookeeper;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;

/**
 * Pauses and resumes reading from a socket that the client may half-close. This handler must precede the TLS handler,
 * which goes on delivering buffered records after a pause.
 */
final class SocketReads extends ChannelDuplexHandler {
    /**
     * Whether the client has half-closed the connection and Netty is delivering the remaining input. Reading must not
     * be paused from then on, because Netty cannot resume reading from a half-closed connection.
     */
    private boolean readingToEnd;

    void setAutoRead(Channel channel, boolean wanted) {
        if (!readingToEnd) {
            channel.config().setAutoRead(wanted);
        }
    }

    /** Ignores read requests during a pause. Netty's decoders make one whenever their input yields no message. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (context.channel().config().isAutoRead()) {
            context.read();
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message != Unpooled.EMPTY_BUFFER && !context.channel().config().isAutoRead()) {
            readingToEnd = true; // input arrived with auto-read off, so the client has half-closed
            context.channel().config().setAutoRead(true);
        }
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        readingToEnd |= event == ChannelInputShutdownEvent.INSTANCE;
        context.fireUserEventTriggered(event);
    }
}
