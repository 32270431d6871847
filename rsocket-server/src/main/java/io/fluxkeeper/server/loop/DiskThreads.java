package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.host.StoragePort;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateDelta;

/** Passes the replica's disk work to the threads that do it. */
public record DiskThreads(JournalThread journal, StoreThread store, BlobThread blobs) implements StoragePort {

    @Override
    public void append(JournalBatch batch) {
        journal.append(batch);
    }

    @Override
    public void committed(Zxid zxid) {
        journal.committed(zxid);
    }

    @Override
    public void trim(Zxid zxid) {
        journal.trim(zxid);
    }

    @Override
    public void distrustState(Zxid zxid) {
        journal.distrustState(zxid);
    }

    @Override
    public void applyDelta(StateDelta delta) {
        store.applyDelta(delta);
    }

    @Override
    public void rewriteRows(StateSlice slice) {
        store.rewriteRows(slice);
    }

    @Override
    public void erasePurged(PurgeErasure.Request request) {
        store.erasePurged(request);
    }

    @Override
    public void recoverSpace() {
        store.recoverSpace();
    }

    @Override
    public void readChanges(ReplicaEffect.ReadChanges request) {
        store.readChanges(request);
    }

    @Override
    public void serving(boolean following) {
        store.execute((inUse, files) -> files.onServing(following));
    }

    @Override
    public void readBlob(ReplicaEffect.ReadBlob request) {
        blobs.read(request);
    }

    @Override
    public void declareBlobsLost(ReplicaEffect.DeclareBlobsLost lost) {
        blobs.declareLost(lost);
    }

    @Override
    public void entriesForgotten(Zxid upTo) {
        blobs.entriesForgotten(upTo);
    }

    @Override
    public void loadState() {
        store.loadState();
    }
}
