package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.simulation.check.Majorities;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.MemberList.Member;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates an operator who rewrites the member list during the fault phase: peers leave and rejoin, with or without
 * their disk, switch between voter and observer, and change address. Afterwards all peers are added back. In other
 * runs, the members come from the command line.
 */
final class MembershipOperator {
    private static final int COME_UP_MAX = 20;
    private static final long CONNECTION = 0;

    private static final ZnodePath PATH = ZnodePath.of(MemberList.PATH);

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean atWork;
    /** The desired member list; null, meaning all peers, until the first change. */
    private @Nullable MemberList wanted;

    /** The configuration that each peer uses, even if it is not yet on disk. */
    private final TreeMap<PeerId, JointConfig> told = new TreeMap<>();

    /** The voter sets of recently written lists, to which a leader may start changing at any time. */
    private final ArrayDeque<VoterSet> comeUp = new ArrayDeque<>();

    /** The highest epoch that each peer has promised, on any of its disks. */
    private final TreeMap<PeerId, Long> promised = new TreeMap<>();

    /** The voter sets to which a change was started. */
    private final Set<VoterSet> seen = new HashSet<>();

    /** The unanswered writes. */
    private final List<Asked> underWay = new ArrayList<>();

    private boolean founded;
    private int moves;

    /** Whether the list in the tree may differ from the desired one. */
    private boolean due;

    MembershipOperator(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 47);
        this.atWork = simulation.has(Scenario.MEMBERSHIP_CHANGES);
    }

    private MemberList all() {
        TreeMap<PeerId, Member> members = new TreeMap<>();
        simulation.ids().forEach(peer -> members.put(peer, member(peer, true)));
        return new MemberList(members);
    }

    private Member member(PeerId peer, boolean votes) {
        String host = simulation.has(Scenario.RELOCATIONS)
                ? simulation.relocations().hostOf(peer)
                : "peer" + peer + "-" + moves;
        return new Member(host, 1, 2, votes);
    }

    /** Whether this operator has taken charge of the member list. */
    boolean ownsList() {
        return wanted != null;
    }

    /** Called when all peers have moved to new addresses. */
    void moved() {
        if (wanted != null) {
            TreeMap<PeerId, Member> members = new TreeMap<>();
            wanted.peers().forEach((peer, before) -> members.put(peer, member(peer, before.votes())));
            wanted = new MemberList(members);
            due = true;
        }
    }

    /** Called when a peer adopts a configuration; often crashes the peer at that point. */
    void knows(PeerId peer, JointConfig members) {
        told.put(peer, members);
        // A change that the flags of OperatorMistakes cause does not wait for newcomers; that takes a member list.
        boolean byFlags = simulation.has(Scenario.OPERATOR_MISTAKES)
                && simulation.model().node(MemberList.PATH, simulation.model().last()) == null;
        if (byFlags) {
            seen.addAll(members.proposed());
        }
        if (atWork) {
            members.proposed().stream().filter(seen::add).forEach(begun -> requireNear(begun, members.committed()));
        }
        if (atWork && !members.proposed().isEmpty() && simulation.allowsChanges() && random.nextInt(4) == 0) {
            simulation.faults().loseDuringChange(peer, random);
        }
    }

    /** A new voter that counts before it follows the leader would raise the quorum size without contributing to it. */
    private void requireNear(VoterSet begun, VoterSet settled) {
        notePromises();
        for (PeerId peer : begun.peers()) {
            if (!settled.peers().contains(peer) && promised.get(peer) < begun.leadership()) {
                throw new Violation(
                        "newcomers are near", "%s counts in %s, whose leader it never followed", peer, begun);
            }
        }
    }

    private void notePromises() {
        simulation.peers().forEach(peer -> promised.merge(peer.id, peer.disk().acceptedEpoch(), Math::max));
    }

    void tick() {
        if (!atWork) {
            return;
        }
        notePromises();
        founded = founded
                || simulation.peers().stream().allMatch(peer -> peer.disk().membership() == Membership.FOUNDED);
        if (founded && simulation.allowsChanges() && simulation.operator().isRaised() && random.nextInt(60) == 0) {
            changeMind();
        }
        boolean again =
                !simulation.allowsChanges() && !areAllBack() && random.nextInt(10) == 0; // an older list may have won
        MemberList list = wanted;
        if (list != null && (again || due && random.nextInt(5) == 0)) {
            write(list);
        }
    }

    /** Called when the fault phase ends. */
    void end() {
        if (atWork && wanted != null) {
            wanted = all();
            due = true;
        }
    }

    /** Whether all are members again, and no older list can still arrive and remove one. */
    boolean isDone() {
        return areAllBack()
                && underWay.stream()
                        .allMatch(asked -> asked.list.equals(wanted) || asked.process != asked.peer.incarnation());
    }

    /** The peer will not answer any write that it has received so far. */
    void closed(SimulatedPeer peer, long connection) {
        underWay.removeIf(asked -> connection == CONNECTION && asked.peer == peer);
    }

    /** Whether all peers are voters again and know each other's addresses. */
    private boolean areAllBack() {
        MemberList list = wanted;
        return !atWork
                || list == null
                || simulation.peersUp().stream()
                                .allMatch(peer -> list.peers().entrySet().stream()
                                        .allMatch(member -> member.getValue()
                                                .forPeers()
                                                .equals(peer.places().get(member.getKey()))))
                        && simulation.peersUp().stream()
                                .flatMap(peer -> peer.disk().members().stream())
                                .allMatch(members -> members.proposed().isEmpty()
                                        && members.committed().peers().equals(new TreeSet<>(simulation.ids())));
    }

    private void changeMind() {
        moves++;
        TreeMap<PeerId, Member> members = new TreeMap<>();
        List<PeerId> all = new ArrayList<>(simulation.ids());
        PeerId sure = all.get(random.nextInt(all.size()));
        for (PeerId peer : all) {
            if (peer.equals(sure) || random.nextInt(4) > 0) {
                members.put(peer, member(peer, peer.equals(sure) || random.nextInt(5) > 0));
            }
        }
        wanted = new MemberList(members);
        due = true;
        simulation.trace().event("operator", members.size(), () -> "wants " + members);
    }

    private record Asked(MembershipOperator operator, MemberList list, SimulatedPeer peer, int process)
            implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            operator.answered(this, reply);
        }
    }

    private void write(MemberList list) {
        List<SimulatedPeer> up = simulation.peersUp();
        if (up.isEmpty()) {
            return;
        }
        SimulatedPeer peer = up.get(random.nextInt(up.size()));
        ClientRequest request = random.nextBoolean()
                ? new ClientRequest.SetData(PATH, list.toBytes(), -1, null)
                : new ClientRequest.Create(MemberList.PATH, list.toBytes(), CreateMode.PERSISTENT, null, null);
        comeUp.add(VoterSet.initial(list.voters()));
        if (comeUp.size() > COME_UP_MAX) {
            comeUp.remove();
        }
        Asked asked = new Asked(this, list, peer, peer.incarnation());
        underWay.add(asked);
        peer.take(new ReplicaInput.Requested(CONNECTION, asked, request, new byte[0], List.of(Identity.SUPER)));
    }

    private void answered(Asked asked, ServerReply reply) {
        underWay.remove(asked);
        simulation.trace().event("operator", reply.zxid().value(), () -> asked.list.peers() + " -> " + reply);
        if (!(reply instanceof ServerReply.Refused) && asked.list.equals(wanted)) {
            due = false;
        }
    }

    /** The voter sets that any peer uses or has stored, in every kind of run. */
    List<VoterSet> voterSets() {
        return Stream.concat(
                        told.values().stream(),
                        simulation.peers().stream().flatMap(each -> each.disk().members().stream()))
                .flatMap(members -> Majorities.demanded(List.of(members)).stream())
                .toList();
    }

    /** Whether the other peers are a majority of every voter set that is in use or may be proposed. */
    boolean canSpare(PeerId peer) {
        if (!atWork) {
            return true;
        }
        List<PeerId> others = new ArrayList<>(simulation.ids());
        others.remove(peer);

        return Majorities.areReached(
                Stream.of(voterSets().stream(), comeUp.stream(), Stream.of(VoterSet.initial(simulation.ids())))
                        .flatMap(sets -> sets)
                        .toList(),
                others);
    }
}
