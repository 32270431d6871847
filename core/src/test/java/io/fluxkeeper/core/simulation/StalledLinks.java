package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.simulation.check.Violation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Links that stall or trickle in one direction, so that a deposed leader still believes that it has a quorum. They occur in
 * an idle ensemble, where no writes replace what that leader has logged, and later among the other faults.
 */
final class StalledLinks {
    private static final int IDLE_ROUNDS = 3;
    private static final int HOLDERS_MAX = 6;
    private static final int SESSION_TICKS = 100;
    /** Just below the heartbeat timeout, so that a trickle keeps a follower alive. */
    private static final int FRAME_TICKS_MAX = 14;

    private static final int ELECTION_TICKS_MAX = 3_000;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean enabled;
    private final List<Leaseholder> holders = new ArrayList<>();
    private boolean idle;

    StalledLinks(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 71);
        this.enabled = simulation.has(Scenario.STALLED_LINKS);
    }

    /** Whether the ordinary clients must wait. */
    boolean needsQuiet() {
        return idle;
    }

    /** Runs the idle period, in which clients only open sessions and send heartbeats. */
    void runIdle() {
        idle = enabled;
        if (enabled) { // the operators rest while the ensemble is idle, so they first let all peers join
            simulation.restoreMembers();
            simulation.operator().upgradeRejectedPeers();
        }
        for (int round = 0; enabled && round < IDLE_ROUNDS; round++) {
            PeerId leader = awaitLeader();
            holders.removeIf(Leaseholder::isGone);
            for (int wanted = 1 + random.nextInt(HOLDERS_MAX); holders.size() < wanted; ) {
                holders.add(new Leaseholder(simulation, anyPeer(), SESSION_TICKS));
            }
            pass(SESSION_TICKS / 2);
            disturbLinksOf(leader);
            pass(SESSION_TICKS + random.nextInt(2 * SESSION_TICKS));
            if (random.nextBoolean()) {
                simulation.network().heal();
                pass(random.nextInt(SESSION_TICKS));
            }
            newestLeader().ifPresent(id -> simulation.faults().restart(id, 1 + random.nextInt(SESSION_TICKS)));
            simulation.network().heal();
        }
        idle = false;
    }

    /** Runs one tick of the fault phase. */
    void cause() {
        if (enabled && random.nextInt(2 * SESSION_TICKS) == 0) {
            disturbLinksOf(newestLeader().orElse(anyPeer().id));
        }
    }

    private void disturbLinksOf(PeerId peer) {
        for (PeerId other : simulation.ids()) {
            if (!other.equals(peer)) {
                disturb(other, peer, random.nextInt(SESSION_TICKS / 8));
                disturb(peer, other, random.nextInt(SESSION_TICKS));
            }
        }
    }

    private void disturb(PeerId from, PeerId to, int afterTicks) {
        int frameTicks = FRAME_TICKS_MAX - random.nextInt(FRAME_TICKS_MAX / 2);
        boolean stalls = random.nextBoolean();
        simulation.faults().in(afterTicks, () -> {
            simulation.trace().event("link", frameTicks, () -> from + " to " + to + (stalls ? " stalls" : " trickles"));
            if (stalls) {
                simulation.network().block(from, to);
            } else {
                simulation.network().trickle(from, to, frameTicks * Simulation.TICK);
            }
        });
    }

    private PeerId awaitLeader() {
        for (int ticks = 0; ticks < ELECTION_TICKS_MAX; ticks++) {
            if (newestLeader().isPresent()
                    && simulation.peers().stream()
                            .allMatch(
                                    peer -> peer.isUp() && peer.view().status().serving())) {
                return newestLeader().orElseThrow();
            }
            pass(1);
        }
        throw new Violation("liveness", "not all peers serve %s ticks after the links have healed", ELECTION_TICKS_MAX);
    }

    private Optional<PeerId> newestLeader() {
        return simulation.peersUp().stream()
                .map(peer -> peer.view().status())
                .filter(status -> status.role() == Role.LEADING)
                .max(Comparator.comparingLong(Effect.Status::epoch))
                .map(Effect.Status::leader);
    }

    private SimulatedPeer anyPeer() {
        return simulation.peers().get(random.nextInt(simulation.peers().size()));
    }

    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            holders.forEach(Leaseholder::tick);
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }
}
