package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Role;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forces races that random faults almost never produce: a client request that coincides with the expiry of its session
 * or with a leader change, and a leader that lags behind its followers.
 */
final class Races {
    /** Usually enough for in-flight messages to arrive. */
    private static final int SETTLED_TICKS = 8;

    /** Shorter than a leader's quorum timeout, which counts only the ticks in which the leader runs. */
    private static final int BELIEVES_TICKS = 8;

    /** Usually enough to elect a new leader and complete a write. */
    private static final int SUCCESSION_TICKS = 100;

    /** More entries than any follower ever lags. */
    private static final int LONG_HISTORY = 100;

    /** Enough for applied writes to be flushed to the store. */
    private static final int FOLDED_TICKS = 50;

    /** Chance per 1,000 ticks that a follower with ZooKeeper-style clients is briefly isolated. */
    private static final int OUTRUN = 15;

    private final Simulation simulation;
    private final Faults faults;
    /** The random stream shared by all faults. */
    private final SplittableRandom random;

    /** A separate stream, so that {@link #lostRoute} does not affect the choices of other faults. */
    private final SplittableRandom own;

    /** The unreachable leader. */
    private @Nullable SimulatedPeer lost;

    /** Ticks until that leader's clients send it a request; -1 while it has no successor. */
    private int asksIn;

    Races(Simulation simulation, Faults faults, SplittableRandom random, SplittableRandom own) {
        this.simulation = simulation;
        this.faults = faults;
        this.random = random;
        this.own = own;
    }

    /**
     * Either a silent client sends a request just as its session expires, or idle clients send a last request to a
     * leader that was paused until it had a successor, which has never heard from them.
     */
    void expiry() {
        int session = sessionTicks();
        if (random.nextBoolean()) {
            SimulatedClient client =
                    simulation.clients().get(random.nextInt(simulation.clients().size()));
            client.speakOnceMore(session + random.nextInt(12));
            return;
        }
        leader().ifPresent(leader -> standStill(leader, 40 + random.nextInt(60), session));
    }

    private int sessionTicks() {
        return simulation.options().clientHabits().sessionMillis() / Simulation.TICK;
    }

    private Optional<SimulatedPeer> leader() {
        return simulation.peers().stream().filter(Races::leads).findFirst();
    }

    private static boolean leads(SimulatedPeer peer) {
        return peer.isUp()
                && !peer.isPaused()
                && peer.view().status().role() == Role.LEADING
                && peer.view().status().serving();
    }

    private void standStill(SimulatedPeer leader, int ticks, int session) {
        clientsAt(leader.id).forEach(client -> client.fallSilent(2 * ticks));
        faults.in(SETTLED_TICKS, () -> {
            if (leader.isUp() && !leader.isPaused()) {
                faults.pause(leader, ticks);
                if (random.nextBoolean()) { // so that the old leader cannot learn of its successor
                    faults.loseRoutes(leader.id);
                    simulation.network().cutBlocked();
                }
            }
        });
        faults.in(
                SETTLED_TICKS + ticks - 10 + random.nextInt(20),
                () -> clientsAt(leader.id).forEach(client -> client.speakOnceMore(session)));
    }

    /**
     * Isolates and pauses a leader until a new leader has committed writes; then the old leader's clients ask it for
     * the latest state. Its links stay open because packets are dropped silently. If they were closed, it would step
     * down at its first tick, before answering any client.
     */
    void lostRoute() {
        SimulatedPeer leader = lost;
        if (leader != null) {
            awaitSuccessor(leader);
        } else if (own.nextInt(1_000) < simulation.options().lostRoutes()) {
            leader().filter(peer -> clientsAt(peer.id).findAny().isPresent()).ifPresent(this::lose);
        }
    }

    private void lose(SimulatedPeer leader) {
        lost = leader;
        asksIn = -1;
        faults.loseRoutes(leader.id);
        faults.pause(leader, SUCCESSION_TICKS);
        clientsAt(leader.id).forEach(client -> client.fallSilent(SUCCESSION_TICKS)); // keeps them at this peer
    }

    private void awaitSuccessor(SimulatedPeer leader) {
        faults.loseRoutes(leader.id); // again, in case the partition has healed meanwhile
        if (!leader.isUp() || asksIn < 0 && !leader.isPaused()) {
            lost = null;
        } else if (asksIn < 0 && simulation.peers().stream().anyMatch(peer -> succeeds(peer, leader))) {
            faults.goOn(leader);
            asksIn = own.nextInt(BELIEVES_TICKS);
        } else if (asksIn > 0) {
            asksIn--;
        } else if (asksIn == 0) {
            clientsAt(leader.id).forEach(client -> client.speakOnceMore(own.nextInt(sessionTicks())));
            lost = null;
        }
    }

    private static boolean succeeds(SimulatedPeer peer, SimulatedPeer leader) {
        return leads(peer) && peer.applied().isAfter(leader.applied());
    }

    /**
     * Isolates a follower just after its ZooKeeper-style client has written, until the leader no longer retains the
     * entries it lacks. The follower then installs a snapshot that includes those writes while the client is still
     * connected.
     */
    void outrunFollower() {
        List<FifoClient> clients = simulation.clientsInLine();
        boolean forgetful = simulation.options().bounds().historyCount() < LONG_HISTORY;
        if (clients.isEmpty() || !forgetful || own.nextInt(1_000) >= OUTRUN) {
            return;
        }
        FifoClient client = clients.get(own.nextInt(clients.size()));
        int written = 1 + own.nextInt(3);
        int back = written + FOLDED_TICKS + own.nextInt(30);
        simulation.peersUp().stream()
                .filter(peer -> client.isAt(peer.id) && peer.view().status().role() == Role.FOLLOWING)
                .forEach(peer -> {
                    client.writeAtOnce(5);
                    faults.in(written, () -> {
                        faults.loseRoutes(peer.id);
                        simulation.network().cutBlocked();
                    });
                    faults.in(
                            back,
                            () -> simulation
                                    .peersUp()
                                    .forEach(each -> each.transfers().commitSoon()));
                    faults.in(back + 1, () -> simulation.network().unblock(peer.id));
                });
    }

    /**
     * A leader with a slow disk applies entries later than its followers. A client attaches to a follower, has a write
     * rejected because the previous one was lost, and resends both while the first copy is still in flight at the
     * leader.
     */
    void slowLeader() {
        SimulatedPeer leader = leader().orElseThrow();
        List<SimulatedPeer> followers =
                simulation.peers().stream().filter(peer -> peer != leader).toList();
        // The first fsync ends after the rejected write arrives; the second, still short of a stall, ends after it is
        // resent.
        leader.nextSyncsTake(List.of(60 + own.nextInt(100), 180 + own.nextInt(100)));
        List<SimulatedClient> clients = simulation.clients();
        clients.get(own.nextInt(clients.size())).loseOneAt(followers.get(own.nextInt(followers.size())).id);
    }

    /**
     * A client sends a request while the expiry of its session is logged but, because disks are slow, not yet applied.
     * The responding peer must take the pending expiry into account.
     */
    void lateWord() {
        for (SimulatedPeer peer : simulation.peers()) {
            peer.nextSyncsTake(List.of(150, 150));
        }
        List<SimulatedClient> clients = simulation.clients();
        clients.get(own.nextInt(clients.size())).speakTooLate(sessionTicks() + 2 + own.nextInt(10));
    }

    private Stream<SimulatedClient> clientsAt(PeerId id) {
        return simulation.clients().stream().filter(client -> client.isAt(id));
    }
}
