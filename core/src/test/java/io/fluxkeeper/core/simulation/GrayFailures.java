package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stalls disks and slows peers down, in one seed out of eight. During the fault phase this happens at random and only
 * safety is checked. After healing, one scenario checks how the ensemble reacts.
 */
final class GrayFailures {

    /** Must match the value in {@link Broadcasts}. */
    private static final int DISK_STALL_TICKS = 30;

    /** Two such fsyncs, the running one and the next, together stay below {@link #DISK_STALL_TICKS}. */
    private static final int SLOW_FSYNC_TICKS = 14;

    /** A paused peer runs once in this many ticks, which is often enough to keep its followers. */
    private static final int PULSE_TICKS = 5;

    /** The length of the window over which pauses are measured. */
    private static final int WINDOW_TICKS = 10;

    private static final int REACTION_TICKS_MAX = 400;
    private static final int STABLE_TICKS = 120;

    private final Simulation simulation;
    private final long seed;
    private final SplittableRandom random;
    private List<SimulatedPeer> pulsed = List.of();

    GrayFailures(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.seed = seed;
        this.random = new SplittableRandom(seed * 37 + 11);
    }

    boolean isEnabled() {
        return seed % 8 == 3;
    }

    /** Runs one tick of the fault phase. */
    void cause() {
        if (!isEnabled() || random.nextInt(150) != 0) {
            return;
        }
        SimulatedPeer peer =
                simulation.peers().get(random.nextInt(simulation.peers().size()));
        if (!peer.isUp()) {
            return;
        }
        switch (random.nextInt(3)) {
            case 0 -> fsyncsTake(peer, 1, DISK_STALL_TICKS + random.nextInt(2 * DISK_STALL_TICKS));
            case 1 -> fsyncsTake(peer, 8, SLOW_FSYNC_TICKS);
            default -> {
                for (int i = 0; i < 5; i++) {
                    peer.input(new Input.ProcessPaused(90));
                }
                peer.later(WINDOW_TICKS * Simulation.TICK, () -> peer.input(new Input.ProcessPaused(0)));
            }
        }
    }

    private static void fsyncsTake(SimulatedPeer peer, int count, int ticks) {
        peer.nextSyncsTake(Collections.nCopies(count, ticks * Simulation.TICK));
    }

    /** Requires an otherwise idle ensemble in which no peer is considered slow yet. */
    void runScenario() {
        List<SimulatedPeer> peers = simulation.peers();
        boolean quiet = simulation
                        .scenarios()
                        .areAmong(Scenario.STALLED_LINKS, Scenario.LASTING_PARTITIONS, Scenario.BLOBS, Scenario.RECIPES)
                && simulation.options().bounds().counterMax() > 10_000;
        if (!quiet || peers.size() < 3) {
            return;
        }
        peers.forEach(peer -> simulation.faults().crash(peer.id, false));
        simulation.faults().bringBack();
        await("liveness", "all peers serve", this::allServe);
        run(DISK_STALL_TICKS);
        SimulatedPeer leader = awaitLeader();
        switch ((int) (seed / 8 % 5)) {
            case 0 -> hangFollower(peers.get(peers.get(0) == leader ? 1 : 0));
            case 1 -> slowDisk(leader);
            case 2 -> pauseLeader(leader);
            case 3 -> {
                peers.forEach(peer -> fsyncsTake(peer, 2 * STABLE_TICKS / SLOW_FSYNC_TICKS, SLOW_FSYNC_TICKS));
                requireNoChange(leader, 2 * STABLE_TICKS, "all disks are slow");
            }
            default -> {
                pulsed = peers;
                requireNoChange(leader, STABLE_TICKS, "all peers are paused");
            }
        }
        endPulses();
    }

    private void hangFollower(SimulatedPeer follower) {
        fsyncsTake(follower, 1, 3 * DISK_STALL_TICKS);
        run(2 * DISK_STALL_TICKS);
        Effect.Status status = follower.view().status();
        if (status.serving() || !status.stalled()) {
            throw new Violation(
                    "stalled peers stop serving", "the disk of %s hangs, and it is %s", follower.id, status);
        }
        await("stalled peers recover", follower.id + " serves again", this::allServe);
    }

    private void slowDisk(SimulatedPeer slow) {
        if (simulation.options().network().delayMax() > Simulation.TICK / 2) {
            return; // the followers' acknowledgements are not much faster
        }
        simulation.peers().stream()
                .filter(peer -> peer != slow)
                .forEach(peer -> peer.nextSyncsTake(Collections.nCopies(REACTION_TICKS_MAX, 1)));
        fsyncsTake(slow, 2 * REACTION_TICKS_MAX / SLOW_FSYNC_TICKS, SLOW_FSYNC_TICKS);
        SimulatedPeer successor = awaitSuccessor(slow);
        awaitStalled(slow);
        requireStable(successor, STABLE_TICKS, "only a follower is slow");
    }

    private void awaitStalled(SimulatedPeer follower) {
        await(
                "slow followers stop serving",
                follower.id + " sends its clients away",
                () -> follower.view().status().stalled());
    }

    /** If all peers are equally slow, neither leadership nor clients have anywhere better to go. */
    private void requireNoChange(SimulatedPeer leader, int ticks, String situation) {
        for (int i = 0; i < ticks; i++) {
            requireStable(leader, 1, situation);
            for (SimulatedPeer peer : simulation.peers()) {
                if (peer.view().status().stalled()) {
                    throw new Violation("no flapping", "%s stops serving while %s", peer.id, situation);
                }
            }
        }
    }

    private void pauseLeader(SimulatedPeer slow) {
        pulsed = List.of(slow);
        SimulatedPeer successor = awaitSuccessor(slow);
        awaitStalled(slow);
        endPulses();
        await("liveness", "all peers serve", this::allServe);
        for (int i = 0; i < DISK_STALL_TICKS; i++) {
            simulation.oneTick(); // no writes, so that all peers have the same log
        }
        simulation.faults().crash(successor.id, false);
        for (int i = 0; i < REACTION_TICKS_MAX && leader() == null; i++) {
            simulation.oneTick();
        }
        if (leader() == slow) {
            throw new Violation("slow peers yield", "%s was too slow, and wins the next election", slow.id);
        }
        simulation.faults().bringBack();
    }

    private SimulatedPeer awaitSuccessor(SimulatedPeer slow) {
        await("slow leaders hand over", slow.id + " hands over", () -> leader() != null && leader() != slow);
        return awaitLeader();
    }

    private void requireStable(SimulatedPeer leader, int ticks, String situation) {
        for (int i = 0; i < ticks; i++) {
            run(1);
            if (leader.view().status().role() != Role.LEADING) {
                throw new Violation(
                        "no flapping",
                        "%s gives up while %s: %s",
                        leader.id,
                        situation,
                        leader.view().status());
            }
        }
    }

    private SimulatedPeer awaitLeader() {
        for (int i = 0; i < REACTION_TICKS_MAX; i++) {
            SimulatedPeer leader = leader();
            if (leader != null) {
                return leader;
            }
            run(1);
        }
        throw new Violation("liveness", "no leader in %s ticks", REACTION_TICKS_MAX);
    }

    private void await(String checker, String goal, BooleanSupplier reached) {
        for (int i = 0; !reached.getAsBoolean(); i++) {
            if (i == REACTION_TICKS_MAX) {
                throw new Violation(checker, "not within %s ticks: %s", REACTION_TICKS_MAX, goal);
            }
            run(1);
        }
    }

    /** Advances time, with an occasional write. */
    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            SimulatedPeer leader = leader();
            if (leader != null && simulation.tick() % 3 == 0) {
                write(leader);
            }
            pulsed.forEach(this::pulse);
            simulation.oneTick();
        }
    }

    private void pulse(SimulatedPeer peer) {
        if (simulation.tick() % WINDOW_TICKS == 0) {
            peer.input(new Input.ProcessPaused(100 - 100 / PULSE_TICKS));
        }
        if (simulation.tick() % PULSE_TICKS == 0) {
            peer.goOn();
        } else if (!peer.isPaused()) {
            peer.pause();
        }
    }

    private void endPulses() {
        for (SimulatedPeer peer : pulsed) {
            peer.goOn();
            peer.input(new Input.ProcessPaused(0));
        }
        pulsed = List.of();
    }

    /** Submits a delete that fails: it is logged, but the other checkers need not know about it. */
    private static void write(SimulatedPeer at) {
        ClientRequest delete = new ClientRequest.Delete(ZnodePath.of("/never-created"), -1, null);
        at.take(new ReplicaInput.Requested(0, (reply, applied) -> {}, delete, new byte[0], List.of()));
    }

    private boolean allServe() {
        return simulation.peers().stream()
                .allMatch(peer -> peer.isUp() && peer.view().status().serving());
    }

    private @Nullable SimulatedPeer leader() {
        return simulation.peersUp().stream()
                .filter(peer -> peer.view().status().role() == Role.LEADING
                        && peer.view().status().serving())
                .findFirst()
                .orElse(null);
    }
}
