package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;

/** A record that consensus writes to the journal. Batches are atomic, and later records supersede earlier ones. */
public sealed interface DurableRecord {
    /**
     * The two epochs that Zab must persist: ZooKeeper's acceptedEpoch and currentEpoch (f.p and f.a in the Zab paper).
     *
     * @param accepted the highest epoch that this peer has promised
     * @param current the epoch of the last leader that this peer synchronized with
     */
    record Epochs(long accepted, long current) implements DurableRecord {}

    /** Appends an entry to the log. */
    record Append(ReplicatedEntry entry) implements DurableRecord {}

    /** Multi-Paxos's hard state: the highest ballot promised. Proposals with a lower ballot are rejected. */
    record Promised(long ballot) implements DurableRecord {}

    /**
     * Multi-Paxos: this peer accepted a value for a slot. A later record for the same slot replaces this one.
     *
     * @param ballot the ballot in packed form
     * @param slot a slot after the last decided entry
     */
    record Accepted(long ballot, Zxid slot, byte[] payload) implements DurableRecord {
        /** The approximate size in bytes, in memory and on the wire. */
        public int size() {
            return ReplicatedEntry.sizeWith(payload);
        }

        @Override
        public String toString() {
            return slot + "@" + ballot;
        }
    }

    /**
     * Multi-Paxos: all slots up to {@code last} are decided. In each of these slots, the value that this peer accepted
     * last is the chosen value, and it becomes a log entry.
     *
     * @param chain the chain hash at {@code last}
     */
    record Decided(Zxid last, long chain) implements DurableRecord {}

    /** Removes all entries after {@code last} from the log, like ZooKeeper's TRUNC. */
    record TruncateAfter(Zxid last) implements DurableRecord {}

    /**
     * Completes a snapshot transfer: the received file becomes the current state file, and the log restarts at its
     * zxid. All earlier entries in the journal are obsolete.
     *
     * @param file the file's name within the data directory
     * @param zxid the last transaction in the snapshot
     * @param chain the chain hash at that transaction
     * @param digest the snapshot's digest
     */
    record SnapshotInstalled(String file, Zxid zxid, long chain, long digest) implements DurableRecord {}

    /**
     * This peer's membership state. The state is written to a separate file, which becomes durable before this record's
     * journal batch does.
     */
    record MembershipUpdate(PersistedMembership memory) implements DurableRecord {}

    /** A change of this peer's {@link Membership} status. */
    record MembershipMark(Membership membership, long ensembleId) implements DurableRecord {}
}
