package io.fluxkeeper.link;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** NIO event loops created through the Netty 4.1 API. */
final class Netty41Loops implements LoopResources {
    private final EventLoopGroup group;

    @SuppressWarnings("deprecation") // the replacement for NioEventLoopGroup does not exist in Netty 4.1
    Netty41Loops(String name, int count) {
        group = new NioEventLoopGroup(count, new DefaultThreadFactory(name + "-nio", true));
    }

    @Override
    public EventLoopGroup onServer(boolean useNative) {
        return group;
    }

    @Override
    public <C extends Channel> C onChannel(Class<C> type, EventLoopGroup any) {
        if (type == ServerSocketChannel.class) {
            return type.cast(new NioServerSocketChannel());
        }
        return type.cast(type == DatagramChannel.class ? new NioDatagramChannel() : new NioSocketChannel());
    }

    @Override
    public <C extends Channel> Class<? extends C> onChannelClass(Class<C> type, EventLoopGroup any) {
        if (type == ServerSocketChannel.class) {
            return NioServerSocketChannel.class.asSubclass(type);
        }
        return type == DatagramChannel.class
                ? NioDatagramChannel.class.asSubclass(type)
                : NioSocketChannel.class.asSubclass(type);
    }

    @Override
    public boolean isDisposed() {
        return group.isShuttingDown();
    }

    @Override
    public Mono<Void> disposeLater(Duration quietPeriod, Duration timeout) {
        return Mono.create(
                sink -> group.shutdownGracefully(quietPeriod.toMillis(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .addListener(ended -> sink.success()));
    }
}
