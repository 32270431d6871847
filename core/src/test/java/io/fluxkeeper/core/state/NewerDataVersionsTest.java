package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.TestJournal;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateValue;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.windows.WindowsFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Data written by a newer version is not damage: startup rejects it with a clear message and leaves it unchanged. */
class NewerDataVersionsTest {
    private static final PeerId SELF = new PeerId(1);
    private static final Zxid APPLIED = Zxid.of(1, 60);

    @RegisterExtension
    final WindowsFileSystem windows = new WindowsFileSystem();

    @TempDir
    Path directory;

    @Test
    void aStateOfANewerSemanticsVersionIsRefusedAndLeftAsItIs() throws IOException {
        stateWith(
                StateTable.SETTINGS,
                "semanticsVersion",
                out -> out.writeLong(SemanticsVersion.FOUNDING),
                out -> out.writeLong(99));

        assertRefused("The state file state-0000000000000000.mv has format 100; this version reads formats 2 to 11:"
                + " start a newer version.");
    }

    @Test
    void aRowOfANewerFormatIsRefusedAndLeftAsItIs() throws IOException {
        Znode root = Objects.requireNonNull(ZnodeTree.withBuiltIns().get("/"));
        BinaryWriter newer = new BinaryWriter();
        root.writeTo(newer);
        newer.writeLong(7).array()[0] = 9;
        stateWith(StateTable.ZNODES, "/", root::writeTo, out -> out.writeRaw(newer.array(), 0, newer.size()));

        assertRefused("The state file state-0000000000000000.mv in " + directory
                + " has a row that this version cannot read (row / of ZNODES: znode format 9 is unknown):"
                + " start a newer version.");
    }

    @Test
    void transactionOfANewerTypeIsNotAppliedAsARejectedWrite() throws IOException {
        byte[] payload = TransactionCodec.encode(
                StateHarness.transaction(1_000, new Transaction.OpenSession(4_000, StateHarness.PASSWORD_HASH)));
        payload[Long.BYTES + 1] = 99;
        try (StartedPeer peer = start()) {
            peer.found();
            peer.append(new DurableRecord.Append(ReplicatedEntry.after(Zxid.ZERO, 0, Zxid.of(1, 1), payload)));
            peer.recovered.journal().idle(Zxid.of(1, 1));
        }

        for (int twice = 0; twice < 2; twice++) {
            assertThatThrownBy(this::start)
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessage(
                            "The log entry at 1:1 has a format that this version cannot read (transaction kind 99 is unknown):"
                                    + " start a newer version.");
        }
    }

    @Test
    void onlyTheFirstCorruptStateFileIsKeptUntilThePeerRecovers() throws IOException {
        filledPeer();
        damage("state-0000000000000000.mv");
        byte[] damaged = Files.readAllBytes(directory.resolve("state-0000000000000000.mv"));

        for (int starts = 0; starts < 2; starts++) {
            String inUse;
            try (StartedPeer learner = start()) {
                inUse = learner.recovered.store().fileName();
                assertThat(states()).containsExactly("damaged-state-0000000000000000.mv", inUse);
                assertThat(directory.resolve("damaged-state-0000000000000000.mv"))
                        .hasBinaryContent(damaged);
            }
            damage(inUse); // must not replace the more valuable set-aside state
        }
        try (StartedPeer learner = start()) {
            learner.found();
        }
        start().close();

        assertThat(states()).hasSize(1).allMatch(name -> name.startsWith("state-"));
    }

    private void assertRefused(String message) throws IOException {
        TreeMap<String, String> before = contents();
        for (int twice = 0; twice < 2; twice++) {
            assertThatThrownBy(this::start)
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessage(message);
        }
        assertThat(contents()).isEqualTo(before);
    }

    /** Creates a bootstrapped peer with 60 checkpointed sessions and a trimmed journal. */
    private void filledPeer() throws IOException {
        try (StartedPeer peer = start()) {
            peer.found();
            peer.openSessions(60);
            peer.commitState(APPLIED);
            peer.recovered.journal().trim(APPLIED);
        }
    }

    /** Replaces one row of the state and adjusts the digest to match. */
    private void stateWith(StateTable table, String key, StateValue before, StateValue after) throws IOException {
        filledPeer();
        try (StartedPeer peer = start()) {
            StateMeta meta = peer.recovered.store().meta();
            String stored = table.storedKey(key);
            long digest = meta.digest() - hash(table, stored, before) + hash(table, stored, after);
            StateChange change = new StateChange(table, key, after, 0, false);
            peer.recovered.store().stage(new StateDelta(meta.applied(), meta.chain(), digest, List.of(change)));
            peer.recovered.store().commit();
        }
    }

    private static long hash(StateTable table, String key, StateValue value) {
        BinaryWriter out = new BinaryWriter();
        value.writeTo(out);
        return RowHash.ofRow(RowHash.ofKey(table, key), out.array(), out.size());
    }

    private void damage(String name) throws IOException {
        byte[] bytes = Files.readAllBytes(directory.resolve(name));
        Files.write(directory.resolve(name), Arrays.copyOf(bytes, bytes.length / 2));
    }

    private List<String> states() throws IOException {
        return contents().keySet().stream().filter(name -> name.endsWith(".mv")).toList();
    }

    private TreeMap<String, String> contents() throws IOException {
        TreeMap<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                contents.put(file.getFileName().toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private StartedPeer start() throws IOException {
        DiskFiles files = new DiskFiles(windows.wrapPath(directory));
        return new StartedPeer(
                files,
                new MvStateStores(files, SELF),
                new PeerRecovery.Options(
                        SELF, Algorithm.ZAB, EnsembleSettings.DEFAULT, false, false, TestJournal.SMALL));
    }
}
