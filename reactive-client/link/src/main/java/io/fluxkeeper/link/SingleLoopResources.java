package io.fluxkeeper.link;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import reactor.netty.resources.LoopResources;

/**
 * Exposes a single loop of a group, for connections that must run on that loop. Does not own the loop.
 *
 * <p>Reactor Netty for Netty 4.1 recognises native transports only by their group, and would treat a single loop as
 * NIO. The channel class is therefore looked up for the whole group.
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
