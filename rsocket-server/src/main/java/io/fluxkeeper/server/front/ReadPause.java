package io.fluxkeeper.server.front;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;

/**
 * Pauses a connection whose reading Reactor Netty controls otherwise, and restores Reactor Netty's setting afterwards.
 * No frame is delivered during a pause, so Reactor Netty can only have switched reading on meanwhile.
 */
final class ReadPause implements PartialFrameBudget.Input {
    private static final String HANDLER = "fluxkeeper.pause";

    private final Channel channel;
    private boolean wasReading;

    ReadPause(Channel channel) {
        this.channel = channel;
    }

    @Override
    public void setPaused(boolean paused) {
        boolean installed = channel.pipeline().get(HANDLER) != null;
        if (paused) {
            if (!installed) {
                channel.pipeline().addFirst(HANDLER, new IgnoreReads());
            }
            wasReading |= channel.config().isAutoRead();
            channel.config().setAutoRead(false);
        } else if (installed) {
            channel.pipeline().remove(HANDLER);
            channel.config().setAutoRead(wasReading || channel.config().isAutoRead());
            wasReading = false;
            channel.read(); // in place of the ignored requests
        }
    }

    @Override
    public boolean isHeldByPeer() {
        return !channel.config().isAutoRead();
    }

    /** Netty's decoders request a read whenever their input yields no message. */
    private static final class IgnoreReads extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext context) {}
    }
}
