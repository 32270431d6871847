package io.fluxkeeper.server.tls;

import io.fluxkeeper.server.loop.PeerMeters;
import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the connections without TLS, which would be rejected if TLS were required. Thread-safe. */
final class PlainConnections {
    private static final String FROM = "from";

    private final AtomicInteger open = new AtomicInteger();

    /**
     * The number of connections without TLS that have ever been opened. Connections from the command line and from
     * health checks close too quickly to show in the gauge of open connections.
     */
    private final AtomicLong opened = new AtomicLong();

    void add(Channel channel) {
        opened.incrementAndGet();
        open.incrementAndGet();
        channel.closeFuture().addListener(closed -> open.decrementAndGet());
    }

    void registerMeters(PeerMeters meters, String from) {
        meters.gauge("fluxkeeper.plain.connections", "Open connections without TLS", open::get, FROM, from);
        meters.counter("fluxkeeper.plain.opened", "Connections that were opened without TLS", opened::get, FROM, from);
    }
}
