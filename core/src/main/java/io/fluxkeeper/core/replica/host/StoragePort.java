package io.fluxkeeper.core.replica.host;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateDelta;

/** The replica's output to its disk. Called on the replica thread; must not block. */
public interface StoragePort {

    /** Queues the batch, and reports to the mailbox when it is durable. */
    void append(JournalBatch batch);

    /** Records the commit position, so that a restart can apply more of the journal. */
    void committed(Zxid zxid);

    /** Deletes the journal segments that a checkpoint at this zxid has made unnecessary. */
    void trim(Zxid zxid);

    /** Marks the state as different from the quorum's, and stops the peer. */
    void distrustState(Zxid zxid);

    /** Stages changed rows for the next checkpoint. */
    void applyDelta(StateDelta delta);

    /** Passes on the rows that the store has asked for, in order with the deltas. */
    void rewriteRows(StateSlice slice);

    /** Runs one step of the erasure, in order with the deltas, and reports its status to the mailbox. */
    void erasePurged(PurgeErasure.Request request);

    /** Returns the space that the earlier deltas have freed to the file system, and then reports to the mailbox. */
    void recoverSpace();

    void readChanges(ReplicaEffect.ReadChanges request);

    /** Loads the current state file, and passes the state to the mailbox. */
    void loadState();

    /** Reports that the peer is serving clients, so state files that were set aside may no longer be needed. */
    void serving(boolean following);

    void readBlob(ReplicaEffect.ReadBlob request);

    void declareBlobsLost(ReplicaEffect.DeclareBlobsLost lost);

    /** Reports that the in-memory log no longer refers to the blobs of the entries up to this zxid. */
    void entriesForgotten(Zxid upTo);
}
