package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.LinkedPeer;
import org.jspecify.annotations.Nullable;

/**
 * The leader's half of the early commit. If the leader and one follower are a quorum, as with three voters, an entry is
 * committed as soon as both have it on disk. So the leader reports how much of its log is durable, and the follower
 * commits up to there after its own fsync, without the round trip of an acknowledgement and a commit message.
 * {@code core/docs/internals/zab.md} says why that is safe.
 */
public final class EarlyCommit {
    private final LinkedPeer peer;
    private final LeaderRole<?> leading;

    /** The highest position reported to any follower. That follower may since have left. */
    private Zxid reported = Zxid.ZERO;

    /** Whether followers get the commit position in this batch, even those that can derive it. */
    private boolean commitsDue;

    EarlyCommit(LinkedPeer peer, LeaderRole<?> leading) {
        this.peer = peer;
        this.leading = leading;
    }

    /**
     * Returns the durable position to report to the follower now, and records it as sent. Returns null if the follower
     * could commit nothing new with it.
     */
    public @Nullable Zxid nextReport(Follower follower) {
        Zxid stored = Zxid.min(peer.log().lastDurable(), follower.sent());
        if (!stored.isAfter(follower.storedSent())
                || !stored.isAfter(peer.log().committed())
                || peer.linkTo(follower.id()) == 0
                || !leading.isQuorumWith(follower.id())) {
            return null;
        }
        leading.checkMayDecide();
        follower.storedSent(stored);
        reported = Zxid.max(reported, stored);
        return stored;
    }

    /**
     * Whether a new commit position is worth a message now. A follower that can derive the position gets it only once
     * per tick, for its health check, so that a write costs no more messages than without the early commit.
     */
    public boolean isWorthSending(Follower follower, Zxid committed) {
        return commitsDue || committed.isAfter(follower.storedSent()) || leading.isTransferringLeadership();
    }

    /** The last entry that any peer can have committed under this leader, whether the leader knows of it or not. */
    Zxid possiblyCommitted() {
        return Zxid.max(peer.log().committed(), reported);
    }

    void tick() {
        commitsDue = true;
    }

    void endOfBatch() {
        commitsDue = false;
    }
}
