package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.Collection;

/** The durable contents of a peer's disk: what would survive a power failure now. */
public interface Disk {
    /** Whether that entry, or a state that contains it, is durable; under Multi-Paxos, it need not be decided. */
    boolean holds(ReplicatedEntry entry);

    /**
     * Whether that entry was lost in the damage that cost this peer its vote. The entry was durable when acknowledged,
     * and the peer does not vote until it has caught up with a leader.
     */
    boolean lost(ReplicatedEntry entry);

    /** Whether an entry with that zxid, or a state that contains it, is durable. */
    boolean reaches(Zxid zxid);

    /** Whether the disk has that slot as decided, or a vote for it with that ballot or a higher one. */
    boolean hasAccepted(Zxid slot, long ballot);

    /** Under Multi-Paxos, the promised ballot. */
    long acceptedEpoch();

    long currentEpoch();

    /** A peer whose disk was rolled back has no vote, even before it learns of the rollback. */
    Membership membership();

    /** The configuration on disk; while the peer has no vote, also the one that it had when it lost the vote. */
    Collection<JointConfig> members();
}
