package io.fluxkeeper.core.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.scrub.Scrubber;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.windows.WindowsFileSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real MVStore files. The test plays the replica. Use {@code -Ddamage.files=1000} for more flipped bits. */
class SelfRepairingStoreTest implements SelfRepairingStore.Listener {
    private static final int FILES = Integer.getInteger("damage.files", 25);
    private static final int ZNODES = 600;

    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    private Path directory;

    private final List<String> warnings = new ArrayList<>();
    private MvStateStores stores;
    private String name;
    private byte[] sound;
    private StateChunk blocks;
    private StateHarness replica;
    private StateSlice.@Nullable Position wanted;
    private int replaced;

    @BeforeEach
    void writeStateFile() throws IOException {
        stores = new MvStateStores(new DiskFiles(windows.wrapPath(directory)), new PeerId(1));
        name = stores.receive().finish(new StateMeta(Zxid.ZERO, 0, 0));
        replica = new StateHarness();
        replica.tellsEach = false;
        try (StateStore store = stores.open(name)) {
            for (int i = 0; i < ZNODES; i++) {
                replica.write(replica.open(), 1, 0, StateHarness.create("/node-" + i));
            }
            flush(store);
            store.commit();
            blocks = store.read(StateTable.CHANGES, "", Integer.MAX_VALUE);
        }
        sound = Files.readAllBytes(directory.resolve(name));
    }

    @Test
    void anyFlippedBitIsRepairedWhileWritesGoOn() throws IOException {
        for (int seed = 0; seed < FILES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            StateStore opened;
            try {
                opened = openWithFlippedBit(random.nextInt(sound.length), random.nextInt(8));
            } catch (DamagedStateException refused) {
                continue; // startup deals with a file that does not open
            }
            try (SelfRepairingStore store = new SelfRepairingStore(opened, stores, this)) {
                for (int i = 0; i < ZNODES; i += 10) {
                    replica.write(StateHarness.set("/node-" + i, "changed", -1));
                }
                flush(store);
                store.commit();
                scrub(store);
                repair(store);
                store.offerBlocks(blocks);
                store.repairStep();
                assertThat(store.isDamaged()).as("seed %d", seed).isFalse();
            }
            assertThat(load().digest()).as("seed %d", seed).isEqualTo(replica.state.digest());
            assertThat(directory.toFile().list()).containsExactly(name);
        }
        assertThat(replaced).isGreaterThan(FILES / 2);
    }

    @Test
    void theOldFileStaysUntilALostBlockIsSupplied() throws IOException {
        String key = blocks.keys().get(0);
        int at = text(sound).indexOf(text(blocks.values().get(0)));
        try (SelfRepairingStore store = new SelfRepairingStore(openWithFlippedBit(at + 100, 0), stores, this)) {
            assertThat(store.read(StateTable.CHANGES, key, 1).keys()).isEmpty();
            repair(store);

            assertThat(store.missingBlocks()).containsExactly(key);
            assertThat(replaced).isZero();
            assertThat(warnings).anyMatch(warning -> warning.contains("part of the change log"));

            store.offerBlocks(blocks);
            store.repairStep();

            assertThat(replaced).isOne();
            assertThat(store.read(StateTable.CHANGES, key, 1).keys()).containsExactly(key);
        }
    }

    @Test
    void aPlaceholderCompletesTheFileAndSurvivesAnotherRewrite() throws IOException {
        int at = text(sound).indexOf(text(blocks.values().get(0)));
        try (SelfRepairingStore store = new SelfRepairingStore(openWithFlippedBit(at + 100, 0), stores, this)) {
            scrub(store);
            repair(store);
            assertThat(replaced).isZero();

            store.accept(replica.state.markLost(store.missingBlocks()));
            store.repairStep();
            scrub(store);
            assertThat(store.isDamaged()).isFalse();

            store.reportDamage("a test says so");
            repair(store);
            assertThat(replaced).isEqualTo(2);
        }
        assertThat(load().digest()).isEqualTo(replica.state.digest());
    }

    @Test
    void aStateThatDoesNotMatchItsDigestNeverReplacesTheFile() throws IOException {
        try (SelfRepairingStore store = new SelfRepairingStore(stores.open(name), stores, this)) {
            store.stage(new StateDelta(replica.state.applied(), 0, replica.state.digest() + 1, List.of()));
            store.reportDamage("a test says so");
            store.repairStep();
            while (wanted != null) {
                sendSlice(store);
            }

            assertThatThrownBy(store::repairStep).hasMessageContaining("does not match its digest");
        }
        assertThat(directory.toFile().list()).containsExactly(name);
        assertThat(directory.resolve(name)).hasBinaryContent(sound);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Loads the intact state, drops its change log from memory, and opens a damaged copy of its file. */
    private StateStore openWithFlippedBit(int position, int bit) throws IOException {
        Files.write(directory.resolve(name), sound);
        replica = new StateHarness(load());
        replica.tellsEach = false;
        replica.state.committed(replica.state.applied(), 0);
        byte[] damaged = sound.clone();
        damaged[position] ^= (byte) (1 << bit);
        Files.write(directory.resolve(name), damaged);
        return stores.open(name);
    }

    private StateMachine load() throws IOException {
        try (StateStore store = stores.open(name)) {
            StateMachine.Loader loader = StateMachine.loader();
            store.load(loader);
            return loader.finish(store.meta());
        }
    }

    private void flush(StateStore store) throws IOException {
        store.stage(new StateDelta(replica.state.applied(), 0, replica.state.digest(), replica.state.takeChanges()));
    }

    private static void scrub(StateStore store) throws IOException {
        try (BlobFiles none = BlobFiles.open(new FaultyFiles(), JournalSettings.DEFAULT)) {
            Scrubber scrubber = new Scrubber(none, finding -> {});
            do {
                scrubber.step(store);
            } while (scrubber.isInPass());
        }
    }

    /** Deletes and creates znodes on both sides of the scan's position. */
    private void repair(SelfRepairingStore store) throws IOException {
        for (int round = 0; store.repairStep() || wanted != null; round++) {
            if (wanted != null) {
                replica.write(StateHarness.delete("/node-" + round * 37 % ZNODES, -1));
                replica.write(StateHarness.create("/node-" + round * 53 % ZNODES + "-new"));
                flush(store);
                sendSlice(store);
            }
        }
    }

    private void sendSlice(SelfRepairingStore store) throws IOException {
        StateSlice slice = replica.state.slice(wanted, 100);
        wanted = null;
        store.accept(slice);
    }

    @Override
    public void onProgress(RewriteProgress progress) {
        wanted = progress.wanted() == null ? wanted : progress.wanted();
    }

    @Override
    public void onRewriteEnded(@Nullable StateMeta checkpoint) {
        replaced += checkpoint == null ? 0 : 1;
    }

    @Override
    public void warn(String message) {
        warnings.add(message);
    }
}
