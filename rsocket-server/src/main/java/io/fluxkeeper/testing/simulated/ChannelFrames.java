package io.fluxkeeper.testing.simulated;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.rsocket.DuplexConnection;
import io.rsocket.RSocketErrorException;
import io.rsocket.frame.ErrorFrameCodec;
import java.net.SocketAddress;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Adapts a {@link WireChannel} to RSocket's {@code DuplexConnection}. */
final class ChannelFrames extends ChannelInboundHandlerAdapter implements DuplexConnection {
    private final WireChannel channel;

    /** The received frames. They are buffered only until RSocket subscribes, because RSocket's demand is unbounded. */
    private final Sinks.Many<ByteBuf> received = Sinks.unsafe().many().unicast().onBackpressureBuffer();

    private final Sinks.Empty<Void> closed = Sinks.unsafe().empty();

    ChannelFrames(WireChannel channel) {
        this.channel = channel;
        channel.pipeline().addLast(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        received.emitNext((ByteBuf) frame, Sinks.EmitFailureHandler.FAIL_FAST);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed.tryEmitEmpty();
        received.tryEmitComplete();
    }

    @Override
    public void sendFrame(int streamId, ByteBuf frame) {
        if (channel.isOpen()) {
            ChannelFuture _ = channel.writeAndFlush(frame);
        } else {
            frame.release();
        }
    }

    @Override
    public void sendErrorAndClose(RSocketErrorException error) {
        sendFrame(0, ErrorFrameCodec.encode(alloc(), 0, error));
        dispose();
    }

    @Override
    public Flux<ByteBuf> receive() {
        return received.asFlux().hide();
    }

    @Override
    public ByteBufAllocator alloc() {
        return channel.alloc();
    }

    @Override
    public SocketAddress remoteAddress() {
        return channel.remoteAddress();
    }

    @Override
    public Mono<Void> onClose() {
        return closed.asMono();
    }

    @Override
    public void dispose() {
        channel.hangUp();
    }

    @Override
    public boolean isDisposed() {
        return !channel.isOpen();
    }
}
