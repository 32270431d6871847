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
import io.fluxkeeper.core.replica.host.RewriteInputs;
import io.fluxkeeper.core.replica.host.StoragePort;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateSwitch;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import io.fluxkeeper.core.valuestore.UnreadableBlobException;
import io.fluxkeeper.server.loop.Mailbox;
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
 * The storage of one simulated peer. It does the work of a real server's journal and store threads, in virtual time.
 */
final class PeerStorage implements StoragePort {
    private static final long SYNC_NANOS_MAX = Duration.ofMillis(4).toNanos();

    /**
     * The checkpoint interval. It is shorter than a server's, so that short scenarios also exercise journal trimming.
     */
    private static final long COMMIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int CHUNK_BYTES = 256 << 10;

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

    private final RewriteInputs rewriteInputs;
    private final PurgeErasure erasure;
    private SelfRepairingStore store;
    private boolean commitDue;

    /** An I/O task. In-memory files throw only if there is a bug. */
    interface DiskWork {
        void run() throws IOException;
    }

    PeerStorage(
            VirtualLoop process,
            Mailbox mailbox,
            RandomGenerator random,
            PeerRecovery.Recovered recovered,
            VersionedStateFiles states,
            Consumer<String> warnings) {
        this.process = process;
        this.mailbox = mailbox;
        this.random = random;
        this.journal = recovered.journal();
        this.rewriteInputs = new RewriteInputs(mailbox::internal, warnings, () -> {});
        this.store = new SelfRepairingStore(recovered.store(), recovered.stores(), rewriteInputs);
        this.erasure = new PurgeErasure(warnings);
        this.states = states;
        this.stores = recovered.stores();
        this.values = recovered.values();
        if (store.uncommittedBytes() > 0) {
            now(this::commit);
        }
    }

    @Override
    public void append(JournalBatch batch) {
        unsynced.add(batch);
        if (unsynced.size() == 1) {
            process.after(random.nextLong(SYNC_NANOS_MAX), () -> now(this::sync));
        }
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
        now(() -> store.stage(delta));
        if (!commitDue) {
            commitDue = true;
            process.after(COMMIT_NANOS, () -> now(this::commit));
        }
    }

    private void commit() throws IOException {
        commitDue = false;
        store.commit();
        if (store.isRewriting()) {
            return;
        }
        compact(false);
        submit(new Input.Checkpointed(store.meta().applied()));
    }

    private void compact(boolean force) throws IOException {
        boolean cleaning = true;
        while (cleaning) {
            cleaning = store.reclaimStep(force);
        }
        states.synced();
    }

    @Override
    public void readChanges(ReplicaEffect.ReadChanges request) {
        now(() -> mailbox.internal(ReplicaInput.ChangesRead.of(
                store.read(StateTable.ofBlock(request.fromKey()), request.fromKey(), request.bytesMax()))));
    }

    @Override
    public void loadState() {
        now(() -> {
            StateMachine.Loader loader = StateMachine.loader();
            store.load(loader);
            mailbox.internal(new ReplicaInput.StateLoaded(loader.finish(store.meta())));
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
        now(() -> store.accept(slice));
    }

    @Override
    public void erasePurged(PurgeErasure.Request request) {
        now(() -> {
            PurgeErasure.Status status = erasure.step(request, store, values);
            if (status == PurgeErasure.Status.NEEDS_CHECKPOINT) {
                commit();
            } else {
                compact(true);
            }
            mailbox.internal(new ReplicaInput.ErasureStep(status));
        });
    }

    SelfRepairingStore store() {
        return store;
    }

    /** Continues to replace the state file if it is damaged. */
    void repairStep() {
        now(store::repairStep);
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
        now(() -> stores.onServing(following));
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
            now(() -> offer(offer.transfer()));
        } else if (step instanceof Effect.ReleaseSnapshot release) {
            release(release.transfer());
        } else if (step instanceof Effect.FetchSnapshot fetch) {
            now(() -> fetch(fetch.transfer(), partners.apply(fetch.link()), transfer.local()));
        } else if (step instanceof Effect.DiscardSnapshot discard) {
            states.delete(discard.file());
        } else if (step instanceof Effect.InstallSnapshot install) {
            now(() -> StateSwitch.run(
                    stores,
                    store,
                    install.file(),
                    install.keepOld(),
                    opened -> store = new SelfRepairingStore(opened, stores, rewriteInputs)));
            states.synced();
        }
    }

    private void offer(long transfer) throws IOException {
        StateStore.Pin pin = store.pin();
        offered.put(transfer, pin);
        submit(new Input.SnapshotPinned(
                transfer, pin.meta().applied(), pin.meta().chain(), pin.meta().digest()));
    }

    private void release(long transfer) {
        StateStore.Pin pin = offered.remove(transfer);
        if (pin != null) {
            now(pin::close);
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
        mailbox.internal(new ReplicaInput.Consensus(input));
    }

    static void now(DiskWork work) {
        try {
            work.run();
        } catch (IOException defect) {
            throw new UncheckedIOException(defect);
        }
    }
}
