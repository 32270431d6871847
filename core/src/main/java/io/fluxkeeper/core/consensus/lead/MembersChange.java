package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Greeting;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.MemberSet;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.consensus.Quorum;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Membership change by joint consensus, on the leader. When majorities of both the current and the desired voters are
 * following and agree on the desired voters, the leader enters the joint configuration, in which every decision needs
 * both majorities. It commits the new configuration once both majorities have persisted the joint configuration and all
 * earlier log entries.
 */
final class MembersChange {
    private final LinkedPeer peer;
    private final LeaderRole<?> leading;
    private int begunCount;
    /**
     * The configuration waiting to be committed, or null. {@code from} is the log's end when this leader first saw it.
     */
    private @Nullable MemberSet awaited;

    private Zxid from = Zxid.ZERO;

    MembersChange(LinkedPeer peer, LeaderRole<?> leading) {
        this.peer = peer;
        this.leading = leading;
    }

    void tick() {
        Members members = peer.electorate.members();
        if (!leading.isServing() || members == null) {
            return;
        }
        MemberSet begun = peer.electorate.newestBegun();
        if (begun != null) {
            settleWhenHeld(begun);
        } else if (peer.electorate.counts(peer.self())) {
            beginWhenWanted(members.settled().peers());
        } else {
            leading.handOver(null); // this leader is no longer a voter
        }
    }

    private void beginWhenWanted(SortedSet<PeerId> present) {
        SortedSet<PeerId> wanted = peer.ensemble.voters();
        if (wanted.equals(present) || !peer.allGreet()) {
            return;
        }
        if (new Quorum(present).isReachedWhere(this::isHereAndWants)
                && new Quorum(wanted).isReachedWhere(this::isHereAndWants)
                && areReady(wanted, present)) {
            peer.beginMembers(new MemberSet(leading.leadership(), ++begunCount, wanted));
        }
    }

    /**
     * Whether every new voter has caught up. One that has not would raise the quorum size without helping to reach it.
     * Not required without a member list, because peers are then restarted with the new flag one by one.
     */
    private boolean areReady(SortedSet<PeerId> wanted, SortedSet<PeerId> present) {
        return !peer.ensemble.isWritten()
                || wanted.stream().allMatch(voter -> present.contains(voter) || isHereAndWants(voter));
    }

    private boolean isHereAndWants(PeerId voter) {
        if (voter.equals(peer.self())) {
            return true;
        }
        Greeting greeting = peer.electorate.heardOf(voter);
        return greeting != null && greeting.wanted().equals(peer.ensemble.voters()) && leading.isServedVoter(voter);
    }

    private void settleWhenHeld(MemberSet begun) {
        if (!begun.equals(awaited)) {
            awaited = begun;
            from = peer.log().last();
        }
        if (peer.electorate.quorum().isReachedWhere(voter -> holds(voter, begun))) {
            peer.settleMembers(begun);
        }
    }

    /** Whether the voter has persisted the proposed configuration under this leader, and all earlier log entries. */
    private boolean holds(PeerId voter, MemberSet begun) {
        if (voter.equals(peer.self())) {
            return peer.isMemoryDurable() && !from.isAfter(peer.log().heldDurably());
        }
        Greeting greeting = peer.electorate.heardOf(voter);
        if (greeting == null) {
            return false;
        }
        Members known = greeting.members();
        return known != null
                && known.begun().contains(begun)
                && greeting.promised() == leading.leadership()
                && leading.isServedVoter(voter)
                && leading.hasAcked(voter, from);
    }
}
