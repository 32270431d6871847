package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.membership.ForeignContacts;
import io.fluxkeeper.link.HostResolver;
import io.fluxkeeper.link.LinkTransport;
import io.fluxkeeper.link.LiveConnection;
import io.fluxkeeper.link.LogRateLimit;
import io.fluxkeeper.link.SingleLoopResources;
import io.fluxkeeper.server.tls.HandshakeFailures;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * Connects to one peer with a smaller id, and reconnects for as long as this process runs. Its timers, attempts and
 * links all run on one event loop.
 *
 * <p>A peer with a larger id dials this one, unless it has removed it. So while there is no link with such a peer, the
 * dialler probes it: the call is always rejected, but the rejection may end with an {@link ExclusionNotice}. The call also
 * shows that peer that the {@link DialledAddress} leads to it.
 */
final class PeerDialer {
    private static final Logger log = LoggerFactory.getLogger(PeerDialer.class);

    /**
     * Limits warnings about failed attempts. Every change of reason is logged, so alternating reasons could flood the
     * log.
     */
    private static final int WARNINGS_PER_MINUTE = 20;

    private static final long PROBE_INTERVAL_MILLIS = 2_000;

    private final PeerLinksConfig config;
    private final ForeignPeers foreign;
    private final PeerSlot slot;
    private final PeerLink.Shared shared;
    private final EventLoop loop;
    private final SingleLoopResources loops;
    private final Map<PeerId, InetSocketAddress> addresses;
    private final HostResolver names;
    private final SplittableRandom jitter = new SplittableRandom();
    private final LogRateLimit warnings = new LogRateLimit(WARNINGS_PER_MINUTE, System::nanoTime);

    // Confined to the event loop.
    private long backoffMillis;
    private final DialFailureLog failureLog = new DialFailureLog();
    /** Whether the other peer responded to the current attempt. If so, a failure is logged without a grace period. */
    private boolean answered;

    /** Attempts since the link was last up. */
    private long attempts;

    private @Nullable PeerLink link;
    private @Nullable Disposable connecting;
    private @Nullable Future<?> deadline;
    private @Nullable Future<?> retry;
    private boolean refusedByHost;
    private boolean stopped;

    /**
     * Creates a dialler for the remote peer of the given {@link PeerSlot}.
     *
     * @param addresses peer addresses, looked up for each attempt; must contain that peer
     */
    PeerDialer(
            PeerLinksConfig config,
            Map<PeerId, InetSocketAddress> addresses,
            ForeignPeers foreign,
            PeerSlot slot,
            PeerLink.Shared shared,
            LoopResources loops,
            HostResolver names) {
        this.config = config;
        this.foreign = foreign;
        this.slot = slot;
        this.shared = shared;
        this.loop = loops.onClient(LoopResources.DEFAULT_NATIVE).next();
        this.loops = new SingleLoopResources(loops, loop);
        this.addresses = addresses;
        this.names = names;
    }

    void start() {
        loop.execute(this::attempt);
    }

    /** Closes the link and never dials again. */
    void stop(String why) {
        loop.execute(() -> {
            stopped = true;
            if (retry != null) {
                retry.cancel(false);
            }
            if (link != null) {
                link.close(why);
            }
        });
    }

    private boolean onlyProbes() {
        return slot.peer().compareTo(config.self()) > 0;
    }

    private void probeLater() {
        retry = loop.schedule(this::attempt, PROBE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void attempt() {
        if (!onlyProbes()) {
            slot.metrics().dialled();
        } else if (slot.current() != null || foreign.ensembleId() == 0) {
            attempts = 0;
            probeLater();
            return;
        }
        refusedByHost = false;
        answered = false;
        PeerLink next = new PeerLink(shared, slot, loop, 0, "", this::closed);
        link = next;
        long millis = config.timing().connectTimeout().toMillis();
        deadline = loop.schedule(() -> closeUnlessOpen(next, millis), millis, TimeUnit.MILLISECONDS);
        InetSocketAddress address = Objects.requireNonNull(addresses.get(slot.peer()));
        connecting = RSocketConnector.create()
                .setupPayload(Mono.fromSupplier(() -> DefaultPayload.create(
                        handshake().toBytes(), DialledAddress.appendTo(PeerVersions.local(), address))))
                .dataMimeType("application/vnd.fluxkeeper.peer")
                .keepAlive(LiveConnection.OFF, LiveConnection.OFF)
                .maxInboundPayloadSize(PeerLink.TRANSPORT_FRAME_MAX)
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                .acceptor((setup, requester) -> Mono.just(next.responder(true)))
                .connect(new LinkTransport(
                        address,
                        name -> names.addressesOf(name, loop),
                        loop,
                        loops,
                        config.timing().connectTimeout(),
                        PeerLink.TRANSPORT_FRAME_MAX,
                        config.timing().keepAlive(),
                        next,
                        config.tls().forAttempt(attempts++)))
                .subscribe(rsocket -> connected(next, rsocket), error -> failed(next, error));
    }

    private PeerHandshake handshake() {
        return new PeerHandshake(
                config.self().value(),
                slot.peer().value(),
                foreign.ensembleId(),
                config.consensus(),
                config.incarnation());
    }

    private void connected(PeerLink attempted, RSocket rsocket) {
        attempted.onLoop(() -> {
            answered = true;
            attempted.dial(rsocket);
        });
    }

    private void failed(PeerLink attempted, Throwable error) {
        attempted.onLoop(() -> {
            refusedByHost = error instanceof ConnectException;
            if (refusedByHost) {
                attempts = 0; // retry with TLS: a refused connection says nothing about TLS support
            }
            answered = !(error instanceof IOException) || HandshakeFailures.reason(error) != null;
            attempted.close(PeerLink.reasonOf(error));
        });
    }

    private void closeUnlessOpen(PeerLink attempted, long millis) {
        if (!attempted.isOpen()) {
            answered = false;
            attempted.close("no link within " + millis + " ms");
        }
    }

    /** Called when the attempt has failed or its link has gone down. */
    private void closed(String reason) {
        PeerLink ended = link;
        boolean wasUp = link != null && link.number() != 0;
        link = null;
        if (connecting != null) {
            connecting.dispose();
        }
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (stopped) {
            return;
        }
        slot.reportExclusion(reason);
        if (onlyProbes()) {
            probeLater();
            return;
        }
        if (wasUp) {
            failureLog.reset();
            attempts = 0;
            backoffMillis = 0;
        } else {
            // Log in a later task, because Netty reports a TLS alert only after it has closed the connection.
            loop.execute(() -> logFailure(ended, reason));
        }
        long remoteEnsembleId = PeerHandshake.ensembleIdInRejection(reason);
        if (remoteEnsembleId != 0) {
            foreign.recordForeign(slot.peer(), remoteEnsembleId);
            slot.reportForeignEnsemble(remoteEnsembleId);
        } else if (PeerHandshake.isNotAMemberRejection(reason)) {
            slot.reportForeignEnsemble(ForeignContacts.NOT_A_MEMBER);
        }
        if (PeerHandshake.isDuplicateProcessRejection(reason)) {
            slot.reportDuplicateProcess(reason);
        }
        retry = loop.schedule(this::attempt, nextBackoffMillis(), TimeUnit.MILLISECONDS);
    }

    private void logFailure(@Nullable PeerLink attempted, String reason) {
        String refusal = attempted == null ? null : attempted.tlsRefusal();
        String line = failureLog.messageFor(
                refusal == null ? reason : refusal, answered || refusal != null, System.nanoTime());
        if (line != null && warnings.admit() != LogRateLimit.SUPPRESSED) {
            String own = config.tls().localCertificateProblem();
            log.warn("peer {}: {}{}", slot.peer(), line, own == null ? "" : "; on this peer, " + own);
        }
    }

    /** Exponential backoff. Half of the delay is jitter, so that disconnected peers do not retry in lockstep. */
    private long nextBackoffMillis() {
        PeerLinksConfig.Timing timing = config.timing();
        long max = (refusedByHost ? timing.refusedRetryMax() : timing.retryMax()).toMillis();
        backoffMillis = Math.min(max, Math.max(timing.retryMin().toMillis(), 2 * backoffMillis));
        return backoffMillis / 2 + jitter.nextLong(backoffMillis / 2 + 1);
    }
}
