package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Checker;
import io.fluxkeeper.core.simulation.check.Histories;
import io.fluxkeeper.core.simulation.check.Histories.Place;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Simulates an operator who leaves {@code --accept-loss} on the command line of some or all peers, and partitions long
 * enough to trigger unsafe recovery. The history may then fork, so client guarantees are not checked. Instead, one
 * history must serve in the end, a peer with another history must keep and report it, and no delivered entry may be
 * lost.
 */
final class UnsafeRecoveries {
    /** Longer than a peer waits for a leader before it forces a new configuration. */
    private static final int PARTED_TICKS_MAX = 500;

    private static final int MEETING_TICKS_MAX = 3_000;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean atWork;
    private final boolean majorityReturns;
    /** Whether every peer has the flag from its first start on, in which case later starts ignore it. */
    private boolean leftEverywhere;

    private Histories histories = new Histories();
    private final TreeSet<PeerId> accepting = new TreeSet<>();
    private boolean parted;
    private int written;

    /** A full tree refuses a create before it is logged. Only a logged write shows which history a restarted peer has. */
    private boolean treeIsFull;

    UnsafeRecoveries(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 41);
        this.atWork = simulation.has(Scenario.UNSAFE_RECOVERIES);
        this.majorityReturns = Scenarios.of(seed).majorityReturns();
        this.leftEverywhere = atWork && !majorityReturns && seed % 3 == 0;
    }

    boolean isAtWork() {
        return atWork;
    }

    /**
     * Whether the partitions follow the fault phase at once, while the other operators' changes are incomplete. They
     * cannot if another scenario still needs a single history.
     */
    boolean followsTheFaults() {
        return atWork
                && Stream.of(
                                Scenario.LASTING_PARTITIONS,
                                Scenario.RUNNING_DAMAGE,
                                Scenario.DAMAGE_WITHOUT_QUORUM,
                                Scenario.LOST_ROW)
                        .noneMatch(simulation::has);
    }

    Histories histories() {
        return histories;
    }

    /** Whether that peer is started with {@code --accept-loss}. */
    boolean isAcceptedAt(PeerId peer) {
        return leftEverywhere || accepting.contains(peer);
    }

    /** Passes {@code --accept-loss} to the peer's next start. The history may then fork, so the checkers stop. */
    void acceptAt(PeerId peer) {
        accepting.add(peer);
        parted = true;
        simulation.historiesPart(new Checker() {});
    }

    /** Removes a flag that was left on every command line; returns whether there was one. */
    boolean removeStaleFlags() {
        boolean left = leftEverywhere;
        leftEverywhere = false;
        return left;
    }

    /** A salvaged state follows from no earlier entry, so only what is delivered from now on can be traced. */
    void salvaged() {
        accepting.clear();
        histories = new Histories();
        simulation.historiesPart(histories);
    }

    /** Whether any peer has forced a new configuration. */
    boolean isParted() {
        return parted;
    }

    void knows(PeerId peer, JointConfig members) {
        if (!atWork || parted || members.committed().number() >= 0) {
            return;
        }
        if (leftEverywhere
                && simulation.peers().stream()
                        .allMatch(each -> each.disk().memory().lossAccepted())) {
            throw new Violation("loss is accepted once", "%s goes on alone, and all have served since", peer);
        }
        parted = true;
        simulation.trace().event("operator", peer.value(), () -> "has let peer " + peer + " go on alone");
        simulation.historiesPart(histories);
    }

    /** Repeatedly stops or isolates some peers for a long time, then reconnects all. */
    void partAndMeet() {
        simulation.trace().event("phase", 7, () -> "peers are parted, and the operator accepts what is lost");
        if (majorityReturns) {
            new ReturningMajority(simulation, random).run();
            return;
        }
        for (int rounds = 1 + random.nextInt(3); rounds > 0; rounds--) {
            part();
            run(50 + random.nextInt(PARTED_TICKS_MAX));
            simulation.network().heal();
            run(random.nextInt(100));
        }
        accepting.clear();
        runUntilMet();
        if (!haveMet()) {
            throw new Violation("one history serves", "%s", describe());
        }
        requireKept();
    }

    private void runUntilMet() {
        for (int ticks = 0; !haveMet() && ticks <= MEETING_TICKS_MAX; ticks++) {
            run(1);
        }
    }

    private void part() {
        for (PeerId peer : simulation.ids()) {
            if (random.nextBoolean()) {
                accepting.add(peer);
            } else {
                accepting.remove(peer);
            }
            if (random.nextInt(3) > 0) {
                simulation.faults().restart(peer, 1 + random.nextInt(random.nextBoolean() ? 5 : PARTED_TICKS_MAX));
            }
        }
        for (PeerId a : simulation.ids()) {
            for (PeerId b : simulation.ids()) {
                if (!a.equals(b) && random.nextInt(3) == 0) {
                    simulation.network().block(a, b);
                }
            }
        }
        simulation.network().cutBlocked();
    }

    private void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            simulation.oneTick();
            simulation.faults().bringBack();
            if (random.nextInt(10) == 0) {
                write();
            }
        }
    }

    /** Writes at any peer; one that is not serving rejects the write. */
    private void write() {
        List<SimulatedPeer> up = simulation.peersUp();
        if (!up.isEmpty()) {
            String path = "/parted-" + ++written;
            ClientRequest request = treeIsFull
                    ? new ClientRequest.Delete(ZnodePath.of(path), -1, null, null)
                    : new ClientRequest.Create(path, new byte[8], CreateMode.PERSISTENT, null, null);
            up.get(random.nextInt(up.size()))
                    .take(new ReplicaInput.Requested(
                            0, (reply, applied) -> answered(reply), request, new byte[0], List.of()));
        }
    }

    private void answered(ServerReply reply) {
        treeIsFull = reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.TREE_FULL;
        simulation.trace().event("operator", written, reply::toString);
    }

    /**
     * Whether all peers are up, one leads, and every other one has the leader's history or reports that it has
     * diverged.
     */
    private boolean haveMet() {
        List<SimulatedPeer> leaders = simulation.peersUp().stream()
                .filter(peer ->
                        peer.view().status().serving() && peer.view().status().role() == Role.LEADING)
                .toList();
        if (leaders.size() != 1
                || simulation.peersUp().size() < simulation.ids().size()) {
            return false;
        }
        Place leads = histories.last(leaders.get(0).id);
        return leads != null
                && simulation.peers().stream().allMatch(peer -> {
                    Effect.Status status = peer.view().status();
                    return status.serving()
                            ? leads.equals(histories.last(peer.id))
                            : String.valueOf(status.note()).contains("keeps its data and has stopped serving");
                });
    }

    private String describe() {
        StringBuilder all = new StringBuilder();
        simulation
                .peers()
                .forEach(peer -> all.append(peer.id)
                        .append(' ')
                        .append(peer.isUp() ? peer.view().status() : "down")
                        .append(" at ")
                        .append(histories.last(peer.id))
                        .append('\n'));
        return all.toString();
    }

    /**
     * Checks that every delivered entry is in the serving history or on some disk: in a journal, or in a current or
     * set-aside state file.
     */
    private void requireKept() {
        Set<Place> kept = new HashSet<>();
        for (SimulatedPeer peer : simulation.peers()) {
            if (peer.view().status().serving()) {
                kept.addAll(histories.upTo(histories.last(peer.id)));
            }
            peer.disk().states().metas().stream()
                    .map(meta -> new Place(meta.applied(), meta.chain()))
                    .forEach(place -> kept.addAll(histories.upTo(place)));
        }
        List<ReplicatedEntry> lost = histories.without(kept).stream()
                .filter(entry -> simulation.peers().stream()
                        .noneMatch(peer -> peer.disk().hasInJournal(entry)))
                .toList();
        if (!lost.isEmpty()) {
            throw new Violation("nothing is lost", "%s are on no disk any more: %s", lost, describe());
        }
    }
}
