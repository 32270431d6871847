package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.link.LiveConnection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.Future;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.transport.netty.RSocketLengthCodec;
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

/** Accepts connections from peers with higher ids, and refuses all others with a reason. */
final class PeerListener {
    private static final Logger log = LoggerFactory.getLogger(PeerListener.class);

    /** The key for callers that did not say who they are, when refusals are logged. */
    private static final int UNKNOWN = 0;

    /** How long further refusals of the same claimed id are not logged, as strangers may cause any number of them. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PeerLinksConfig config;
    private final ForeignPeers foreign;
    private final Partners partners;
    private final PeerLink.Shared shared;
    private final AtomicInteger connections = new AtomicInteger();
    /** The last refusal logged for each claimed id, 0 to 255, so that it is not repeated at every retry. */
    private final Map<Integer, Logged> refusals = new ConcurrentHashMap<>();

    private record Logged(String reason, long atNanos) {}

    PeerListener(PeerLinksConfig config, ForeignPeers foreign, Partners partners, PeerLink.Shared shared) {
        this.config = config;
        this.foreign = foreign;
        this.partners = partners;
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
            logOnce(UNKNOWN, "more than " + config.bounds().connectionsMax() + " connections");
            connection.dispose();
            return;
        }
        connection.addHandlerLast(new RSocketLengthCodec(PeerLink.TRANSPORT_FRAME_MAX));
        new Caller(connection).serve();
    }

    /** A connection from its acceptance until it becomes a link, and then the link's listener. */
    private final class Caller implements LiveConnection.Listener {
        private final Connection connection;
        /** Null before its SETUP was taken. On the event loop. */
        private @Nullable PeerLink link;

        Caller(Connection connection) {
            this.connection = connection;
        }

        void serve() {
            // Both ends go by their own configuration, whatever the SETUP says.
            LiveConnection living = LiveConnection.accepted(
                    new TcpDuplexConnection("peer", connection),
                    connection.channel(),
                    wished -> config.timing().keepAlive(),
                    this);
            RSocketServer.create(this::accept)
                    .maxTimeToFirstFrame(config.timing().connectTimeout())
                    .maxInboundPayloadSize(PeerLink.TRANSPORT_FRAME_MAX)
                    .payloadDecoder(PayloadDecoder.ZERO_COPY)
                    .asConnectionAcceptor(PeerLink.TRANSPORT_FRAME_MAX)
                    .apply(living)
                    .subscribe(nothing -> {}, error -> {
                        log.debug("a connection ended before its SETUP was taken", error);
                        connection.dispose();
                    });
        }

        @Override
        public void silent(String why) {
            if (link != null) {
                link.close(why);
            }
        }

        private Mono<RSocket> accept(ConnectionSetupPayload setup, RSocket requester) {
            Introduction introduction;
            try {
                introduction = Introduction.read(PeerLink.reader(setup));
            } catch (MalformedBytesException malformed) {
                return refuse(UNKNOWN, Objects.requireNonNull(malformed.getMessage()));
            }
            String refusal = introduction.refusal(config.self(), partners.peers(), config.consensus());
            PeerSlot slot = refusal == null ? partners.slot(new PeerId(introduction.peer())) : null;
            if (slot == null) {
                if (reportClaim(introduction, connection.channel()) && introduction.isForeign(foreign.ensembleId())) {
                    refusal = introduction.foreignRefusal(foreign.ensembleId());
                }
                return refuse(
                        introduction.peer(), refusal == null ? "peer " + introduction.peer() + " has gone" : refusal);
            }
            refusal = refusal(setup, introduction, slot);
            if (refusal == null) {
                refusal = config.tls().whyNot(connection.channel(), partners.hostOf(slot.peer()));
            }
            if (refusal != null) {
                return refuse(introduction.peer(), refusal);
            }
            refusals.remove(introduction.peer());
            PeerLink accepted = new PeerLink(
                    shared,
                    slot,
                    connection.channel().eventLoop(),
                    introduction.incarnation(),
                    " at " + connection.channel().remoteAddress(),
                    reason -> log.debug("a connection of peer {} is closed: {}", introduction.peer(), reason));
            accepted.said(PeerVersions.of(setup));
            link = accepted;
            accepted.accept(requester);
            closeUnlessOpen(accepted, connection);
            return Mono.just(accepted.responder(false));
        }
    }

    private @Nullable String refusal(ConnectionSetupPayload setup, Introduction introduction, PeerSlot slot) {
        String refusal = shared.versions().refusal(introduction.peer(), PeerVersions.of(setup));
        if (refusal != null) {
            return refusal;
        }
        PeerLink current = slot.current();
        long ours = foreign.ensembleId();
        if (introduction.isForeign(ours)) {
            if (current == null) { // or that peer is one of ours, and this caller a second process of its id
                foreign.heard(slot.peer(), introduction.ensembleId());
                slot.foreign(introduction.ensembleId());
            }
            return introduction.foreignRefusal(ours);
        }
        if (current != null && current.incarnation() != introduction.incarnation()) {
            // If it is dead, its link will be down in a moment, and the caller tries again.
            return introduction.secondProcessRefusal(current.remote());
        }
        return null;
    }

    /**
     * Tells the replica if the caller, which this peer is not configured with, counts this peer as a member of another
     * ensemble. A claim can stop a peer that has data, so with TLS it then needs a certificate for the caller's address.
     *
     * @return whether it does
     */
    private boolean reportClaim(Introduction caller, Channel channel) {
        long ours = foreign.ensembleId();
        if (caller.target() != config.self().value()
                || caller.peer() <= caller.target()
                || partners.peers().contains(new PeerId(caller.peer()))
                || caller.ensembleId() == 0
                || caller.ensembleId() == ours
                || config.tls().isMissing(channel)) {
            return false;
        }
        String host = channel.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : null;
        boolean claims = ours == 0 || config.tls().whyNot(channel, host) == null;
        // The live lane is bounded, and a report that is dropped comes again with the next call.
        boolean unused = shared.mailbox()
                .live(new ReplicaInput.ForeignPeer(new PeerId(caller.peer()), caller.ensembleId(), claims));
        return true;
    }

    private Mono<RSocket> refuse(int claimedPeer, String reason) {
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
                                link.close("its lanes did not open within " + millis + " ms");
                            }
                        },
                        millis,
                        TimeUnit.MILLISECONDS);
        connection.onDispose(() -> deadline.cancel(false));
    }
}
