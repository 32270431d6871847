package io.fluxkeeper.server.tls;

import io.fluxkeeper.link.tls.ClientTls;
import io.fluxkeeper.link.tls.TlsMaterial;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the links between peers that a retired secret has authenticated. A peer that has the current secret dials again
 * at once. Thread-safe.
 */
final class RetiredLinks {
    private static final Logger LOG = LoggerFactory.getLogger(RetiredLinks.class);

    /** The time between two closings, in which a follower can rejoin, so that a leader need not lose its quorum. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** The open connections. The peer port's limit on connections and the number of members bound them. */
    private final Map<Channel, Remote> open = new ConcurrentHashMap<>();

    private long nextCloseNanos = System.nanoTime();

    /** @param trustedBy the material against which the chain was last verified here */
    private record Remote(
            List<X509Certificate> chain, @Nullable TlsMaterial trustedBy) {}

    /** Returns a context like the given one, whose connections are tracked. */
    SslContext tracking(SslContext context) {
        return new DelegatingSslContext(context) {
            @Override
            protected void initEngine(SSLEngine engine) {}

            @Override
            protected void initHandler(SslHandler handler) {
                handler.handshakeFuture().addListener(done -> {
                    if (done.isSuccess()) {
                        add((Channel) done.getNow());
                    }
                });
            }
        };
    }

    private void add(Channel channel) {
        open.put(channel, new Remote(ClientTls.remoteChain(channel), null));
        channel.closeFuture().addListener(closed -> open.remove(channel));
    }

    /** Closes at most one link that this material does not trust. Call periodically, from one thread. */
    void closeNext(TlsMaterial current) {
        open.forEach((channel, remote) -> {
            if (current.equals(remote.trustedBy()) || System.nanoTime() - nextCloseNanos < 0) {
                return;
            }
            if (current.stillTrusts(remote.chain())) {
                open.replace(channel, new Remote(remote.chain(), current));
            } else {
                LOG.info("closing the link with {}, which a retired secret has authenticated", channel.remoteAddress());
                nextCloseNanos = System.nanoTime() + PAUSE.toNanos();
                ChannelFuture _ = channel.close();
            }
        });
    }
}
