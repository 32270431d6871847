package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.RewriteInputs;
import io.fluxkeeper.core.scrub.Scrubber;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateSwitch;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The store of one process. Flushes, checkpoints and snapshot transfers each complete after a simulated delay. */
final class SimulatedStoreThread {
    private static final int CHUNK_BYTES = 2_000;

    private final Simulation simulation;
    private final SimulatedPeer peer;
    private final SplittableRandom random;
    private final Map<Long, StateStore.Pin> pins = new HashMap<>();
    private final StateStores stores;
    private final RewriteInputs rewriteInputs;
    private final PurgeErasure erasure;
    private SelfRepairingStore store;
    private boolean committing;
    private boolean cleaning;

    SimulatedStoreThread(
            Simulation simulation, SimulatedPeer peer, SplittableRandom random, PeerRecovery.Recovered recovered) {
        this.simulation = simulation;
        this.peer = peer;
        this.random = random;
        this.stores = recovered.stores();
        this.rewriteInputs = new RewriteInputs(peer::take, warning -> peer.event(16, () -> warning), () -> {});
        this.erasure = new PurgeErasure(rewriteInputs::warn);
        this.store = new SelfRepairingStore(recovered.store(), stores, rewriteInputs);
    }

    void fold(ReplicaFold fold) throws IOException {
        fold.into(store);
        if (!committing && random.nextInt(simulation.hasLargeValues() ? 2 : 8) == 0) {
            committing = true;
            peer.later(random.nextInt(30), this::commit);
        }
    }

    void rewriteRows(StateSlice slice) throws IOException {
        store.accept(slice);
    }

    void erasePurged(PurgeErasure.Request request) throws IOException {
        PurgeErasure.Status status = erasure.step(request, store, peer.values().files());
        if (status == PurgeErasure.Status.NEEDS_CHECKPOINT) {
            commitSoon();
        } else if (!cleaning) {
            clean();
        }
        peer.later(random.nextInt(10), () -> peer.take(new ReplicaInput.ErasureStep(status)));
    }

    void offerBlocks(StateChunk blocks) throws IOException {
        store.offerBlocks(blocks);
    }

    void repairStep() throws IOException {
        try {
            store.repairStep();
        } catch (DamagedStateException wrong) {
            throw new Violation(RunningDamage.CHECKER, "%s: %s", peer.id, wrong.getMessage());
        }
    }

    void commitAhead(Zxid upTo) throws IOException {
        commit();
        peer.later(random.nextInt(20), () -> peer.take(new ReplicaInput.StoredAhead(upTo)));
    }

    /** Schedules a checkpoint, so that leaders can drop the entries that it covers. */
    void commitSoon() {
        if (!committing) {
            committing = true;
            peer.later(1, this::commit);
        }
    }

    void inService(boolean follows) throws IOException {
        stores.onServing(follows);
    }

    /** The blob references of the znodes in the last checkpoint. */
    List<BlobRef> namesOfZnodes() {
        BlobRefCollector named = new BlobRefCollector();
        try {
            store.read(StateTable.ZNODES, "", Integer.MAX_VALUE).forEachRow(named);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return named.sortedSoFar();
    }

    /** Runs one full scrubber pass. */
    void scrub() throws IOException {
        Scrubber scrubber = new Scrubber(peer.values().files(), finding -> peer.event(12, () -> finding));
        scrubber.findVanishedFiles();
        do {
            scrubber.step(store);
        } while (scrubber.isInPass());
    }

    /**
     * Writes a checkpoint, as a clean shutdown does.
     *
     * @return the checkpoint's last zxid
     */
    Zxid checkpoint() {
        try {
            store.commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        peer.disk().states().synced();
        return committed();
    }

    SelfRepairingStore store() {
        return store;
    }

    /** The last zxid of the latest checkpoint. */
    Zxid committed() {
        return store.meta().applied();
    }

    /** Writes one flush to a store. */
    interface ReplicaFold {
        void into(StateStore store) throws IOException;
    }

    /**
     * Queues a read of the change log. A snapshot may be installed before it runs, but contains the same change log.
     */
    void readChanges(ReplicaEffect.ReadChanges asked, Consumer<ReplicaInput> then) {
        peer.later(
                random.nextInt(10),
                () -> then.accept(ReplicaInput.ChangesRead.of(
                        store.read(StateTable.ofBlock(asked.fromKey()), asked.fromKey(), asked.bytesMax()))));
    }

    private void commit() throws IOException {
        store.commit();
        if (store.isRewriting()) {
            committing = false;
            return;
        }
        StateMeta meta = store.meta();
        peer.later(1 + random.nextInt(10), () -> {
            committing = false;
            peer.disk().states().synced();
            peer.input(new Input.Checkpointed(meta.applied()));
            if (simulation.hasLargeValues() && !cleaning) {
                clean();
            }
        });
    }

    /** Compaction shares a thread with checkpoints, so no checkpoint is half-written between its steps. */
    private void clean() throws IOException {
        peer.disk().states().synced();
        cleaning = store.reclaimStep(true);
        peer.disk().states().synced();
        if (cleaning) {
            peer.later(random.nextInt(8), this::clean);
        }
    }

    void perform(ReplicaEffect.StateTransfer transfer) throws IOException {
        Effect effect = transfer.step();
        if (effect instanceof Effect.PinSnapshot offer) {
            peer.later(random.nextInt(20), () -> offer(offer));
        } else if (effect instanceof Effect.ReleaseSnapshot release) {
            StateStore.Pin pin = pins.remove(release.transfer());
            if (pin != null) {
                pin.close();
            }
            peer.input(new Input.SnapshotReleased(release.transfer()));
        } else if (effect instanceof Effect.FetchSnapshot fetch) {
            peer.later(1 + random.nextInt(100), () -> fetch(fetch, transfer.local()));
        } else if (effect instanceof Effect.DiscardSnapshot discard) {
            peer.disk().states().delete(discard.file());
        } else if (effect instanceof Effect.InstallSnapshot install) {
            StateSwitch.run(
                    stores,
                    store,
                    install.file(),
                    install.keepOld(),
                    opened -> store = new SelfRepairingStore(opened, stores, rewriteInputs));
            if (install.keepOld()) {
                peer.disk().states().synced();
            }
            peer.event(install.zxid().value(), () -> "installs " + install.file() + " of " + install.zxid());
        }
    }

    /** Loads the installed snapshot, which may outlast several heartbeat timeouts. */
    void loadState() {
        peer.later(1 + random.nextInt(Simulation.TICK * (random.nextInt(4) == 0 ? 60 : 4)), () -> {
            StateMachine.Loader loader = StateMachine.loader(simulation.founding());
            store.load(loader);
            peer.take(new ReplicaInput.StateLoaded(loader.finish(store.meta())));
        });
    }

    private void offer(Effect.PinSnapshot offer) throws IOException {
        store.commit();
        peer.disk().states().synced();
        StateStore.Pin pin = store.pin();
        pins.put(offer.transfer(), pin);
        StateMeta meta = pin.meta();
        peer.input(new Input.SnapshotPinned(offer.transfer(), meta.applied(), meta.chain(), meta.digest()));
    }

    private void fetch(Effect.FetchSnapshot fetch, LocalState local) throws IOException {
        SimulatedStoreThread from = simulation.peer(fetch.from()).transfers();
        StateStore.Pin pin = from == null ? null : from.pins.get(fetch.transfer());
        boolean linked = simulation.network().isUp(peer.id, fetch.from(), fetch.link());
        if (pin == null || !linked || random.nextInt(20) == 0) {
            peer.input(new Input.SnapshotFetchFailed(fetch.transfer(), "the leader is gone"));
            return;
        }
        StateStores.StateReceiver receiver = stores.receive();
        try {
            for (Iterator<StateChunk> chunks = pin.chunks(CHUNK_BYTES); chunks.hasNext(); ) {
                receiver.accept(chunks.next());
            }
        } catch (UncheckedIOException atTheSender) {
            receiver.abort();
            peer.input(new Input.SnapshotFetchFailed(fetch.transfer(), atTheSender.getMessage()));
            return;
        }
        StateMeta meta = pin.meta();
        String file = receiver.finish(meta);

        long freeBytes = simulation.hasSmallHeaps() ? random.nextInt(1_000) : Long.MAX_VALUE;
        StateMachine.Loader loader = StateMachine.loader(simulation.founding(), local.withFreeBytes(freeBytes));
        StateMachine state = new StateMachine(simulation.founding());
        if (meta.applied().value() != 0) {
            peer.disk().states().open(file).load(loader);
            state = loader.finish(meta);
        }
        peer.take(new ReplicaInput.StateFetched(
                new Input.SnapshotFetched(fetch.transfer(), file, meta.applied(), meta.chain(), meta.digest()), state));
    }
}
