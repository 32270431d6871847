package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.MembershipState;
import io.fluxkeeper.core.consensus.zab.ZabFollowerSession;
import io.fluxkeeper.core.consensus.zab.ZabMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The preconditions of I3 and I6 in Zab: a leader synchronises followers only after a quorum has promised its exact
 * epoch, and is established only after a quorum has acknowledged NEWLEADER for that epoch. A later leader might not
 * know of anything counted otherwise.
 */
public final class EpochQuorums implements Checker {
    /** The latest configuration that each peer knows. */
    private final TreeMap<PeerId, JointConfig> known = new TreeMap<>();

    /** The configuration that each peer has reported since it started; a leader may know no more than this. */
    private final TreeMap<PeerId, JointConfig> told = new TreeMap<>();

    /** A session in which a candidate copies another's log. Its epoch is the donor's, which need not lead it. */
    private record Copy(PeerId donor, PeerId receiver, ZabFollowerSession session) {}

    private final Set<Copy> copies = new HashSet<>();

    private final Said promised = new Said("promised");
    private final Said acknowledged = new Said("acknowledged NEWLEADER of");

    /**
     * The peers with a valid promise or acknowledgement for an epoch, and the configuration that each had reported by
     * then.
     */
    private static final class Said {
        private final String what;
        private final TreeMap<Long, TreeMap<PeerId, List<JointConfig>>> byEpoch = new TreeMap<>();
        /** The epochs that have reached a quorum. */
        private final Set<Long> enough = new HashSet<>();

        Said(String what) {
            this.what = what;
        }

        private TreeMap<PeerId, List<JointConfig>> of(long epoch) {
            return byEpoch.computeIfAbsent(epoch, e -> new TreeMap<>());
        }
    }

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        known.remove(peer);
        told.remove(peer);
        if (log.memory().members() != null) {
            known.put(peer, log.memory().members());
        }
    }

    @Override
    public void knows(PeerId peer, JointConfig members) {
        known.put(peer, members);
    }

    @Override
    public void sent(PeerId from, PeerId to, PeerMessage message) {
        if (message instanceof MembershipState greeting && greeting.members() != null) {
            told.put(from, greeting.members());
        } else if (message instanceof ZabMessage.AckEpoch ack && ack.counts()) {
            said(promised, ack.session().epoch(), from);
        } else if (message instanceof ZabMessage.AckNewLeader ack) {
            said(acknowledged, ack.session().epoch(), from);
        } else if (message instanceof ZabMessage.LogRequest request) {
            copies.add(new Copy(to, from, request.session()));
        } else if (message instanceof ZabMessage.LeaderInfo info) {
            copies.remove(new Copy(from, to, info.session())); // from now on, these numbers belong to a leader
        } else if (message instanceof ZabMessage.Diff diff) {
            synchronizes(from, to, diff.session());
        } else if (message instanceof ZabMessage.Trunc trunc) {
            synchronizes(from, to, trunc.session());
        } else if (message instanceof ZabMessage.Snap snap) {
            synchronizes(from, to, snap.session());
        }
    }

    private void synchronizes(PeerId sender, PeerId receiver, ZabFollowerSession session) {
        if (!copies.contains(new Copy(sender, receiver, session))) {
            requireQuorum(promised, session.epoch(), sender);
        }
    }

    @Override
    public void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {
        if (status.role() == Role.LEADING && status.serving()) {
            requireQuorum(acknowledged, status.epoch(), peer);
        }
    }

    private void said(Said words, long epoch, PeerId peer) {
        words.of(epoch).put(peer, memberships(told.getOrDefault(peer, known.get(peer))));
    }

    private static List<JointConfig> memberships(@Nullable JointConfig members) {
        return members == null ? List.of() : List.of(members);
    }

    /**
     * The leader's own vote is only on its disk and is never sent. The quorum is checked against the leader's current
     * configuration or, since that may have changed after the quorum formed, against the one it reported earlier.
     */
    private void requireQuorum(Said words, long epoch, PeerId leader) {
        if (words.enough.contains(epoch)) {
            return;
        }
        TreeMap<PeerId, List<JointConfig>> who = new TreeMap<>(words.of(epoch));
        who.put(leader, memberships(known.get(leader)));
        Set<PeerId> quorum = Majorities.quorumAmong(who);
        if (quorum == null) {
            who.put(leader, memberships(told.get(leader)));
            quorum = Majorities.quorumAmong(who);
        }
        if (quorum == null) {
            throw new Violation(
                    "a quorum an epoch", "%s leads epoch %s, which only %s have %s", leader, epoch, who, words.what);
        }
        words.enough.add(epoch);
    }
}
