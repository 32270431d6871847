package io.fluxkeeper.server.takeover;

import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.admin.PrometheusExporter;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.loop.PeerFailure;
import io.fluxkeeper.server.loop.ReplicaExecutor;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.migration.ZooKeeperFence.Stage;
import io.fluxkeeper.server.runtime.PeerComponents;
import io.fluxkeeper.server.tool.Tools;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.ChannelBindException;
import reactor.util.retry.Retry;

/** Guards the start of a peer beside a fenced server, whose service may have been restarted or may still be enabled. */
final class StartGuard {
    private static final Logger LOG = LoggerFactory.getLogger(StartGuard.class);
    private static final Duration PORT_DELAY_MIN = Duration.ofMillis(200);
    private static final Duration PORT_DELAY_MAX = Duration.ofSeconds(2);
    private static final int PORT_RETRIES_MAX = 100;

    private final ZooKeeperFence fence;
    private final PortReservation reservation;

    /** Restarts within this process are not guarded, because ZooKeeper's directory may be gone by then. */
    private volatile boolean started;

    StartGuard(ZooKeeperFence fence, PortReservation reservation) {
        this.fence = fence;
        this.reservation = reservation;
    }

    /** A fenced server holds its ports while it loads its tree, and only then fails at the fence. */
    <T> Mono<T> retryWhilePortsAreTaken(Mono<T> start) {
        return Mono.fromRunnable(this::requireUnbrokenFence)
                .then(start)
                .doOnSuccess(peer -> started = true)
                .retryWhen(Retry.backoff(PORT_RETRIES_MAX, PORT_DELAY_MIN)
                        .maxBackoff(PORT_DELAY_MAX)
                        .scheduler(Schedulers.boundedElastic())
                        .filter(failure -> failure.getCause() instanceof ChannelBindException)
                        .doBeforeRetry(retry -> LOG.warn(
                                "{}. Retrying; stop and disable ZooKeeper's service",
                                retry.failure().getMessage()))
                        .onRetryExhaustedThrow((spec, last) -> last.failure()));
    }

    PeerComponents around(PeerComponents parts) {
        return started ? parts : new Guarded(parts);
    }

    private void requireUnbrokenFence() {
        String advice = fence.wayBack();
        try {
            if (fence.stage() == Stage.COMPLETE) {
                advice =
                        ". The peers have served too. Stop ZooKeeper, save its data with import-zookeeper, and remove --take-over";
            }
            fence.requireUnbroken();
        } catch (IOException broken) {
            throw new StartException("cannot take over: " + Tools.describe(broken) + advice, broken);
        }
    }

    private final class Guarded implements PeerComponents {
        private final PeerComponents parts;

        Guarded(PeerComponents parts) {
            this.parts = parts;
        }

        /** Once the ports are bound, ZooKeeper can acknowledge no more writes, and the replica does not run yet. */
        @Override
        public Clients clients(Host host) throws Exception {
            reservation.release();
            Clients bound = parts.clients(host);
            try {
                requireUnbrokenFence();
            } catch (StartException broken) {
                bound.close().onErrorComplete().subscribe();
                throw broken;
            }
            return bound;
        }

        @Override
        public HealthState healthState() {
            return parts.healthState();
        }

        @Override
        public Opened open(ServerConfig config) throws Exception {
            return parts.open(config);
        }

        @Override
        public boolean isReplicated() {
            return parts.isReplicated();
        }

        @Override
        public Admin admin(ServerConfig config, HealthState healthState, PrometheusExporter metrics) throws Exception {
            return parts.admin(config, healthState, metrics);
        }

        @Override
        public ReplicaExecutor replicaExecutor(ServerConfig config, PeerFailure failure) {
            return parts.replicaExecutor(config, failure);
        }

        @Override
        public Peers peers(Host host) throws Exception {
            return parts.peers(host);
        }
    }
}
