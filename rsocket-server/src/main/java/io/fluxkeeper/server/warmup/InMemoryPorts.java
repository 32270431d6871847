package io.fluxkeeper.server.warmup;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.host.ClientPort;
import io.fluxkeeper.core.replica.host.EffectExecutor;
import io.fluxkeeper.core.replica.host.PeerPort;
import io.fluxkeeper.core.replica.host.ReplicaListener;
import io.fluxkeeper.core.replica.host.StoragePort;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.watch.EventBatch;
import java.util.List;
import java.util.function.Consumer;

/** The ports of a warm-up replica. They store nothing, and report every write as durable at once. */
record InMemoryPorts(Consumer<ReplicaEffect.SendFrame> frames, Consumer<Input> inputs, Consumer<WatchItem> items)
        implements PeerPort, ClientPort, StoragePort, ReplicaListener {

    static EffectExecutor executor(
            Consumer<ReplicaEffect.SendFrame> frames, Consumer<Input> inputs, Consumer<WatchItem> items) {
        InMemoryPorts ports = new InMemoryPorts(frames, inputs, items);
        return new EffectExecutor(ports, ports, ports, ports);
    }

    @Override
    public void send(ReplicaEffect.SendFrame frame) {
        frames.accept(frame);
    }

    @Override
    public void emit(long connection, long subscription, List<WatchItem> emitted) {
        emitted.forEach(items);
    }

    @Override
    public void append(JournalBatch batch) {
        inputs.accept(new Input.Persisted(batch.number()));
    }

    @Override
    public void applyDelta(StateDelta delta) {
        inputs.accept(new Input.Checkpointed(delta.applied()));
    }

    @Override
    public void defect(Zxid zxid, RuntimeException defect) {
        throw defect;
    }

    // The warm-up has no connections or files, and is too short for snapshots.

    @Override
    public void disconnect(PeerId peer, long link, String reason) {}

    @Override
    public void stateTransfer(ReplicaEffect.StateTransfer effect) {}

    @Override
    public void end(long subscription, ServerReply.Refused why) {}

    @Override
    public void events(long connection, EventBatch.Selection events) {}

    @Override
    public void close(long connection, String reason) {}

    @Override
    public void endOfBatch() {}

    @Override
    public void committed(Zxid zxid) {}

    @Override
    public void trim(Zxid zxid) {}

    @Override
    public void erasePurged(PurgeErasure.Request request) {}

    @Override
    public void recoverSpace() {}

    @Override
    public void distrustState(Zxid zxid) {}

    @Override
    public void rewriteRows(StateSlice slice) {}

    @Override
    public void readChanges(ReplicaEffect.ReadChanges request) {}

    @Override
    public void loadState() {}

    @Override
    public void serving(boolean following) {}

    @Override
    public void readBlob(ReplicaEffect.ReadBlob request) {}

    @Override
    public void declareBlobsLost(ReplicaEffect.DeclareBlobsLost lost) {}

    @Override
    public void entriesForgotten(Zxid upTo) {}

    @Override
    public void statusChanged(Effect.Status status) {}

    @Override
    public void statesDiffer(Zxid zxid, List<PeerId> peers) {}
}
