package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * I3 for Multi-Paxos: a delivered value was accepted by a quorum of voters in one ballot, a chosen value stays chosen,
 * and every leader with a higher ballot starts with a value for that slot.
 */
public final class ChosenSlots implements Checker {
    /** The peers that have ever accepted a ballot's value for a slot. */
    private static final class Proposal {
        final byte[] payload;
        final TreeSet<PeerId> accepted = new TreeSet<>();
        /** The acceptors that were voters at that time or became voters later. */
        final TreeSet<PeerId> voters = new TreeSet<>();

        /**
         * The leader's configurations since the value reached its disk. A quorum of any of them chooses the value, since
         * the leader commits no newer configuration whose majority lacks it. The early commit relies on this.
         */
        final List<@Nullable JointConfig> storedIn = new ArrayList<>();

        Proposal(byte[] payload) {
            this.payload = payload;
        }
    }

    private record Chosen(long ballot, byte[] payload) {}

    private final Map<PeerId, ? extends Disk> disks;
    private final TreeMap<Zxid, TreeMap<Long, Proposal>> proposals = new TreeMap<>();
    private final TreeMap<Zxid, Chosen> chosen = new TreeMap<>();
    /** The last zxid with which each ballot's leader started. */
    private final TreeMap<Long, Zxid> begins = new TreeMap<>();
    /** The configuration that each peer knows. */
    private final TreeMap<PeerId, JointConfig> known = new TreeMap<>();
    /** The configuration in which each ballot's leader needs a quorum. */
    private final TreeMap<Long, JointConfig> members = new TreeMap<>();

    public ChosenSlots(Map<PeerId, ? extends Disk> disks) {
        this.disks = disks;
    }

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        known.remove(peer);
        if (log.memory().members() != null) {
            known.put(peer, log.memory().members());
        }
    }

    /** A configuration committed under a higher ballot does not define quorums for the peer's own, lower ballot. */
    @Override
    public void knows(PeerId peer, JointConfig now) {
        known.put(peer, now);
        LongPredicate applies =
                ballot -> proposerOf(ballot).equals(peer) && now.committed().leadership() <= ballot;
        members.replaceAll((ballot, before) -> applies.test(ballot) ? now : before);
        proposals
                .values()
                .forEach(ofSlot -> ofSlot.forEach((ballot, proposal) -> {
                    if (applies.test(ballot) && !proposal.storedIn.isEmpty()) {
                        proposal.storedIn.add(now);
                    }
                }));
    }

    private static PeerId proposerOf(long ballot) {
        return new PeerId((int) (ballot & PeerId.MAX));
    }

    @Override
    public void accepted(PeerId peer, DurableRecord.Accepted vote) {
        Proposal proposal = proposals
                .computeIfAbsent(vote.slot(), slot -> new TreeMap<>())
                .computeIfAbsent(vote.ballot(), ballot -> new Proposal(vote.payload()));
        proposal.accepted.add(peer);
        if (peer.equals(proposerOf(vote.ballot())) && proposal.storedIn.isEmpty()) {
            proposal.storedIn.add(members.computeIfAbsent(vote.ballot(), ballot -> known.get(peer)));
        }
        count(vote.slot(), vote.ballot(), proposal);
    }

    private void count(Zxid slot, long ballot, Proposal proposal) {
        proposal.accepted.stream()
                .filter(peer -> disks.get(peer).membership() == Membership.FOUNDED)
                .forEach(proposal.voters::add);
        JointConfig needed = members.computeIfAbsent(ballot, b -> known.get(proposerOf(b)));
        if (isQuorum(proposal.voters, needed)
                || proposal.storedIn.stream().anyMatch(config -> isQuorum(proposal.voters, config))) {
            choose(slot, new Chosen(ballot, proposal.payload));
        }
    }

    private static boolean isQuorum(TreeSet<PeerId> voters, @Nullable JointConfig config) {
        return config != null && Majorities.areReached(Majorities.demanded(List.of(config)), voters);
    }

    private void choose(Zxid slot, Chosen value) {
        Chosen before = chosen.putIfAbsent(slot, value);
        if (before != null && !Arrays.equals(before.payload(), value.payload())) {
            throw new Violation(
                    "chosen for good",
                    "slot %s was chosen by ballot %s, and another value by %s",
                    slot,
                    before.ballot(),
                    value.ballot());
        } else if (before == null) {
            begins.tailMap(value.ballot(), false).forEach((ballot, begin) -> check(slot, value, ballot, begin));
        }
    }

    @Override
    public void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {
        if (status.role() == Role.LEADING && !status.serving()) {
            begins.put(status.epoch(), lastLogged);
            chosen.tailMap(lastLogged, false).forEach((slot, value) -> check(slot, value, status.epoch(), lastLogged));
        }
    }

    private static void check(Zxid slot, Chosen value, long ballot, Zxid begin) {
        if (ballot > value.ballot() && slot.isAfter(begin)) {
            throw new Violation(
                    "leader completeness",
                    "slot %s was chosen by ballot %s, and ballot %s began after %s",
                    slot,
                    value.ballot(),
                    ballot,
                    begin);
        }
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        Zxid slot = entry.zxid();
        if (!chosen.containsKey(slot)) {
            proposals.getOrDefault(slot, new TreeMap<>()).forEach((ballot, proposal) -> count(slot, ballot, proposal));
        }
        Chosen value = chosen.get(slot);
        if (value == null || !Arrays.equals(value.payload(), entry.payload())) {
            throw new Violation(
                    "chosen by a quorum", "%s hands over %s, which no quorum accepted of one ballot", peer, entry);
        }
    }
}
