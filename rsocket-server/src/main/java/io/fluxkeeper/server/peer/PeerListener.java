package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.link.BatchingConnection;
import io.fluxkeeper.link.FrameSplitter;
import io.fluxkeeper.link.LiveConnection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.Future;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.transport.netty.TcpDuplexConnection;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpServer;

/** Accepts connections from peers with larger ids, and rejects all others with a reason. */
final class PeerListener {
    private static final Logger log = LoggerFactory.getLogger(PeerListener.class);

    /** The key under which rejections of unidentified callers are logged. */
    private static final int UNKNOWN = 0;

    /**
     * After a rejection is logged, further rejections of the same claimed id are not logged for this long. Any caller
     * can cause rejections, and must not be able to flood the log.
     */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PeerLinksConfig config;
    private final ForeignPeers foreign;
    private final RemotePeers remotePeers;
    private final PeerLink.Shared shared;
    private final AtomicInteger connections = new AtomicInteger();
    /**
     * The last logged rejection for each peer id (0 to 255) that callers have claimed. It keeps a caller's retries from
     * logging the same rejection again.
     */
    private final Map<Integer, Logged> refusals = new ConcurrentHashMap<>();

    private record Logged(String reason, long atNanos) {}

    PeerListener(PeerLinksConfig config, ForeignPeers foreign, RemotePeers remotePeers, PeerLink.Shared shared) {
        this.config = config;
        this.foreign = foreign;
        this.remotePeers = remotePeers;
        this.shared = shared;
    }

    Mono<? extends DisposableServer> bind(LoopResources loops) {
        return TcpServer.create()
                .runOn(loops)
                .bindAddress(config::bind)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .doOnChannelInit((observer, channel, remote) ->
                        config.tls().begin(channel, config.timing().connectTimeout()))
                .doOnConnection(this::connected)
                .bind();
    }

    private void connected(Connection connection) {
        int open = connections.incrementAndGet();
        connection.onDispose(connections::decrementAndGet);
        if (open > config.bounds().connectionsMax()) {
            logOnce(UNKNOWN, "the peer port has more than " + config.bounds().connectionsMax() + " connections");
            connection.dispose();
            return;
        }
        connection.addHandlerLast(new FrameSplitter(PeerLink.TRANSPORT_FRAME_MAX));
        new Caller(connection).serve();
    }

    /** An accepted connection. Handles the handshake, and then forwards keep-alive timeouts to the link. */
    private final class Caller implements LiveConnection.Listener {
        private final Connection connection;
        /** Null until the SETUP is accepted. Confined to the event loop. */
        private @Nullable PeerLink link;

        Caller(Connection connection) {
            this.connection = connection;
        }

        void serve() {
            // Each side uses its own keep-alive configuration and ignores the values in the SETUP.
            LiveConnection monitored = LiveConnection.accepted(
                    new BatchingConnection(new TcpDuplexConnection("peer", connection), connection.channel()),
                    connection.channel(),
                    requested -> config.timing().keepAlive(),
                    this);
            RSocketServer.create(this::accept)
                    .maxTimeToFirstFrame(config.timing().connectTimeout())
                    .maxInboundPayloadSize(PeerLink.TRANSPORT_FRAME_MAX)
                    .payloadDecoder(PayloadDecoder.ZERO_COPY)
                    .asConnectionAcceptor(PeerLink.TRANSPORT_FRAME_MAX)
                    .apply(monitored)
                    .subscribe(nothing -> {}, error -> {
                        log.debug("a connection to the peer port ended before its SETUP was accepted", error);
                        connection.dispose();
                    });
        }

        @Override
        public void onTimeout(String why) {
            if (link != null) {
                link.close(why);
            }
        }

        private Mono<RSocket> accept(ConnectionSetupPayload setup, RSocket requester) {
            PeerHandshake handshake;
            try {
                handshake = PeerHandshake.read(PeerLink.reader(setup));
            } catch (MalformedBytesException malformed) {
                return reject(UNKNOWN, Objects.requireNonNull(malformed.getMessage()));
            }
            String stranger = config.tls().verifyCaller(connection.channel());
            if (stranger != null) {
                return reject(handshake.peer(), stranger);
            }
            boolean isMember = handshake.ensembleId() != 0 && handshake.ensembleId() == foreign.ensembleId();
            if (isMember) {
                reportCall(handshake, setup, connection.channel());
            }
            String refusal = handshake.rejectionReason(config.self(), remotePeers.peers(), config.consensus());
            PeerSlot slot = refusal == null ? remotePeers.slot(new PeerId(handshake.peer())) : null;
            if (slot == null) {
                return rejectUnexpected(
                        handshake,
                        refusal == null ? "peer " + handshake.peer() + " has been removed from the ensemble" : refusal,
                        connection.channel());
            }
            refusal = config.tls().verifyHost(connection.channel(), remotePeers.hostOf(slot.peer()));
            if (refusal == null) {
                refusal = rejectionReason(setup, handshake, slot);
            }
            if (refusal != null) {
                return reject(handshake.peer(), refusal + foreign.noticeFor(handshake));
            }
            if (!isMember) { // one of the two peers is new, and this link may be their only one for a long time
                reportCall(handshake, setup, connection.channel());
            }
            refusals.remove(handshake.peer());
            PeerLink accepted = new PeerLink(
                    shared,
                    slot,
                    connection.channel().eventLoop(),
                    handshake.incarnation(),
                    " at " + connection.channel().remoteAddress(),
                    reason -> log.debug("a connection of peer {} is closed: {}", handshake.peer(), reason));
            accepted.onRemoteVersions(PeerVersions.of(setup));
            link = accepted;
            accepted.accept(requester);
            closeUnlessOpen(accepted, connection);
            return Mono.just(accepted.responder(false));
        }
    }

    /** Tells the replica if a member has reached this peer at an address other than the one in this peer's own flag. */
    private void reportCall(PeerHandshake caller, ConnectionSetupPayload setup, Channel channel) {
        InetSocketAddress own = config.addresses().get(config.self());
        if (own == null || caller.peer() < 1 || caller.target() != config.self().value()) {
            return;
        }
        PeerId peer = new PeerId(caller.peer());
        try {
            String dialled = DialledAddress.of(setup);
            if (dialled != null
                    && !DialledAddress.format(own).equalsIgnoreCase(dialled)
                    && config.tls().verifyHost(channel, remotePeers.hostOf(peer)) == null) {
                // The mailbox may drop this report when full. A caller without a link repeats it.
                boolean _ = shared.mailbox().live(new ReplicaInput.Called(dialled));
            }
        } catch (MalformedBytesException malformed) {
            log.debug("peer {} has sent an unreadable address", peer, malformed);
        }
    }

    /** Rejects a caller that must not dial this peer. A member with a smaller id is only asking whether it is still one. */
    private Mono<RSocket> rejectUnexpected(PeerHandshake caller, String reason, Channel channel) {
        if (reportClaim(caller, channel) && caller.isForeign(foreign.ensembleId())) {
            return reject(caller.peer(), caller.foreignEnsembleRejection(foreign.ensembleId()));
        }
        String message = reason + foreign.noticeFor(caller);
        boolean isProbe = caller.peer() > 0
                && caller.peer() < caller.target()
                && remotePeers.peers().contains(new PeerId(caller.peer()));
        return isProbe ? Mono.error(new RejectedSetupException(message)) : reject(caller.peer(), message);
    }

    private @Nullable String rejectionReason(ConnectionSetupPayload setup, PeerHandshake handshake, PeerSlot slot) {
        String refusal = shared.versions().rejectionReason(handshake.peer(), PeerVersions.of(setup));
        if (refusal != null) {
            return refusal;
        }
        PeerLink current = slot.current();
        long ours = foreign.ensembleId();
        if (handshake.isForeign(ours)) {
            if (current == null) {
                // Report the caller only if no link is up. Otherwise the real peer is connected, and the caller merely
                // uses the same id.
                foreign.recordForeign(slot.peer(), handshake.ensembleId());
                slot.reportForeignEnsemble(handshake.ensembleId());
            }
            return handshake.foreignEnsembleRejection(ours);
        }
        if (current != null && current.incarnation() != handshake.incarnation()) {
            // Another process with the caller's id is still linked. If that process has died, its link will go down
            // shortly, and the caller's retry will then succeed.
            return handshake.duplicateProcessRejection(current.remote());
        }
        return null;
    }

    /**
     * Notifies the replica that an unknown peer from another ensemble has dialled this peer. Dialling amounts to a
     * claim that this peer belongs to the caller's ensemble. Such a claim can make this peer stop serving, so it must
     * be hard to forge. If this peer has data and uses TLS, the claim counts only when the caller's certificate matches
     * the caller's address.
     *
     * @return whether the caller was reported to the replica
     */
    private boolean reportClaim(PeerHandshake caller, Channel channel) {
        long ours = foreign.ensembleId();
        if (caller.target() != config.self().value()
                || caller.peer() <= caller.target()
                || remotePeers.peers().contains(new PeerId(caller.peer()))
                || caller.ensembleId() == 0
                || caller.ensembleId() == ours) {
            return false;
        }
        String host = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : null;
        boolean claims = ours == 0 || config.tls().verifyHost(channel, host) == null;
        // The mailbox may drop this report when full. The report is repeated when the caller reconnects.
        boolean _ = shared.mailbox()
                .live(new ReplicaInput.ForeignPeer(new PeerId(caller.peer()), caller.ensembleId(), claims));
        return true;
    }

    private Mono<RSocket> reject(int claimedPeer, String reason) {
        logOnce(claimedPeer, reason);
        return Mono.error(new RejectedSetupException(reason));
    }

    private void logOnce(int claimedPeer, String reason) {
        long now = System.nanoTime();
        Logged last = refusals.get(claimedPeer);
        if (last == null || !reason.equals(last.reason) && now - last.atNanos > QUIET_NANOS) {
            refusals.put(claimedPeer, new Logged(reason, now));
            log.warn("refused a connection: {}", reason);
        }
    }

    private void closeUnlessOpen(PeerLink link, Connection connection) {
        long millis = config.timing().connectTimeout().toMillis();
        Future<?> deadline = link.loop()
                .schedule(
                        () -> {
                            if (!link.isOpen()) {
                                link.close(
                                        "the other peer did not complete the link handshake within " + millis + " ms");
                            }
                        },
                        millis,
                        TimeUnit.MILLISECONDS);
        connection.onDispose(() -> deadline.cancel(false));
    }
}
