package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.zab.Zab;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.consensus.zab.ZabTiming;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.PeerRecovery;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A single peer with the real journal and state file on an in-memory disk. Blob reads and compaction run only when the
 * test calls them.
 */
public final class SinglePeerOnDisk {
    static final int SEGMENT_BYTES = 8 << 10;

    private static final PeerId SELF = new PeerId(1);
    private static final int TICKS_MAX = 200;

    final FaultyFiles files;
    final PeerRecovery.Recovered recovered;

    /** All effects except disk operations. */
    public final List<ReplicaEffect> told = new ArrayList<>();

    public final ArrayDeque<ReplicaEffect.ReadBlob> unread = new ArrayDeque<>();

    final List<StateDelta> folded = new ArrayList<>();

    private final Replica replica;
    private final ArrayDeque<ReplicaInput> inputs = new ArrayDeque<>();

    SinglePeerOnDisk(FaultyFiles files, boolean acceptLoss) throws IOException {
        this(files, acceptLoss, 0);
    }

    public SinglePeerOnDisk(FaultyFiles files, boolean acceptLoss, long cacheBytes) throws IOException {
        this(files, acceptLoss, cacheBytes, CheckpointBounds.DEFAULT);
    }

    SinglePeerOnDisk(FaultyFiles files, boolean acceptLoss, long cacheBytes, CheckpointBounds folds)
            throws IOException {
        // Without an undo log, an overwritten blob soon becomes garbage.
        this(files, acceptLoss, cacheBytes, folds, Map.of(SettingDefinition.UNDO_MILLIS, 0L));
    }

    SinglePeerOnDisk(
            FaultyFiles files,
            boolean acceptLoss,
            long cacheBytes,
            CheckpointBounds folds,
            Map<String, Long> undoSettings)
            throws IOException {
        this.files = files;
        int knows = SemanticsVersion.known();
        Map<String, Long> settings = new TreeMap<>(EnsembleSettings.DEFAULT.byName());
        settings.put("changeLogCountMax", 16L);
        Map<String, Long> raised = EnsembleSettings.ofNames(settings)
                .with(new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) knows)))
                .byName();
        undoSettings.forEach(raised::replace);
        EnsembleSettings founding = EnsembleSettings.ofNames(raised);
        recovered = PeerRecovery.start(
                files,
                new MvStateStores(files, SELF, knows),
                new PeerRecovery.Options(
                        SELF,
                        Algorithm.ZAB,
                        founding,
                        true,
                        acceptLoss,
                        new JournalSettings(SEGMENT_BYTES, 1_024, 256),
                        knows));
        Ensemble ensemble = new Ensemble(SELF, Set.of(SELF));
        replica = new Replica(
                new ReplicaConfig(
                        ensemble,
                        recovered.lastBatch(),
                        Checkpointer.FLUSH_MILLIS,
                        ReplicaConfig.Bounds.DEFAULT.withValueCache(cacheBytes),
                        "test",
                        folds,
                        PeerAccess.DEFAULT),
                new Zab(ensemble, ZabTiming.DEFAULT, recovered.log(), ZabLimits.DEFAULT.withHistory(0, 0, 1 << 20), 77),
                recovered.state(),
                recovered.lastBatch(),
                recovered.versionNeeded());
        for (int i = 0; i < TICKS_MAX && !replica.view().status().serving(); i++) {
            take(new ReplicaInput.Consensus(new Input.Tick()));
        }
    }

    /** Returns a different value for each number. */
    public static byte[] value(int number, int length) {
        byte[] value = new byte[length];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    public void take(ReplicaInput input) throws IOException {
        inputs.add(input);
        while (!inputs.isEmpty() || replica.hasMoreToDo()) {
            List<ReplicaEffect> effects = new ArrayList<>();
            while (!inputs.isEmpty()) {
                replica.handle(inputs.remove(), 1_000, effects);
            }
            replica.endOfBatch(effects);
            for (ReplicaEffect effect : effects) {
                perform(effect);
            }
        }
    }

    private void perform(ReplicaEffect effect) throws IOException {
        if (effect instanceof ReplicaEffect.Persist persist) {
            recovered.journal().append(List.of(persist.batch()));
            inputs.add(new ReplicaInput.Consensus(
                    new Input.Persisted(persist.batch().number())));
        } else if (effect instanceof ReplicaEffect.FlushRows fold) {
            recovered.store().stage(fold.delta());
            folded.add(fold.delta());
        } else if (effect instanceof ReplicaEffect.TrimJournal trim) {
            recovered.journal().trim(trim.zxid());
        } else if (effect instanceof ReplicaEffect.EntriesForgotten forgotten) {
            recovered.values().holds().logTrimmed(forgotten.upTo());
        } else if (effect instanceof ReplicaEffect.ReadBlob read) {
            unread.add(read);
        } else if (effect instanceof ReplicaEffect.DeclareBlobsLost lost) {
            lost.names().forEach(recovered.values().damage()::markLostIfDamaged);
        } else {
            told.add(effect);
        }
    }

    /** Performs all blob reads that the replica requests. */
    public void readValues() throws IOException {
        for (ReplicaEffect.ReadBlob read = unread.poll(); read != null; read = unread.poll()) {
            assertThat(recovered.values().read(read.name(), read.into()))
                    .as("%s", read.name())
                    .isEqualTo(BlobFiles.Found.WHOLE);
            take(new ReplicaInput.BlobsRead(read.number()));
        }
    }

    public <T> List<T> told(Class<T> kind) {
        return told.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    ServerReply ask(ClientRequest request) throws IOException {
        told.clear();
        take(ReplicaHarness.asks(0, "asked", request));
        readValues();
        return told(ReplicaEffect.Reply.class).get(0).reply();
    }

    public void put(String path, byte[] data) throws IOException {
        assertThat(ask(
                        recovered.state().tree().get(path) == null
                                ? new ClientRequest.Create(path, data, CreateMode.PERSISTENT, null, null)
                                : new ClientRequest.SetData(ZnodePath.of(path), data, Operation.ANY_VERSION, null)))
                .isNotInstanceOf(ServerReply.Refused.class);
    }

    public static ClientRequest.GetData getData(String path) {
        return new ClientRequest.GetData(ZnodePath.of(path), ReadStamp.NONE);
    }

    public byte[] get(String path) throws IOException {
        return ((ServerReply.Data) ask(getData(path))).data();
    }

    /** Stages everything for the next checkpoint. */
    void flush() throws IOException {
        put("/committed", new byte[0]);
        take(new ReplicaInput.Consensus(new Input.Tick()));
    }

    /** Writes two checkpoints that contain everything, and trims the journal. */
    void commit() throws IOException {
        for (int i = 0; i < 2; i++) {
            flush();
            recovered.store().commit();
            take(new ReplicaInput.Consensus(
                    new Input.Checkpointed(recovered.store().meta().applied())));
        }
    }

    /** Runs one full compaction pass. */
    void clean() throws IOException {
        boolean more = true;
        while (more) {
            more = recovered.store().reclaimStep(true);
        }
    }
}
