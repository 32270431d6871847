package io.fluxkeeper.core.state;

import static io.fluxkeeper.core.state.StateHarness.create;
import static io.fluxkeeper.core.state.StateHarness.delete;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Containers in the replicated state, and the cases in which a proposed deletion has no effect. */
class ContainersTest {
    private static final int FORMAT_OF_CONTAINERS = 2;

    private final StateHarness harness = new StateHarness();

    @BeforeEach
    void knowsContainers() {
        raise(harness);
    }

    private static void raise(StateHarness harness) {
        harness.apply(new Transaction.ChangeSettings(
                new TreeMap<>(Map.of(SemanticsVersion.SETTING, (long) Rule.CONTAINERS.since()))));
    }

    private List<String> left() {
        return harness.state.tree().emptiedContainers("", 10);
    }

    /** The deletion that a leader would propose now. */
    private Transaction.DeleteContainer deletion(String path) {
        return new Transaction.DeleteContainer(
                ZnodePath.of(path),
                Objects.requireNonNull(harness.state.tree().get(path)).pzxid());
    }

    private void createAndLeave(String path) {
        harness.write(create(path, CreateMode.CONTAINER));
        harness.write(create(path + "/x"));
        harness.write(delete(path + "/x", -1));
    }

    private byte formatOf(String path) {
        return harness.table(StateTable.ZNODES).get(StateTable.ZNODES.storedKey(path))[0];
    }

    @Test
    void containerIsEmptiedOnceItsLastChildIsDeleted() {
        harness.write(create("/c", CreateMode.CONTAINER));
        harness.write(create("/p"));
        assertThat(left()).isEmpty();

        harness.write(create("/c/x"));
        harness.write(create("/p/x"));
        assertThat(left()).isEmpty();

        harness.write(delete("/c/x", -1));
        harness.write(delete("/p/x", -1));
        assertThat(left()).containsExactly("/c");

        harness.write(create("/c/y"));
        assertThat(left()).isEmpty();
    }

    @Test
    void containerDeletionBehavesLikeANormalDelete() {
        createAndLeave("/c");

        Applied deleted = harness.apply(deletion("/c"));

        assertThat(deleted.reply()).isEqualTo(new ServerReply.Deleted(harness.zxid));
        assertThat(deleted.changes())
                .extracting(Change::type, Change::path)
                .containsExactly(org.assertj.core.groups.Tuple.tuple(ChangeType.DELETED, ZnodePath.of("/c")));
        assertThat(harness.stat("/c")).isNull();
        assertThat(left()).isEmpty();
    }

    @Test
    void staleDeletionIsIgnoredIfAChildWasCreatedMeanwhile() {
        createAndLeave("/c");
        Transaction.DeleteContainer before = deletion("/c");
        harness.write(create("/c/y"));

        assertThat(harness.apply(before).changes()).isEmpty();
        harness.write(delete("/c/y", -1));
        assertThat(harness.apply(before).changes()).isEmpty();

        assertThat(harness.stat("/c")).isNotNull();
        assertThat(harness.apply(deletion("/c")).changes()).hasSize(1);
    }

    /** Otherwise a client that replaces a container with a persistent znode could lose that znode. */
    @Test
    void staleDeletionDoesNotRemoveARecreatedZnode() {
        createAndLeave("/c");
        Transaction.DeleteContainer before = deletion("/c");
        harness.multi(delete("/c", -1), create("/c"));

        assertThat(harness.apply(before).reply()).isInstanceOf(ServerReply.Refused.class);

        assertThat(harness.stat("/c")).isNotNull();
    }

    @Test
    void containerModeSurvivesARestart() throws IOException {
        createAndLeave("/c");
        harness.write(create("/d", CreateMode.CONTAINER));
        harness.write(create("/d/x"));
        harness.write(create("/p"));
        assertThat(formatOf("/d")).isEqualTo((byte) FORMAT_OF_CONTAINERS);
        assertThat(formatOf("/p")).isEqualTo((byte) 1);

        StateHarness again = new StateHarness(harness.reloaded());

        assertThat(again.state.digest()).isEqualTo(harness.state.digest());
        again.write(delete("/d/x", -1));
        assertThat(again.state.tree().emptiedContainers("", 10)).containsExactly("/c", "/d");
        assertThat(again.state.tree().emptiedContainers("/c", 10)).containsExactly("/d");
        assertThat(again.state.tree().emptiedContainers("", 1)).containsExactly("/c");
    }

    @Test
    void containerIsStoredAsPersistentBeforeTheContainerVersion() {
        StateHarness older = new StateHarness();
        StateHarness persistent = new StateHarness();
        older.write(create("/c", CreateMode.CONTAINER));
        persistent.write(create("/c"));

        assertThat(older.state.digest()).isEqualTo(persistent.state.digest());
        raise(older);
        older.write(create("/c/x"));
        older.write(delete("/c/x", -1));
        assertThat(older.state.tree().emptiedContainers("", 10)).isEmpty();
    }
}
