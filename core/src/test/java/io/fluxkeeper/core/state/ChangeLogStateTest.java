package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.create;
import static io.fluxkeeper.core.state.StateHarness.delete;
import static io.fluxkeeper.core.state.StateHarness.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.Identity;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The change log as part of the replicated state: its cost per write, and that it is identical on all peers. */
class ChangeLogStateTest {
    private final StateHarness harness = new StateHarness(new StateMachine(keeping(64)));

    private static EnsembleSettings keeping(int changes) {
        Map<String, Long> settings = new TreeMap<>(EnsembleSettings.DEFAULT.byName());
        settings.put("changeLogCountMax", (long) changes);
        return EnsembleSettings.ofNames(settings);
    }

    @Test
    void aWriteChangesOneRowOfTheLogAndARefusedOneNone() {
        harness.multi(create("/a"), create("/b"), set("/a", "1", -1));
        assertThat(rowsStored()).isEqualTo(1);
        harness.multi(create("/a"));
        assertThat(rowsStored()).isZero();
        SessionId session = harness.open();
        harness.write(session, 1, 0, set("/a", "2", -1));
        assertThat(rowsStored()).isEqualTo(1);
        assertThat(harness.table(StateTable.CHANGES)).hasSizeLessThan(3);
    }

    private long rowsStored() {
        return harness.stored.stream()
                .filter(row -> row.table() == StateTable.CHANGES)
                .count();
    }

    @Test
    void aWriteAllocatesLittleForTheLog() {
        StateHarness usual = new StateHarness();
        usual.write(create("/some"));
        usual.write(create("/some/znode"));
        Transaction.Body write = new Transaction.Write(
                null, 0, false, List.of(set("/some/znode", "x".repeat(100), -1)), List.of(Identity.ANYONE));
        byte[] payload = TransactionCodec.encode(StateHarness.transaction(1_000, write));
        Zxid zxid = usual.zxid;
        for (int i = 0; i < 2_000; i++) { // JIT warm-up
            zxid = zxid.next();
            usual.state.apply(zxid, payload);
        }
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 2_000; i++) {
            zxid = zxid.next();
            usual.state.apply(zxid, payload);
        }
        long each = (threads.getCurrentThreadAllocatedBytes() - before) / 2_000;
        assertThat(each).isLessThan(2_400); // about 500 of these are for the change log
    }

    @Test
    void restartedPeerTrimsTheChangeLogLikeARunningOne() throws IOException {
        harness.write(create("/a"));
        StateHarness restarted = harness;
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 30; i++) {
                harness.write(operation(i));
                if (restarted != harness) {
                    restarted.write(operation(i));
                }
            }
            assertThat(restarted.state.digest()).isEqualTo(harness.state.digest());
            assertThat(restarted.table(StateTable.CHANGES).keySet())
                    .isEqualTo(harness.table(StateTable.CHANGES).keySet());
            restarted = restarted(harness);
        }
        assertThat(harness.table(StateTable.CHANGES)).hasSizeLessThan(20);
    }

    /**
     * Peers restart around the version increase, some from a checkpoint at exactly that point; all must stay identical.
     */
    @Test
    void peersHaveIdenticalRowsAcrossTheUpgradeToHistoryHashes() throws IOException {
        Operation[] moreThanTheLogKeeps =
                IntStream.range(0, 17).mapToObj(i -> create("/b" + i)).toArray(Operation[]::new);
        for (int raisedAt = 0; raisedAt < 12; raisedAt++) {
            StateHarness always = new StateHarness(new StateMachine(keeping(16)));
            always.write(create("/a"));
            always.multi(moreThanTheLogKeeps); // a restarted peer does not know the dropped changes
            for (int i = 0; i < 12; i++) {
                StateHarness restarted = restarted(always);
                for (StateHarness peer : List.of(always, restarted)) {
                    if (i == raisedAt) {
                        peer.apply(new Transaction.ChangeSettings(new TreeMap<>(
                                Map.of(SemanticsVersion.SETTING, (long) Rule.HISTORY_IN_CHANGES.since()))));
                    }
                    peer.write(operation(i));
                }
                assertThat(restarted.state.digest())
                        .as("transaction %s, raised at %s", i, raisedAt)
                        .isEqualTo(always.state.digest());
            }
        }
    }

    /** Older releases execute these transactions too and must produce the same rows. */
    @Test
    void rowFormatIsUnchangedBeforeTheHistoryHashVersion() {
        StateHarness raised = new StateHarness(new StateMachine(keeping(64)));
        for (int version : new int[] {Rule.HISTORY_IN_CHANGES.since() - 1, Rule.HISTORY_IN_CHANGES.since()}) {
            StateHarness peer = version < Rule.HISTORY_IN_CHANGES.since() ? harness : raised;
            peer.apply(new Transaction.ChangeSettings(new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) version))));
            peer.write(create("/a"));
        }
        byte[] before = harness.table(StateTable.CHANGES).firstEntry().getValue();
        byte[] since = raised.table(StateTable.CHANGES).firstEntry().getValue();
        int changesAt = 8 + 4 + 8;
        assertThat(new BinaryReader(before, changesAt, 4).readInt()).isEqualTo(1);
        assertThat(new BinaryReader(since, changesAt, 4).readInt()).isEqualTo(1 | 1 << 31);
        assertThat(Arrays.copyOfRange(before, changesAt + 4, before.length))
                .isEqualTo(Arrays.copyOfRange(since, changesAt + 4 + 4, since.length));
    }

    private static Operation operation(int i) {
        return switch (i % 3) {
            case 0 -> create("/a/" + i);
            case 1 -> set("/a", "" + i, -1);
            default -> delete("/a/" + (i - 2), -1);
        };
    }

    private static StateHarness restarted(StateHarness from) throws IOException {
        StateHarness restarted =
                new StateHarness(from.load(new StateMeta(from.state.applied(), 0, from.state.digest())));
        from.rows.forEach((table, rows) -> restarted.table(table).putAll(rows));
        restarted.timeMillis = from.timeMillis;
        return restarted;
    }
}
