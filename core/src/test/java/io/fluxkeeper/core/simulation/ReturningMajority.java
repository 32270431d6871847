package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Loses a majority, recovers by the manual, and lets the lost peers return with their data. The removed ones get no link, so only the
 * survivors' rejections can stop them from serving as a second ensemble. In half of the runs, one lost peer stays a member.
 */
final class ReturningMajority {
    private static final String CHECKER = "a returning majority stops";
    private static final int PATIENCE_TICKS = 3_000;
    private static final int ASK_AGAIN_TICKS = 40;

    /** Longer than a rejection that is not recorded keeps a peer from serving. */
    private static final int WATCH_TICKS = 400;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final List<SimulatedPeer> survivors;
    private final List<SimulatedPeer> lost = new ArrayList<>();

    ReturningMajority(Simulation simulation, SplittableRandom random) {
        this.simulation = simulation;
        this.random = random;
        survivors = new ArrayList<>(simulation.peers());
        while (lost.size() <= survivors.size()) {
            lost.add(survivors.remove(random.nextInt(survivors.size())));
        }
    }

    void run() {
        if (survivors.isEmpty()) {
            return;
        }
        runUntil("all vote", () -> simulation.peers().stream().allMatch(ReturningMajority::isIntactVoter));
        writeMembers(simulation.peers(), simulation.peers());
        simulation.network().deliverRejections();
        runFor(ASK_AGAIN_TICKS);

        List<SimulatedPeer> removed = loseAndRecover();
        bringBackLost();
        runUntil("the removed peers know that they are", () -> removed.stream().allMatch(ReturningMajority::isStopped));
        runUntil("the survivors serve", () -> survivors.stream().allMatch(ReturningMajority::serves));
        requireStopped(removed);

        simulation.trace().event("operator", 0, () -> "restarts the removed peers out of the survivors' reach");
        separate();
        removed.forEach(peer -> simulation.faults().restart(peer.id, 1));
        requireStopped(removed);
        simulation.network().heal();
        runUntil("the survivors serve again", () -> survivors.stream().allMatch(ReturningMajority::serves));
    }

    /** Returns the lost peers that the operator has removed. */
    private List<SimulatedPeer> loseAndRecover() {
        lost.forEach(peer -> peer.crash(random.nextBoolean()));
        runUntil("the survivors notice", () -> survivors.stream().noneMatch(ReturningMajority::serves));
        PeerId flagged = survivors.get(0).id;
        simulation.acceptedLoss().acceptAt(flagged);
        simulation.faults().restart(flagged, 1);
        runFor(ASK_AGAIN_TICKS);
        runUntil("the survivors recover", () -> survivors.stream().allMatch(ReturningMajority::serves));
        int kept = random.nextInt(2);
        List<SimulatedPeer> members = new ArrayList<>(survivors);
        members.addAll(lost.subList(0, kept));
        writeMembers(members, survivors);
        return lost.subList(kept, lost.size());
    }

    /** In half of the runs, the lost peers have time to elect a leader before they reach a survivor. */
    private void bringBackLost() {
        simulation.trace().event("operator", lost.size(), () -> "starts the lost peers");
        separate();
        lost.forEach(SimulatedPeer::start);
        runFor(random.nextBoolean() ? 0 : random.nextInt(WATCH_TICKS));
        simulation.network().heal();
    }

    private void separate() {
        for (SimulatedPeer survivor : survivors) {
            lost.forEach(peer -> simulation.network().block(peer.id, survivor.id));
        }
        simulation.network().cutBlocked();
    }

    private void requireStopped(List<SimulatedPeer> removed) {
        for (int tick = 0; tick < WATCH_TICKS; tick++) {
            runFor(1);
            if (removed.stream().anyMatch(ReturningMajority::serves)) {
                throw new Violation(CHECKER, "a removed peer serves: %s", statuses());
            }
        }
    }

    private static boolean serves(SimulatedPeer peer) {
        return peer.isUp() && peer.view().status().serving();
    }

    private static boolean isIntactVoter(SimulatedPeer peer) {
        return serves(peer)
                && !peer.isStopping()
                && !peer.isDamaged()
                && peer.disk().membership() == Membership.FOUNDED;
    }

    private static boolean isStopped(SimulatedPeer peer) {
        String note = String.valueOf(peer.view().status().note());
        return note.contains("the ensemble has continued without this peer")
                || note.contains("the voters have changed while this peer was away");
    }

    private void writeMembers(List<SimulatedPeer> members, List<SimulatedPeer> readers) {
        TreeMap<PeerId, MemberList.Member> addresses = new TreeMap<>();
        members.forEach(peer -> addresses.put(peer.id, new MemberList.Member("peer" + peer.id, 1, 2, true)));
        byte[] list = new MemberList(addresses).toBytes();
        runUntil("the member list has the peers " + addresses.keySet(), () -> {
            if (simulation.tick() % ASK_AGAIN_TICKS == 0) {
                write(
                        readers.get(0),
                        new ClientRequest.Create(MemberList.PATH, list, CreateMode.PERSISTENT, null, null));
                write(readers.get(0), new ClientRequest.SetData(ZnodePath.of(MemberList.PATH), list, -1, null));
            }
            return readers.stream()
                    .allMatch(peer -> peer.disk().memory().hasMemberList()
                            && peer.places().keySet().equals(addresses.keySet()));
        });
    }

    private static void write(SimulatedPeer peer, ClientRequest request) {
        peer.take(new ReplicaInput.Requested(0, (reply, applied) -> {}, request, new byte[0], List.of(Identity.SUPER)));
    }

    private void runFor(int ticks) {
        long end = simulation.tick() + ticks;
        runUntil("time passes", () -> simulation.tick() >= end);
    }

    private void runUntil(String goal, BooleanSupplier reached) {
        long deadline = simulation.tick() + PATIENCE_TICKS;
        while (!reached.getAsBoolean()) {
            if (simulation.tick() > deadline) {
                throw new Violation(CHECKER, "not within %s ticks: %s; %s", PATIENCE_TICKS, goal, statuses());
            }
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }

    private List<String> statuses() {
        return simulation.peers().stream()
                .map(peer -> peer.id + " " + (peer.isUp() ? peer.view().status() : "down"))
                .toList();
    }
}
