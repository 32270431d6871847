package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.link.HostsFile;
import io.fluxkeeper.link.KeepAlive;
import io.fluxkeeper.server.tls.PeerTls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fixed configuration of the links to other peers.
 *
 * @param ensemble the configured peers, including this one
 * @param incarnation identifies this process; greater than that of any earlier process of this peer
 * @param consensus the name of the algorithm, which must be the same on all peers
 * @param bind where this peer listens for peers with larger ids; port 0 picks a free port
 * @param addresses must include all peers with a smaller id, which this peer dials; others are ignored. Unresolved
 *     names are resolved again for each attempt
 * @param timing timeouts for connections and transfers
 * @param bounds queue limits
 * @param hosts the hosts file, consulted before DNS
 * @param tls the TLS settings of the links
 */
public record PeerLinksConfig(
        Ensemble ensemble,
        long incarnation,
        String consensus,
        InetSocketAddress bind,
        SortedMap<PeerId, InetSocketAddress> addresses,
        Timing timing,
        Bounds bounds,
        HostsFile hosts,
        PeerTls tls) {

    public PeerLinksConfig {
        addresses = new TreeMap<>(addresses);
        for (PeerId smaller : ensemble.peers().headSet(ensemble.self())) {
            if (!addresses.containsKey(smaller)) {
                throw new IllegalArgumentException("peer " + smaller
                        + " has no address; this peer needs the address of every peer with a smaller id");
            }
        }
    }

    public PeerLinksConfig(
            Ensemble ensemble,
            long incarnation,
            String consensus,
            InetSocketAddress bind,
            Map<PeerId, InetSocketAddress> addresses) {
        this(
                ensemble,
                incarnation,
                consensus,
                bind,
                new TreeMap<>(addresses),
                Timing.DEFAULT,
                Bounds.DEFAULT,
                HostsFile.ofSystem(),
                PeerTls.OFF);
    }

    PeerId self() {
        return ensemble.self();
    }

    /**
     * Timeouts and retry delays.
     *
     * @param connectTimeout the time allowed for opening both lanes of a link. The dialling side measures from the
     *     start of its attempt, and the accepting side from the TCP connection
     * @param retryMin the delay after the first failed attempt; doubles each time, with jitter, up to retryMax
     * @param retryMax the longest retry delay
     * @param refusedRetryMax the longest retry delay while the other host refuses connections. A refusal means that the
     *     other peer's process is down or starting. Refused attempts are cheap, and a short delay reaches that peer
     *     soon after it has started
     * @param keepAliveInterval how often each side checks for traffic, and the idle time after which it sends a
     *     keep-alive
     * @param keepAliveMaxLifetime the idle time after which a socket is considered dead. Detection may take one more
     *     keepAliveInterval. Keep-alives test only the connection, not the health of the other replica
     * @param stateTransferMax how long a snapshot transfer may go without progress
     */
    public record Timing(
            Duration connectTimeout,
            Duration retryMin,
            Duration retryMax,
            Duration refusedRetryMax,
            Duration keepAliveInterval,
            Duration keepAliveMaxLifetime,
            Duration stateTransferMax) {
        KeepAlive keepAlive() {
            return new KeepAlive(keepAliveInterval, keepAliveMaxLifetime);
        }

        public static final Timing DEFAULT = new Timing(
                Duration.ofSeconds(2),
                Duration.ofMillis(20),
                Duration.ofMillis(500),
                Duration.ofMillis(200),
                Duration.ofSeconds(2),
                Duration.ofSeconds(4),
                Duration.ofMinutes(10));
    }

    /**
     * Queue limits.
     *
     * @param logQueueBytesMax encoded bytes that may wait for credit in the log lane before the link is closed
     * @param liveQueueBytesMax encoded bytes that may wait for credit in the live lane before the link is closed;
     *     {@link #withRequests} adds room for forwarded client requests
     * @param unencodedFramesMax frames from the replica that may wait for encoding before the link is closed
     * @param connectionsMax the limit on open accepted connections; further ones are closed immediately
     */
    public record Bounds(long logQueueBytesMax, long liveQueueBytesMax, int unencodedFramesMax, int connectionsMax) {
        public static final Bounds DEFAULT = new Bounds(16L << 20, 4L << 20, 16_384, 64);

        /**
         * Returns bounds whose live-lane queue is larger by {@code bytes}, to make room for client requests that are
         * forwarded to the leader. If that queue overflowed, the link would close and all queued requests would be
         * lost.
         */
        public Bounds withRequests(long bytes) {
            return new Bounds(logQueueBytesMax, liveQueueBytesMax + bytes, unencodedFramesMax, connectionsMax);
        }
    }
}
