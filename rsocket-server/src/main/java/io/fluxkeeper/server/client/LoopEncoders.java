package io.fluxkeeper.server.client;

import io.netty.channel.EventLoop;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds one encoder per event loop, so that the loop's connections share the encoder's cache of the last encoded item.
 */
final class LoopEncoders {
    private final ConcurrentHashMap<EventLoop, MessageEncoder> encoders = new ConcurrentHashMap<>();

    MessageEncoder of(EventLoop loop) {
        return encoders.computeIfAbsent(loop, any -> new MessageEncoder());
    }
}
