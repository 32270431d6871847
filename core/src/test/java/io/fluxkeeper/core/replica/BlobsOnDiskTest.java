package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.journal.DamagedBlobs;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileJournal;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.journal.JournalRecovery;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeOperation.Disposition;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.repair.RewriteProgress;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.blob.BlobReader;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.host.RewriteInputs;
import io.fluxkeeper.core.scrub.Scrubber;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateStores;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateValue;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import io.fluxkeeper.core.valuestore.BlobStateStores;
import io.fluxkeeper.core.valuestore.UnreadableBlobException;
import io.fluxkeeper.core.worker.SizedDelta;
import io.fluxkeeper.core.worker.StoreHost;
import io.fluxkeeper.core.worker.StoreWorker;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How compaction, crashes, damage and operator actions affect the blobs in the journal. */
class BlobsOnDiskTest {
    private static final int VALUE_BYTES = 1_000;
    private static final int KEPT = 30;
    private static final QueueLayout QUEUE = QueueLayout.of(ZnodePath.of("/queue"));

    private final FaultyFiles files = new FaultyFiles();
    private final Map<String, byte[]> written = new TreeMap<>();
    private SinglePeerOnDisk peer;
    private int writes;

    /** Fills each segment with one live value among many dead ones. */
    @BeforeEach
    void fill() throws IOException {
        peer = new SinglePeerOnDisk(files, false);
        overwriteAll();
    }

    private void overwriteAll() throws IOException {
        for (int i = 0; i < KEPT; i++) {
            put("/kept-" + i);
            for (int again = 0; again < 6; again++) {
                put("/hot");
            }
        }
        peer.commit();
    }

    private void put(String path) throws IOException {
        written.put(path, SinglePeerOnDisk.value(++writes, VALUE_BYTES));
        peer.put(path, written.get(path));
    }

    private static void assertHas(SinglePeerOnDisk peer, Map<String, byte[]> expected) throws IOException {
        for (Map.Entry<String, byte[]> znode : expected.entrySet()) {
            assertThat(peer.get(znode.getKey())).as(znode.getKey()).isEqualTo(znode.getValue());
        }
    }

    private static int indexOf(byte[] value, byte[] file) {
        return new String(file, StandardCharsets.ISO_8859_1).indexOf(new String(value, StandardCharsets.ISO_8859_1));
    }

    private List<String> filesWith(byte[] value) {
        return files.list().stream()
                .filter(name -> indexOf(value, files.bytes(name)) >= 0)
                .toList();
    }

    private void flipABitOf(String path) {
        String file = filesWith(written.get(path)).get(0);
        files.flipBit(file, indexOf(written.get(path), files.bytes(file)) + 77L, 3);
    }

    private long retiredBytes() {
        return files.list().stream()
                .filter(name -> name.startsWith("values-"))
                .mapToLong(name -> files.bytes(name).length)
                .sum();
    }

    @Test
    void blobIsStoredOnceAndSurvivesCopyingTheDirectory() throws IOException {
        assertThat(filesWith(written.get("/kept-3"))).singleElement().asString().startsWith("values-");
        assertThat(peer.recovered.state().treeBytes()).isLessThan((long) KEPT * VALUE_BYTES);

        assertHas(new SinglePeerOnDisk(files.copy(), false), written);
    }

    @Test
    void aBlobThatOnlyTheUndoLogHasSurvivesCompactionUntilThatLogDropsIt() throws IOException {
        peer.ask(new ClientRequest.ChangeSettings(Map.of(SettingDefinition.UNDO_MILLIS, 60_000L)));
        byte[] old = written.get("/kept-3");
        PointInTime before = PointInTime.of(peer.recovered.state().applied());
        overwriteAll();
        overwriteAll();
        peer.clean();

        ServerReply past = new SinglePeerOnDisk(files.copy(), false)
                .ask(new ClientRequest.GetPast(
                        ZnodePath.of("/kept-3"), before, 0, false, null, 0, null, ReadStamp.NONE));
        assertThat(((ServerReply.Past) past).entries().get(0).then().data()).isEqualTo(old);

        long kept = retiredBytes();
        peer.ask(new ClientRequest.ChangeSettings(Map.of(SettingDefinition.UNDO_MILLIS, 0L)));
        peer.commit();
        peer.clean();
        assertThat(retiredBytes()).isLessThan(kept / 2);
    }

    @Test
    void compactionKeepsFilesWithinThreeTimesLiveDataPlusSlack() throws IOException {
        overwriteAll();
        long bound = 3L * (KEPT + 16) * VALUE_BYTES + 8 * SinglePeerOnDisk.SEGMENT_BYTES;
        assertThat(retiredBytes()).isGreaterThan(2 * bound);

        peer.clean();

        assertThat(retiredBytes()).isLessThan(bound);
        assertHas(peer, written);
    }

    @Test
    void compactionSurvivesPowerFailureAtEveryFsyncAndDeletion() throws IOException {
        int failed = 0;
        for (int seed = 0; seed < 40; seed++) {
            SinglePeerOnDisk sweeping = new SinglePeerOnDisk(files.copy(), false);
            if (seed % 2 == 0) {
                sweeping.files.failForce(1 + seed / 2);
            } else {
                sweeping.files.killBeforeDeletion(1 + seed / 2);
            }
            try {
                sweeping.clean();
            } catch (IOException asArranged) {
                failed++;
            }
            sweeping.files.crash(new SplittableRandom(seed));

            SinglePeerOnDisk again = new SinglePeerOnDisk(sweeping.files, false);
            again.clean();

            assertThat(again.recovered.log().note()).as("seed %d", seed).isEmpty();
            assertHas(again, written);
        }
        assertThat(failed).isGreaterThan(20);
    }

    /** The copy made by the killed process is only in the page cache. */
    @Test
    void aCopyThatWasNeverSyncedDoesNotReplaceItsOriginal() throws IOException {
        for (int seed = 1; seed < 16; seed++) {
            SinglePeerOnDisk killed = new SinglePeerOnDisk(files.copy(), false);
            killed.files.failForce(seed);
            assertThatThrownBy(killed::clean).isInstanceOf(IOException.class);
            killed.files.killProcess();
            new SinglePeerOnDisk(killed.files, false).clean();
            killed.files.crash(new SplittableRandom(seed));

            assertHas(new SinglePeerOnDisk(killed.files, false), written);
        }
    }

    @Test
    void theFirstBlobFileIsNoReasonToReadTheWholeState() throws IOException {
        SinglePeerOnDisk young = new SinglePeerOnDisk(new FaultyFiles(), false);
        for (int i = 0; young.recovered.values().retired().isEmpty(); i++) {
            young.put("/value", SinglePeerOnDisk.value(i, VALUE_BYTES));
            young.commit();
        }

        assertThat(young.recovered.store().reclaimStep(false)).isFalse();
        assertThat(young.recovered.store().reclaimStep(true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCostOfARoundIsKnownBeforeItReadsAGrownState(boolean afterARound) throws IOException {
        if (afterARound) {
            peer.clean();
        }
        long stateBytes = growState();
        overwriteAll();

        assertThat(peer.recovered.store().reclaimStep(false))
                .as("a round starts for blobs that are smaller than eight times the state")
                .isFalse();

        while ((long) writes * VALUE_BYTES < 8 * 3 * stateBytes) {
            overwriteAll();
        }
        assertThat(peer.recovered.store().reclaimStep(false)).isTrue();

        peer.recovered.close();
        peer = new SinglePeerOnDisk(files, false);
        assertThat(peer.recovered.store().reclaimCost()).isBetween(stateBytes, 3 * stateBytes);
    }

    @Test
    void aNewlyOpenedStateCollectsTheGarbageOfItsPredecessor() throws IOException {
        growState();

        assertThat(new SinglePeerOnDisk(files.copy(), false).recovered.store().reclaimStep(false))
                .isTrue();
    }

    @Test
    void aRoundThatWasDueDuringAPauseStartsAfterIt() throws IOException {
        growState();
        ((BlobStateStores) peer.recovered.stores()).pauseCompactionUntilServing();
        assertThat(peer.recovered.store().reclaimStep(true)).isFalse();

        peer.recovered.stores().onServing(true);

        assertThat(peer.recovered.store().reclaimStep(false)).isTrue();
        peer.clean();
        assertThat(peer.recovered.store().reclaimStep(false)).isFalse();
    }

    /** Adds about as much inline data as there are blobs, and returns its size. */
    private long growState() throws IOException {
        int znodes = 500;
        int inlineBytes = 400;
        for (int i = 0; i < znodes; i++) {
            peer.put("/inline-" + i, SinglePeerOnDisk.value(i, inlineBytes));
            if (i % 100 == 0) {
                peer.commit(); // with many dirty rows, the replica would postpone its flush
            }
        }
        return (long) znodes * inlineBytes;
    }

    @Test
    void onAFullDiskCompactionMovesNothingButStillDeletesGarbage() throws IOException {
        overwriteAll();
        long before = retiredBytes();
        peer.recovered.store().reclaimStep(true);
        peer.commit();
        files.setFreeBytes(VALUE_BYTES / 2);

        peer.clean();

        assertThat(retiredBytes()).isLessThan(before * 2 / 3);
        assertHas(peer, written);
    }

    @ParameterizedTest
    @ValueSource(strings = {"altered", "torn", "lost"})
    void singlePeerReportsMissingBlobsAndModifiesNoFile(String damage) throws IOException {
        String file = filesWith(written.get("/kept-3")).get(0);
        files.killProcess();
        switch (damage) {
            case "altered" -> flipABitOf("/kept-3");
            case "torn" -> files.cut(file, indexOf(written.get("/kept-3"), files.bytes(file)) + 10L);
            default -> files.delete(file);
        }
        List<String> before = files.list();

        assertThatThrownBy(() -> new SinglePeerOnDisk(files, false))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll("the data of /kept-3 ", "--accept-loss");
        assertThat(files.list()).isEqualTo(before);
    }

    @Test
    void corruptionOutsideTheBlobsLosesNothing() throws IOException {
        String file = filesWith(written.get("/kept-3")).get(0);
        assertThat(indexOf(written.get("/kept-3"), files.bytes(file)))
                .as("it is not in the first batch")
                .isGreaterThan(VALUE_BYTES);
        files.zero(file, 0, 512);

        assertHas(new SinglePeerOnDisk(files.copy(), false), written);
    }

    @Test
    void acceptingTheLossOfOneBlobKeepsAllOtherData() throws IOException {
        put("/only-in-the-journal");
        flipABitOf("/kept-3");
        written.remove("/kept-3");
        files.killProcess();

        peer = new SinglePeerOnDisk(files, true);
        assertThat(peer.recovered.log().note()).contains("the data of /kept-3:");
        files.setFreeBytes(20 * SinglePeerOnDisk.SEGMENT_BYTES); // so that compaction also moves the record of the loss
        peer.clean();
        files.killProcess();
        peer = new SinglePeerOnDisk(files, false);

        assertHas(peer, written);
        assertThat(peer.ask(SinglePeerOnDisk.getData("/kept-3")))
                .asString()
                .contains("SYSTEM_ERROR", "overwrite or delete the znode");
        assertThat(copyOf(peer.recovered.store().pin()).ask(SinglePeerOnDisk.getData("/kept-3")))
                .asString()
                .contains("overwrite or delete the znode");
        put("/kept-3");
        assertHas(peer, written);
    }

    /** A claim, a retry, a promotion and a failure each pass the reference on without writing the data again. */
    @Test
    void queueElementKeepsItsBlobWhereverItMoves() throws IOException {
        byte[] data = SinglePeerOnDisk.value(-1, VALUE_BYTES);
        peer.ask(new ClientRequest.Multi(List.of(new RecipeOperation.Enqueue(QUEUE.path(), data, 500, 0L, 1)), null));

        consume(data, Disposition.RELEASE, null);
        assertElementSurvives(QUEUE.ready(), data);
        consume(data, Disposition.RETRY, null);
        assertElementSurvives(QUEUE.delayed(), data);
        consume(data, Disposition.RELEASE, null);
        assertElementSurvives(QUEUE.ready(), data);
        String reason = "r".repeat(RecipeOperation.Finish.REASON_CHARACTERS_MAX); // as large as a blob, but inline
        consume(data, Disposition.FAIL, reason);
        ZnodePath failed = assertElementSurvives(QUEUE.failed(), data);
        assertThat(peer.get(QueueLayout.reason(failed).value())).asString().isEqualTo(reason);
    }

    private void consume(byte[] expected, Disposition outcome, @Nullable String reason) throws IOException {
        SessionId session = ((ServerReply.SessionOpened) peer.ask(ReplicaHarness.open())).session();
        Zxid consumer = peer.ask(new ClientRequest.Multi(
                        List.of(new RecipeOperation.Join(QUEUE.path(), null, true)), new WriteStamp(session, 1, 0)))
                .zxid();
        peer.take(new ReplicaInput.Subscribed(
                0,
                1,
                new RecipeRequest.Consume(QUEUE.path(), null, false, List.of(), null, session, consumer),
                List.of()));
        peer.take(new ReplicaInput.Demanded(1, 2));
        peer.readValues();
        RecipeItem.Claimed claimed = (RecipeItem.Claimed)
                peer.told(ReplicaEffect.Emit.class).get(1).items().get(0);
        assertThat(claimed.data()).isEqualTo(expected);
        Operation finish =
                new RecipeOperation.Finish(QUEUE.path(), claimed.element(), claimed.token(), outcome, 0L, 0L, reason);
        assertThat(peer.ask(new ClientRequest.Multi(List.of(finish), new WriteStamp(session, 2, 1))))
                .isInstanceOf(ServerReply.MultiDone.class);
    }

    /** Takes the directory's only element through a replay, a compaction, a restart and a backup, and returns its path. */
    private ZnodePath assertElementSurvives(ZnodePath directory, byte[] data) throws IOException {
        List<String> names = ((ServerReply.ChildNames)
                        peer.ask(new ClientRequest.Children(directory, null, null, ReadStamp.NONE)))
                .names();
        assertThat(names).hasSize(1);
        ZnodePath element = directory.child(names.get(0));
        Map<String, byte[]> expected = Map.of(element.value(), data);
        assertHas(new SinglePeerOnDisk(files.copy(), false), expected);

        overwriteAll(); // the change log drops its references
        long before = retiredBytes();
        peer.clean();
        assertThat(retiredBytes()).isLessThan(before);
        files.killProcess();
        peer = new SinglePeerOnDisk(files, false);
        assertHas(peer, expected);
        assertHas(copyOf(peer.recovered.store().pin()), expected);
        return element;
    }

    /** Copies the state as restoring a backup does. */
    private static SinglePeerOnDisk copyOf(StateStore.Pin pin) throws IOException {
        SinglePeerOnDisk other = new SinglePeerOnDisk(new FaultyFiles(), false);
        StateStores.StateReceiver receiver = other.recovered.stores().receive();
        for (Iterator<StateChunk> chunks = pin.chunks(3_000); chunks.hasNext(); ) {
            receiver.accept(chunks.next());
        }
        StateMeta meta = pin.meta();
        pin.close();
        String file = receiver.finish(meta);
        long next = ((FileJournal) other.recovered.journal()).lastNumber() + 1;
        other.recovered
                .journal()
                .append(List.of(new JournalBatch(
                        next,
                        meta.applied(),
                        List.of(
                                new DurableRecord.Epochs(9, 9),
                                new DurableRecord.SnapshotInstalled(
                                        file, meta.applied(), meta.chain(), meta.digest())))));
        other.files.crash(new SplittableRandom(1));
        return new SinglePeerOnDisk(other.files, false);
    }

    @Test
    void pinnedSnapshotKeepsItsBlobsUntilClosed() throws IOException {
        Map<String, byte[]> then = new TreeMap<>(written);
        StateStore.Pin pin = peer.recovered.store().pin();
        overwriteAll();
        peer.clean();

        assertHas(copyOf(pin), then);
        peer.clean();
        assertThat(filesWith(then.get("/kept-3"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatOutlivesItsStateFileFailsAndReportsNoDamage(boolean onceLost) throws IOException {
        StateStore replaced = peer.recovered.store();
        List<BlobRef> pinned = namesInCheckpoint();
        Iterator<StateChunk> chunks = replaced.pin().chunks(3_000);
        StateTable table;
        do {
            table = chunks.next().table();
        } while (table != StateTable.VALUES);
        overwriteAll();
        if (onceLost) {
            recordLossBesideLiveBlobs(pinned);
        }

        replaced.close();
        try (StateStore successor = peer.recovered.stores().open(replaced.fileName())) {
            boolean collects = true;
            while (collects) {
                collects = successor.reclaimStep(true);
            }
        }

        assertThatThrownBy(() -> chunks.forEachRemaining(chunk -> {})).hasMessageContaining("closed or replaced");
        assertThat(peer.recovered.values().damage().count(BlobCondition.DAMAGED))
                .isZero();
    }

    /** The live blobs keep compaction from deleting the file with the records. */
    private void recordLossBesideLiveBlobs(List<BlobRef> lost) throws IOException {
        try (BlobWriter writer = peer.recovered.values().writer()) {
            for (BlobRef name : lost) {
                writer.add(name, new byte[0]);
            }
            for (BlobRef live : namesInCheckpoint()) {
                byte[] value = new byte[live.length()];
                peer.recovered.values().read(live, value);
                writer.add(live, value);
            }
            writer.publish();
        }
    }

    private List<BlobRef> namesInCheckpoint() throws IOException {
        BlobRefCollector names = new BlobRefCollector();
        try (StateStore.Pin pin = peer.recovered.store().pin()) {
            pin.chunks(3_000).forEachRemaining(chunk -> {
                if (chunk.table() != StateTable.VALUES) {
                    chunk.forEachRow(names);
                }
            });
        }
        return names.sortedSoFar();
    }

    @Test
    void aBlobThatIsCollectedWhileAPeerFetchesItIsNotDamaged() throws Exception {
        BlobFiles values = peer.recovered.values();
        BlobRef garbage = nameOf("/kept-3");
        overwriteAll();
        BlobReader reader = new BlobReader(values, input -> {}, () -> {});
        FutureTask<byte[]> fetch = new FutureTask<>(() -> reader.readForPeer(garbage));
        Thread fetcher = new Thread(fetch);

        synchronized (values) { // stops the fetch between its look at the index and its read
            fetcher.start();
            while (fetcher.getState() != Thread.State.BLOCKED && !fetch.isDone()) {
                Thread.onSpinWait();
            }
            peer.clean();
        }

        assertThat(fetch.get()).isNull();
        assertThat(values.damage().count(BlobCondition.DAMAGED)).isZero();
    }

    @Test
    void snapshotWithoutItsBlobsIsRejectedAndLeavesNoFiles() throws IOException {
        SinglePeerOnDisk other = new SinglePeerOnDisk(new FaultyFiles(), false);
        List<String> before = other.files.list();
        StateStores.StateReceiver receiver = other.recovered.stores().receive();
        StateStore.Pin pin = peer.recovered.store().pin();
        List<StateChunk> chunks = new ArrayList<>();
        pin.chunks(3_000).forEachRemaining(chunks::add);
        for (StateChunk chunk : chunks.subList(0, chunks.size() - 1)) {
            receiver.accept(chunk);
        }

        assertThatThrownBy(() -> receiver.finish(pin.meta()))
                .hasMessageStartingWith("the received snapshot is missing a large value: the 1000 bytes");
        receiver.abort();
        assertThat(other.files.list()).isEqualTo(before);
    }

    @Test
    void keptStateFileRetainsItsBlobsUntilTheOperatorDeletesIt() throws IOException {
        List<byte[]> then = List.copyOf(written.values());
        String kept = "kept-" + peer.recovered.store().fileName();
        files.create(kept)
                .write(0, ByteBuffer.wrap(files.bytes(peer.recovered.store().fileName())));
        files.create("kept-state-unreadable.mv").write(0, ByteBuffer.wrap(SinglePeerOnDisk.value(0, 20_000)));
        overwriteAll();

        peer.clean();
        assertThat(then).allMatch(value -> !filesWith(value).isEmpty());

        files.delete(kept);
        peer.clean();
        assertThat(then).anyMatch(value -> filesWith(value).isEmpty());
    }

    @Test
    void compactionDeletesNothingWhileADamagedStateFileIsKept() throws IOException {
        files.create("damaged-state-0.mv").close();
        List<String> before = files.list();

        peer.clean();

        assertThat(files.list()).isEqualTo(before);
    }

    @Test
    void aLeaderThatKeepsADamagedStateFileCollectsOnlyLaterGarbage() throws IOException {
        files.create("damaged-state-0.mv").close();
        List<byte[]> ofDamagedState = List.copyOf(written.values());
        peer.recovered.stores().onServing(false);
        overwriteAll();
        List<byte[]> later = List.copyOf(written.values());
        peer.recovered.stores().onServing(false);
        overwriteAll();
        overwriteAll();

        peer.clean();
        assertThat(ofDamagedState).allMatch(value -> !filesWith(value).isEmpty());
        assertThat(later).anyMatch(value -> filesWith(value).isEmpty());
        assertHas(peer, written);

        files.delete("damaged-state-0.mv");
        peer.clean();
        assertThat(ofDamagedState).anyMatch(value -> filesWith(value).isEmpty());
    }

    @Test
    void snapshotCopyFailsUntilCorruptBlobsAreRepairedOrMarkedLost() throws IOException {
        flipABitOf("/kept-3");
        flipABitOf("/kept-20");
        DamagedBlobs damage = peer.recovered.values().damage();
        StateStore.Pin pin = peer.recovered.store().pin();
        assertThatThrownBy(() -> copyOf(pin)).hasCauseInstanceOf(UnreadableBlobException.class);
        assertThat(damage.count(BlobCondition.DAMAGED))
                .as("one attempt finds both")
                .isEqualTo(2);

        damage.markLostIfDamaged(nameOf("/kept-3"));
        try (BlobWriter repair = peer.recovered.values().writer()) {
            repair.add(nameOf("/kept-20"), written.get("/kept-20"));
            repair.publish();
        }
        SinglePeerOnDisk copy = copyOf(peer.recovered.store().pin());
        assertThat(copy.ask(SinglePeerOnDisk.getData("/kept-3"))).asString().contains("SYSTEM_ERROR");
        assertThat(copy.get("/kept-20")).isEqualTo(written.get("/kept-20"));
    }

    private BlobRef nameOf(String path) {
        return peer.recovered.state().tree().get(path).blobRef();
    }

    @Test
    void compactionSkipsAFileWithACorruptBlobAndContinues() throws IOException {
        List<String> damaged = new ArrayList<>();
        for (int i = 0; i < KEPT / 3; i++) {
            damaged.add(filesWith(written.get("/kept-" + i)).get(0));
            flipABitOf("/kept-" + i);
        }
        long before = retiredBytes();
        files.setFreeBytes(20 * SinglePeerOnDisk.SEGMENT_BYTES); // so that most files are compacted
        peer.clean();
        assertThat(files.list()).containsAll(damaged);
        assertThat(retiredBytes()).isLessThan(before);
        assertThat(peer.recovered.values().damage().count(BlobCondition.DAMAGED))
                .isPositive();
    }

    @Test
    void theScrubberFindsDamagedValuesAndForgetsThoseThatAreOverwritten() throws IOException {
        assertThat(scrub()).isEmpty();
        DamagedBlobs damage = peer.recovered.values().damage();
        assertThat(damage.count(BlobCondition.DAMAGED)).isZero();
        flipABitOf("/kept-3");
        scrub();
        assertThat(damage.conditionOf(nameOf("/kept-3"))).isEqualTo(BlobCondition.DAMAGED);
        overwriteAll();
        scrub();
        assertThat(damage.count(BlobCondition.DAMAGED)).isZero();
    }

    @Test
    void aDeletedBlobIsFoundAsSoonAsTheStateFileHasBeenRewritten() throws IOException {
        WorkerHost host = new WorkerHost();
        StoreWorker worker = new StoreWorker(
                peer.recovered.store(),
                peer.recovered.stores(),
                peer.recovered.values(),
                new StoreWorker.Settings(1 << 20, TimeUnit.SECONDS.toNanos(10), TimeUnit.DAYS.toNanos(1), 8 << 20),
                0,
                host);
        worker.store().reportDamage("a test says so");
        files.delete(filesWith(written.get("/kept-3")).get(0));
        host.runAMinute(worker);
        assertThat(worker.store().isRewriting()).isTrue();
        assertThat(host.passes)
                .as("the scrubber does not spin during the rewrite")
                .isLessThan(2);

        while (!host.wanted.isEmpty()) {
            worker.store().accept(peer.recovered.state().slice(host.wanted.remove(), 100));
        }
        host.runAMinute(worker);

        assertThat(worker.store().isRewriting()).isFalse();
        assertThat(peer.recovered.values().damage().conditionOf(nameOf("/kept-3")))
                .isEqualTo(BlobCondition.DAMAGED);
        assertThat(host.passes).as("a complete pass is not repeated").isLessThan(3);
    }

    @Test
    void recoveredSpaceIsReportedOnlyOnceTheStateFileHasShrunk() throws IOException {
        WorkerHost host = new WorkerHost();
        StoreWorker worker = new StoreWorker(
                peer.recovered.store(),
                peer.recovered.stores(),
                peer.recovered.values(),
                new StoreWorker.Settings(1 << 20, TimeUnit.HOURS.toNanos(1), 0, 8 << 20),
                0,
                host);
        host.runAMinute(worker);
        byte[] row = new byte[100_000];
        for (int i = 0; i < 100; i++) {
            stageFiller(worker, i, out -> out.writeRaw(row, 0, row.length));
            worker.checkpoint();
        }
        StateStore.Pin backup = worker.store().pin();
        for (int i = 0; i < 80; i++) {
            stageFiller(worker, i, null);
        }

        worker.recoverSpace();
        host.runAMinute(worker);
        assertThat(host.onRecovered).as("a reader keeps the old rows").isNotDone();

        backup.close();
        CompletableFuture<Integer> fileBytes =
                host.onRecovered.thenApply(done -> files.bytes(worker.store().fileName()).length);
        host.runAMinute(worker);
        assertThat(fileBytes.getNow(Integer.MAX_VALUE)).isLessThan(50 * row.length);
    }

    private static void stageFiller(StoreWorker worker, int number, @Nullable StateValue value) throws IOException {
        StateMeta meta = worker.store().meta();
        StateChange change = new StateChange(StateTable.UNDO, "filler-" + (100 + number), value, 0, value != null);
        worker.apply(SizedDelta.of(new StateDelta(meta.applied(), meta.chain(), meta.digest(), List.of(change))));
    }

    /** Gives a worker virtual time, and collects the rows that its rewrite requests. */
    private static final class WorkerHost implements StoreHost {
        final ArrayDeque<StateSlice.Position> wanted = new ArrayDeque<>();
        final CompletableFuture<Boolean> onRecovered = new CompletableFuture<>();
        int passes;
        private long millis;

        void runAMinute(StoreWorker worker) throws IOException {
            for (int i = 0; i < 600; i++) {
                millis += 100;
                worker.runDueWork();
            }
        }

        @Override
        public long nanoTime() {
            return TimeUnit.MILLISECONDS.toNanos(millis);
        }

        @Override
        public long timeOfDayMillis() {
            return millis;
        }

        @Override
        public long spareDiskBytes() {
            return 1 << 30;
        }

        @Override
        public void submit(ReplicaInput input) {
            if (input instanceof ReplicaInput.StoreRewriting rewriting) {
                Optional.ofNullable(rewriting.progress())
                        .map(RewriteProgress::wanted)
                        .ifPresent(wanted::add);
            } else if (input instanceof ReplicaInput.SpaceRecovered) {
                onRecovered.complete(true);
            }
        }

        @Override
        public void onScrubStep(long durationNanos, long bytes, boolean endsPass) {
            passes += endsPass ? 1 : 0;
        }

        @Override
        public void info(String message) {}

        @Override
        public void warn(String message) {}

        @Override
        public void error(String message) {}
    }

    private List<String> scrub() throws IOException {
        List<String> findings = new ArrayList<>();
        Scrubber scrubber = new Scrubber(peer.recovered.values(), findings::add);
        SelfRepairingStore store = new SelfRepairingStore(
                peer.recovered.store(),
                peer.recovered.stores(),
                new RewriteInputs(input -> {}, findings::add, () -> {}));
        scrubber.findVanishedFiles();
        do {
            scrubber.step(store);
        } while (scrubber.isInPass());
        return findings;
    }

    @Test
    void theScrubberReadsTheStateFromTheDiskAndChangesNothing() throws IOException {
        String state = peer.recovered.store().fileName();
        byte[] before = files.bytes(state);
        assertThat(scrub()).isEmpty();
        assertThat(files.bytes(state)).isEqualTo(before);
        String content = new String(before, StandardCharsets.ISO_8859_1);
        for (int at = content.indexOf("kept-17"); at >= 0; at = content.indexOf("kept-17", at + 1)) {
            files.flipBit(state, at + 1L, 0);
        }
        assertThat(scrub()).singleElement().asString().contains(state + " is damaged");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedSegmentIsReplacedByCheckpoints(boolean deleted) throws IOException {
        peer.put("/small", new byte[] {1});
        String segment = peer.recovered.values().segments().get(0).name();
        if (deleted) {
            files.delete(segment);
        } else {
            files.flipBit(segment, 70, 1);
        }
        assertThat(scrub()).singleElement().asString().contains(segment);
        for (int i = 2; i < 5; i++) {
            peer.put("/small", new byte[] {(byte) i});
            peer.commit();
        }
        assertThat(peer.recovered.values().segments()).noneMatch(BlobFile::isDamagedSegment);
        peer.put("/small", new byte[] {5});
        assertThat(JournalRecovery.read(files, new PeerId(1), true, false).damageFound())
                .isNull();
    }

    @Test
    void journalCorruptionIsHarmlessIfTheCheckpointCoversIt() throws IOException {
        peer.put("/small", new byte[] {1});
        peer.commit();
        String segment = peer.recovered.values().segments().get(0).name();
        FaultyFiles covered = files.copy();
        covered.flipBit(segment, 70, 1);
        SinglePeerOnDisk again = new SinglePeerOnDisk(covered, false);
        assertThat(again.recovered.log().note()).contains("the state file contains all the affected transactions");
        assertHas(again, written);

        peer.put("/small", new byte[] {2});
        FaultyFiles uncovered = files.copy();
        uncovered.flipBit(segment, 70, 1);
        assertThatThrownBy(() -> new SinglePeerOnDisk(uncovered, false)).hasMessageContaining("--accept-loss");
    }

    /** The sync marker is not fsynced after each batch, so after a power loss it can lag behind the journal. */
    @Test
    void staleSyncMarkerDoesNotHideJournalCorruption() throws IOException {
        peer.put("/small", new byte[] {1});
        peer.commit();
        byte[] atCheckpoint = files.bytes("journal.state");
        String segment = peer.recovered.values().segments().get(0).name();
        peer.put("/small", new byte[] {2});

        FaultyFiles disk = files.copy();
        try (FileSystemPort.OpenFile sidecar = disk.open("journal.state")) {
            sidecar.write(0, ByteBuffer.wrap(atCheckpoint));
        }
        disk.flipBit(segment, 70, 1);
        assertThatThrownBy(() -> new SinglePeerOnDisk(disk, false)).hasMessageContaining("--accept-loss");
    }
}
