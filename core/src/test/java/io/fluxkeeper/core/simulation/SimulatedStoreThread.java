package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.scrub.Scrubber;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import io.fluxkeeper.core.worker.SizedDelta;
import io.fluxkeeper.core.worker.StoreHost;
import io.fluxkeeper.core.worker.StoreWorker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Runs the server's {@link StoreWorker} for one process, and adds delays and faults. The worker's clock runs fast, so
 * that a run of seconds sees its schedules of minutes.
 */
final class SimulatedStoreThread implements StoreHost {
    /** The longest checkpoint interval in a run with blobs, whose collection needs checkpoints. */
    static final int BLOB_COMMIT_SECONDS_MAX = 100;

    /** How far the worker's clock advances in one unit of the simulation's time. A tick is a second. */
    private static final long NANOS_PER_UNIT = TimeUnit.SECONDS.toNanos(1) / Simulation.TICK;

    /** The most time that passes between two readings of the worker's clock. It gives steps a duration, and thus rests. */
    private static final int READING_NANOS_MAX = 4_000_000;

    /** Faults fill the disk up to less than this much free space. */
    private static final long FREE_BYTES_MIN = 3_000;

    private static final int CHUNK_BYTES = 2_000;

    private final Simulation simulation;
    private final SimulatedPeer peer;
    private final SplittableRandom random;
    private final Map<Long, StateStore.Pin> pins = new HashMap<>();
    private final StateStores stores;
    private final StoreWorker worker;

    /** Inputs on their way to the replica. */
    private final ArrayDeque<ReplicaInput> outbox = new ArrayDeque<>();

    /** The time that the worker's steps have taken. It starts anywhere, as a real clock does. */
    private long busyNanos;

    /** When the worker runs next. */
    private long wakeAt = Long.MAX_VALUE;

    SimulatedStoreThread(
            Simulation simulation, SimulatedPeer peer, SplittableRandom random, PeerRecovery.Recovered recovered) {
        this.simulation = simulation;
        this.peer = peer;
        this.random = random;
        this.stores = recovered.stores();
        this.busyNanos = random.nextLong();
        this.worker =
                new StoreWorker(recovered.store(), stores, recovered.values(), drawSettings(), peer.id.value(), this);
        wakeIn(random.nextInt(30));
    }

    /** Some processes checkpoint often, and others leave a long journal to the next recovery. */
    private StoreWorker.Settings drawSettings() {
        int commitSeconds = random.nextBoolean()
                ? 10
                : 1 + random.nextInt(simulation.hasLargeValues() ? BLOB_COMMIT_SECONDS_MAX : 1_000);
        return new StoreWorker.Settings(
                random.nextInt(4) == 0 ? 1_000 + random.nextInt(20_000) : 1 << 20,
                TimeUnit.SECONDS.toNanos(commitSeconds),
                TimeUnit.SECONDS.toNanos(60 + random.nextInt(540)),
                8 << 20);
    }

    /** Does what a server does on its store thread. A crash can undo a commit until the next work or output shows that its fsync has ended. */
    private void onWorker(SimulatedPeer.Action work) throws IOException {
        peer.disk().states().synced();
        work.run();
        if (store().isRewriting()) {
            // A real file takes many steps to copy, so further changes arrive before the last one.
            wakeIn(random.nextInt(3 * Simulation.TICK));
        } else {
            runDueWork();
        }
    }

    private void runDueWork() throws IOException {
        long waitNanos;
        try {
            waitNanos = worker.runDueWork();
        } catch (DamagedStateException wrong) {
            throw new Violation(RunningDamage.CHECKER, "%s: %s", peer.id, wrong.getMessage());
        }
        wakeIn(waitNanos == 0 ? random.nextInt(8) : 1 + waitNanos / NANOS_PER_UNIT);
    }

    private void wakeIn(long delay) {
        long at = simulation.now() + delay;
        if (at < wakeAt) {
            wakeAt = at;
            peer.later(delay, () -> {
                if (wakeAt == at) {
                    wakeAt = Long.MAX_VALUE;
                    peer.disk().states().synced();
                    runDueWork();
                }
            });
        }
    }

    @Override
    public long nanoTime() {
        busyNanos += random.nextInt(READING_NANOS_MAX);
        return simulation.now() * NANOS_PER_UNIT + busyNanos;
    }

    @Override
    public long timeOfDayMillis() {
        return TimeUnit.NANOSECONDS.toMillis(simulation.now() * NANOS_PER_UNIT + busyNanos);
    }

    @Override
    public long spareDiskBytes() {
        long minimum = Math.max(FREE_BYTES_MIN, simulation.fillingDisks().freeBytesMin(peer.id));
        return Math.max(0, peer.disk().files().freeBytes() - minimum);
    }

    @Override
    public void submit(ReplicaInput input) {
        outbox.add(input);
        peer.later(random.nextInt(12), () -> {
            peer.disk().states().synced();
            peer.take(outbox.remove());
        });
    }

    private void submit(Input input) {
        submit(new ReplicaInput.Consensus(input));
    }

    @Override
    public void info(String message) {
        peer.event(17, () -> message);
    }

    @Override
    public void warn(String message) {
        peer.event(16, () -> message);
    }

    @Override
    public void error(String message) {
        peer.event(12, () -> message);
    }

    void apply(StateDelta delta) throws IOException {
        onWorker(() -> worker.apply(SizedDelta.of(delta)));
    }

    void rewriteRows(StateSlice slice) throws IOException {
        onWorker(() -> store().accept(slice));
    }

    void erasePurged(PurgeErasure.Request request) throws IOException {
        onWorker(() -> worker.erasePurged(request));
    }

    void recoverSpace() throws IOException {
        onWorker(worker::recoverSpace);
    }

    void offerBlocks(StateChunk blocks) throws IOException {
        onWorker(() -> store().offerBlocks(blocks));
    }

    /** Forces a checkpoint, so that leaders can drop the entries that it covers. */
    void commitSoon() {
        peer.later(1, () -> onWorker(worker::checkpoint));
    }

    void inService(boolean follows) throws IOException {
        onWorker(() -> stores.onServing(follows));
    }

    /** Writes the last checkpoint of a graceful stop. */
    void finish() throws IOException {
        worker.finish();
        peer.disk().states().synced();
    }

    /** The blob references of the znodes in the last checkpoint. */
    List<BlobRef> namesOfZnodes() {
        BlobRefCollector named = new BlobRefCollector();
        try {
            store().read(StateTable.ZNODES, "", Integer.MAX_VALUE).forEachRow(named);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return named.sortedSoFar();
    }

    /** Runs a whole scrubber pass at once, for a scenario that needs its damage found now. */
    void scrub() throws IOException {
        Scrubber scrubber = new Scrubber(peer.values().files(), this::error);
        scrubber.findVanishedFiles();
        do {
            scrubber.step(store());
        } while (scrubber.isInPass());
    }

    /**
     * Writes a checkpoint for a scenario to inspect or damage. The replica does not hear of it, so it trims nothing.
     *
     * @return the checkpoint's last zxid
     */
    Zxid checkpoint() {
        try {
            store().commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        peer.disk().states().synced();
        return store().meta().applied();
    }

    SelfRepairingStore store() {
        return worker.store();
    }

    /** Queues a read of the change log. A snapshot may be installed before it runs, but contains the same change log. */
    void readChanges(ReplicaEffect.ReadChanges request) {
        peer.later(random.nextInt(10), () -> onWorker(() -> worker.readChanges(request)));
    }

    void perform(ReplicaEffect.StateTransfer transfer) throws IOException {
        Effect effect = transfer.step();
        if (effect instanceof Effect.PinSnapshot offer) {
            peer.later(random.nextInt(20), () -> onWorker(() -> offer(offer)));
        } else if (effect instanceof Effect.ReleaseSnapshot release) {
            StateStore.Pin pin = pins.remove(release.transfer());
            if (pin != null) {
                onWorker(pin::close);
            }
            submit(new Input.SnapshotReleased(release.transfer()));
        } else if (effect instanceof Effect.FetchSnapshot fetch) {
            peer.later(1 + random.nextInt(100), () -> fetch(fetch, transfer.local()));
        } else if (effect instanceof Effect.DiscardSnapshot discard) {
            peer.disk().states().delete(discard.file());
        } else if (effect instanceof Effect.InstallSnapshot install) {
            onWorker(() -> worker.install(install.file(), install.keepOld()));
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
            store().load(loader);
            submit(new ReplicaInput.StateLoaded(loader.finish(store().meta())));
        });
    }

    private void offer(Effect.PinSnapshot offer) throws IOException {
        store().commit();
        peer.disk().states().synced();
        StateStore.Pin pin = store().pin();
        pins.put(offer.transfer(), pin);
        StateMeta meta = pin.meta();
        submit(new Input.SnapshotPinned(offer.transfer(), meta.applied(), meta.chain(), meta.digest()));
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
