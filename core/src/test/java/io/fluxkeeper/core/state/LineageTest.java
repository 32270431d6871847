package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateMeta;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whether a snapshot from another peer contains every change of the local state. */
class LineageTest {
    private static final int CHANGES_KEPT = 64;

    private final StateHarness own = new StateHarness(new StateMachine(settings()));
    private final StateHarness leaders = new StateHarness(new StateMachine(settings()));

    private static EnsembleSettings settings() {
        Map<String, Long> settings = new TreeMap<>(EnsembleSettings.DEFAULT.byName());
        settings.put("changeLogCountMax", (long) CHANGES_KEPT);
        return EnsembleSettings.ofNames(settings);
    }

    private static void create(StateHarness at, String prefix, int count) {
        for (int i = 0; i < count; i++) {
            at.write(StateHarness.create("/" + prefix + i));
        }
    }

    /** The result must not depend on when the snapshot's tree outgrows the heap. */
    private Lineage lineage() throws IOException {
        Lineage ofWholeTree = lineage(Long.MAX_VALUE);
        for (long freeBytes = 0; freeBytes < 3_000; freeBytes += 100) {
            assertThat(lineage(freeBytes)).as("with %d bytes free", freeBytes).isEqualTo(ofWholeTree);
        }
        return ofWholeTree;
    }

    private Lineage lineage(long freeBytes) throws IOException {
        StateMachine.Loader loader =
                StateMachine.loader(settings(), LocalState.of(own.state).withFreeBytes(freeBytes));
        leaders.rows.forEach((table, rows) -> rows.forEach((key, value) -> loader.accept(table, key, value)));
        StateMachine fetched = loader.finish(new StateMeta(leaders.state.applied(), 0, leaders.state.digest()));
        return fetched.lineageSince(own.state);
    }

    @Test
    void snapshotThatExtendsTheLocalHistoryIsADescendant() throws IOException {
        create(own, "a", 20);
        create(leaders, "a", 20);
        create(leaders, "b", 20);
        assertThat(lineage()).isEqualTo(Lineage.GOES_ON);
    }

    @Test
    void changeLogProvesNothingAboutTransactionsAfterTheLastChange() throws IOException {
        create(own, "a", 20);
        own.open();
        create(leaders, "a", 20);
        create(leaders, "b", 20);
        assertThat(lineage()).isEqualTo(Lineage.HAS_LAST_CHANGE);
    }

    @Test
    void everySnapshotDescendsFromAnEmptyState() throws IOException {
        create(leaders, "a", 2 * CHANGES_KEPT);
        assertThat(lineage()).isEqualTo(Lineage.GOES_ON);
    }

    @Test
    void snapshotBehindTheLocalStateLacksChanges() throws IOException {
        create(own, "a", 20);
        create(leaders, "a", 19);
        assertThat(lineage()).isEqualTo(Lineage.LACKS_CHANGES);
    }

    @Test
    void emptySnapshotLacksChanges() throws IOException {
        create(own, "a", 1);
        assertThat(lineage()).isEqualTo(Lineage.LACKS_CHANGES);
    }

    @Test
    void differentHistoryAtTheSameZxidsIsDetected() throws IOException {
        create(own, "a", 20);
        create(leaders, "a", 18);
        leaders.write(StateHarness.delete("/a0", -1));
        create(leaders, "b", 20);
        assertThat(own.state.changes().last())
                .isLessThan(leaders.state.changes().last());
        assertThat(lineage()).isEqualTo(Lineage.LACKS_CHANGES);
    }

    /** Deletions leave no timestamp, and the earlier changes are in blocks that are never read. */
    @Test
    void differentHistoryIsDetectedEvenAfterIdenticalDeletes() throws IOException {
        StateHarness[] both = {own, leaders};
        for (int i = 0; i < both.length; i++) {
            both[i].apply(new Transaction.ChangeSettings(
                    new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))));
            create(both[i], "a", 20);
            both[i].timeMillis += i;
            both[i].write(StateHarness.set("/a19", "of peer " + i, -1));
            for (int gone = 0; gone < 10; gone++) {
                both[i].write(StateHarness.delete("/a" + gone, -1));
            }
        }
        assertThat(lineage()).isEqualTo(Lineage.LACKS_CHANGES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beyondTheChangeLogTreeComparisonConfirmsADescendant(boolean changedSince) throws IOException {
        for (StateHarness each : List.of(own, leaders)) {
            create(each, "a", 20);
            create(each, "a19/b", 2);
            each.write(StateHarness.set("/a18", "x", -1));
            each.write(StateHarness.delete("/a17", -1));
        }
        if (changedSince) {
            leaders.write(StateHarness.set("/a18", "y", -1));
            List.of("/a19/b0", "/a19/b1", "/a19").forEach(path -> leaders.write(StateHarness.delete(path, -1)));
            List.of("/a17", "/a19").forEach(path -> leaders.write(StateHarness.create(path)));
        }
        create(leaders, "c", 2 * CHANGES_KEPT);

        assertThat(lineage()).isEqualTo(Lineage.CONSISTENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "set", "delete"})
    void beyondTheChangeLogALostChangeMakesTheLineageUnknown(String lost) throws IOException {
        create(own, "a", 20);
        create(leaders, "a", 20);
        own.write(
                switch (lost) {
                    case "create" -> StateHarness.create("/a0/only-here");
                    case "set" -> StateHarness.set("/a0", "only here", -1);
                    default -> StateHarness.delete("/a0", -1);
                });
        create(leaders, "a1/c", 2 * CHANGES_KEPT);

        assertThat(lineage()).isEqualTo(Lineage.UNKNOWN);
    }

    @Test
    void localChangesSinceTheSnapshotRequestMakeTheLineageUnknown() throws IOException {
        create(leaders, "a", 20);
        StateMachine fetched = leaders.reloaded();
        create(own, "a", 20);
        assertThat(fetched.lineageSince(own.state)).isEqualTo(Lineage.UNKNOWN);
        assertThat(own.state.changes().last()).isGreaterThan(Zxid.ZERO);
    }
}
