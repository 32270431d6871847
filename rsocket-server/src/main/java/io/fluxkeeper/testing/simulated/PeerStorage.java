package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.StoragePort;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.VersionedStateFiles;
import io.fluxkeeper.core.valuestore.UnreadableBlobException;
import io.fluxkeeper.core.worker.SizedDelta;
import io.fluxkeeper.core.worker.StoreHost;
import io.fluxkeeper.core.worker.StoreWorker;
import io.fluxkeeper.server.loop.Mailbox;
import io.fluxkeeper.server.loop.ScrubSchedule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one simulated peer. It writes the journal and runs the server's {@link StoreWorker}, in virtual time.
 */
final class PeerStorage implements StoragePort, StoreHost {
    private static final long SYNC_NANOS_MAX = Duration.ofMillis(4).toNanos();

    /** The time from one step of the worker to the next, if it has more to do. */
    private static final long STEP_NANOS = Duration.ofMillis(1).toNanos();

    /**
     * Checkpoints are more frequent than a server's, so that short scenarios also exercise journal trimming. Their size
     * does not depend on the heap, so that a seed gives the same run in every JVM.
     */
    private static final StoreWorker.Settings SETTINGS = new StoreWorker.Settings(
            4 << 20,
            Duration.ofSeconds(1).toNanos(),
            ScrubSchedule.Settings.DEFAULT.interval().toNanos(),
            ScrubSchedule.Settings.DEFAULT.bytesPerSecond());

    private static final int CHUNK_BYTES = 256 << 10;

    private final Timeline timeline;
    private final VirtualLoop process;
    private final Mailbox mailbox;
    private final RandomGenerator random;
    private final Journal journal;
    private final VersionedStateFiles states;
    private final StateStores stores;
    private final BlobFiles values;
    private final List<JournalBatch> unsynced = new ArrayList<>();

    /** The snapshots that are held open for other peers to fetch, by transfer id. */
    private final Map<Long, StateStore.Pin> offered = new HashMap<>();

    private final Consumer<String> warnings;
    private final StoreWorker worker;

    /** When the worker runs next. */
    private long wakeAtNanos = Long.MAX_VALUE;

    private long extraSyncNanos;

    /** An I/O task. In-memory files throw only if there is a bug. */
    private interface DiskWork {
        void run() throws IOException;
    }

    PeerStorage(
            Timeline timeline,
            VirtualLoop process,
            Mailbox mailbox,
            RandomGenerator random,
            PeerRecovery.Recovered recovered,
            PeerDisk disk,
            Consumer<String> warnings) {
        this.timeline = timeline;
        this.process = process;
        this.mailbox = mailbox;
        this.random = random;
        this.journal = recovered.journal();
        this.warnings = warnings;
        this.states = disk.states();
        this.stores = recovered.stores();
        this.values = recovered.values();
        int rank = disk.configuredPeers().headSet(disk.id()).size();
        this.worker = new StoreWorker(recovered.store(), stores, values, SETTINGS, rank, this);
        wakeIn(0);
    }

    /** Does what a server does on its store thread. */
    private void onWorker(DiskWork work) {
        now(() -> {
            work.run();
            wakeIn(Math.max(STEP_NANOS, worker.runDueWork()));
        });
        states.synced();
    }

    private void wakeIn(long delayNanos) {
        long at = timeline.nanos() + delayNanos;
        if (at < wakeAtNanos) {
            wakeAtNanos = at;
            process.after(delayNanos, () -> {
                if (wakeAtNanos == at) {
                    wakeAtNanos = Long.MAX_VALUE;
                    onWorker(() -> {});
                }
            });
        }
    }

    @Override
    public long nanoTime() {
        return timeline.nanos();
    }

    @Override
    public long timeOfDayMillis() {
        return timeline.millis();
    }

    @Override
    public long spareDiskBytes() {
        return Long.MAX_VALUE;
    }

    @Override
    public void submit(ReplicaInput input) {
        mailbox.internal(input);
    }

    /** Does nothing, because a scenario's history shows only what is unusual. */
    @Override
    public void info(String message) {}

    @Override
    public void warn(String message) {
        warnings.accept(message);
    }

    @Override
    public void error(String message) {
        warnings.accept(message);
    }

    @Override
    public void append(JournalBatch batch) {
        unsynced.add(batch);
        if (unsynced.size() == 1) {
            process.after(extraSyncNanos + random.nextLong(SYNC_NANOS_MAX), () -> now(this::sync));
        }
    }

    /** Makes each sync of the journal that begins from now on take this much longer. */
    void delaySyncs(Duration extra) {
        extraSyncNanos = Timeline.nanosOf(extra);
    }

    private void sync() throws IOException {
        journal.append(unsynced);
        submit(new Input.Persisted(unsynced.get(unsynced.size() - 1).number()));
        unsynced.clear();
    }

    @Override
    public void trim(Zxid zxid) {
        now(() -> journal.trim(zxid));
    }

    @Override
    public void applyDelta(StateDelta delta) {
        onWorker(() -> worker.apply(SizedDelta.of(delta)));
    }

    @Override
    public void readChanges(ReplicaEffect.ReadChanges request) {
        onWorker(() -> worker.readChanges(request));
    }

    @Override
    public void loadState() {
        now(() -> {
            StateMachine.Loader loader = StateMachine.loader();
            store().load(loader);
            mailbox.internal(new ReplicaInput.StateLoaded(loader.finish(store().meta())));
        });
    }

    @Override
    public void readBlob(ReplicaEffect.ReadBlob request) {
        now(() -> {
            if (values.read(request.name(), request.into()) != BlobFiles.Found.WHOLE) {
                throw new UnreadableBlobException(request.name());
            }
        });
        mailbox.internal(new ReplicaInput.BlobsRead(request.number()));
    }

    @Override
    public void entriesForgotten(Zxid upTo) {
        values.holds().logTrimmed(upTo);
    }

    @Override
    public void rewriteRows(StateSlice slice) {
        onWorker(() -> store().accept(slice));
    }

    @Override
    public void erasePurged(PurgeErasure.Request request) {
        onWorker(() -> worker.erasePurged(request));
    }

    @Override
    public void recoverSpace() {
        onWorker(worker::recoverSpace);
    }

    SelfRepairingStore store() {
        return worker.store();
    }

    void offerBlocks(StateChunk blocks) {
        onWorker(() -> store().offerBlocks(blocks));
    }

    @Override
    public void declareBlobsLost(ReplicaEffect.DeclareBlobsLost lost) {
        throw new IllegalStateException("unexpected repair effect for in-memory files: " + lost);
    }

    @Override
    public void distrustState(Zxid zxid) {
        throw new IllegalStateException("This peer's state differs from the quorum's at zxid " + zxid);
    }

    /** Does nothing. The commit position need not be stored, because a restarted peer learns it from the leader. */
    @Override
    public void committed(Zxid zxid) {}

    @Override
    public void serving(boolean following) {
        onWorker(() -> stores.onServing(following));
    }

    /**
     * Performs one step of a snapshot transfer.
     *
     * @param partners maps the number of a peer connection to the remote peer's storage, or to null if that peer is
     *     unreachable
     */
    void transfer(ReplicaEffect.StateTransfer transfer, LongFunction<@Nullable PeerStorage> partners) {
        Effect.SnapshotStep step = transfer.step();
        if (step instanceof Effect.PinSnapshot offer) {
            onWorker(() -> offer(offer.transfer()));
        } else if (step instanceof Effect.ReleaseSnapshot release) {
            release(release.transfer());
        } else if (step instanceof Effect.FetchSnapshot fetch) {
            now(() -> fetch(fetch.transfer(), partners.apply(fetch.link()), transfer.local()));
        } else if (step instanceof Effect.DiscardSnapshot discard) {
            states.delete(discard.file());
        } else if (step instanceof Effect.InstallSnapshot install) {
            onWorker(() -> worker.install(install.file(), install.keepOld()));
        }
    }

    private void offer(long transfer) throws IOException {
        store().commit();
        StateStore.Pin pin = store().pin();
        offered.put(transfer, pin);
        submit(new Input.SnapshotPinned(
                transfer, pin.meta().applied(), pin.meta().chain(), pin.meta().digest()));
    }

    private void release(long transfer) {
        StateStore.Pin pin = offered.remove(transfer);
        if (pin != null) {
            onWorker(pin::close);
            submit(new Input.SnapshotReleased(transfer));
        }
    }

    private void fetch(long transfer, @Nullable PeerStorage sender, LocalState local) throws IOException {
        StateStore.Pin pin = sender == null ? null : sender.offered.get(transfer);
        if (sender == null || pin == null) {
            submit(new Input.SnapshotFetchFailed(transfer, "the link is gone"));
            return;
        }
        StateStores.StateReceiver receiver = stores.receive();
        try {
            pin.chunks(CHUNK_BYTES).forEachRemaining(chunk -> now(() -> receiver.accept(chunk)));
        } catch (UncheckedIOException damagedAtSender) {
            receiver.abort();
            sender.release(transfer);
            submit(new Input.SnapshotFetchFailed(transfer, String.valueOf(damagedAtSender.getMessage())));
            return;
        }
        StateMeta meta = pin.meta();
        String file = receiver.finish(meta);
        sender.release(transfer);
        StateMachine.Loader loader = StateMachine.loader(EnsembleSettings.DEFAULT, local);
        states.open(file).load(loader);
        mailbox.internal(new ReplicaInput.StateFetched(
                new Input.SnapshotFetched(transfer, file, meta.applied(), meta.chain(), meta.digest()),
                loader.finish(meta)));
    }

    private void submit(Input input) {
        submit(new ReplicaInput.Consensus(input));
    }

    private static void now(DiskWork work) {
        try {
            work.run();
        } catch (IOException defect) {
            throw new UncheckedIOException(defect);
        }
    }
}
