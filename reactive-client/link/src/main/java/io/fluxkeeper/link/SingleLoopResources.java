package io.fluxkeeper.link;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import reactor.netty.resources.LoopResources;

/**
 * Exposes one event loop of a group, for connections that must run on that loop. Does not own the loop.
 *
 * <p>With Netty 4.1, Reactor Netty chooses the channel class (native or NIO) from the type of the event loop group.
 * Given a single loop instead of a group, it would always choose NIO. This class therefore passes the whole group when
 * it looks up the channel class.
 */
public record SingleLoopResources(LoopResources all, EventLoop loop) implements LoopResources {
    @Override
    public EventLoopGroup onServer(boolean useNative) {
        return loop;
    }

    @Override
    public <C extends Channel> C onChannel(Class<C> channelType, EventLoopGroup one) {
        return all.onChannel(channelType, all.onClient(DEFAULT_NATIVE));
    }

    @Override
    public <C extends Channel> Class<? extends C> onChannelClass(Class<C> channelType, EventLoopGroup one) {
        return all.onChannelClass(channelType, all.onClient(DEFAULT_NATIVE));
    }
}
