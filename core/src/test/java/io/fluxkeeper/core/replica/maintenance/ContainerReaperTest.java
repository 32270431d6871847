package io.fluxkeeper.core.replica.maintenance;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static io.fluxkeeper.core.replica.ReplicaHarness.create;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The leader deletes a container some time after its last child is removed. */
class ContainerReaperTest {
    private static final int CHECK_MILLIS = 60_000;
    private static final int CHECK_TICKS = CHECK_MILLIS / ReplicaHarness.TICK_MILLIS;
    private static final int LONG_MILLIS = 3_600_000;

    private final ReplicaHarness peer = new ReplicaHarness();
    private SessionId session = SessionId.NONE;
    private long cxid;

    private void leadsWithContainers() {
        peer.leads();
        // The session must outlive all ticks of the test.
        peer.deliver(change("sessionTimeoutMillisMin", LONG_MILLIS, "sessionTimeoutMillisMax", LONG_MILLIS));
        session = peer.session(1);
    }

    private static Transaction change(Object... namesAndValues) {
        Map<String, Long> changes = new TreeMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            changes.put((String) namesAndValues[i], ((Number) namesAndValues[i + 1]).longValue());
        }
        return StateHarness.transaction(1_000, new Transaction.ChangeSettings(new TreeMap<>(changes)));
    }

    private void write(ClientRequest request) {
        peer.drain(asks(1, "write " + cxid, request)).deliverAll();
    }

    private void createContainer(String path) {
        write(new ClientRequest.Create(path, null, CreateMode.CONTAINER, null, stamp()));
    }

    private void createAndLeave(String path) {
        createContainer(path);
        write(create(path + "/x", session, ++cxid));
        write(new ClientRequest.Delete(ZnodePath.of(path + "/x"), Operation.ANY_VERSION, stamp()));
    }

    private WriteStamp stamp() {
        return new WriteStamp(session, ++cxid, cxid - 1);
    }

    private List<String> deletions() {
        return peer.proposals().stream()
                .map(Transaction::body)
                .filter(Transaction.DeleteContainer.class::isInstance)
                .map(body -> ((Transaction.DeleteContainer) body).path().value())
                .toList();
    }

    private boolean isThere(String path) {
        return peer.state().tree().get(path) != null;
    }

    @Test
    void containerIsDeletedAtTheFirstCheckAfterItsLastChildIsDeleted() {
        leadsWithContainers();
        createContainer("/never");
        createContainer("/used");
        write(create("/used/x", session, ++cxid));
        createAndLeave("/left");

        peer.ticks(CHECK_TICKS - 1);
        assertThat(deletions()).isEmpty();

        peer.ticks(1);
        assertThat(deletions()).containsExactly("/left");
        peer.deliverAll();
        assertThat(isThere("/left")).isFalse();
        assertThat(isThere("/used")).isTrue();

        peer.ticks(2 * CHECK_TICKS);
        assertThat(deletions()).isEmpty();
        assertThat(isThere("/never")).isTrue();
    }

    @Test
    void aContainerStaysIfAChildComesBeforeItsDeletion() {
        leadsWithContainers();
        createAndLeave("/c");
        peer.drain(asks(1, "child", create("/c/y", session, ++cxid)));

        peer.ticks(CHECK_TICKS);
        assertThat(deletions()).containsExactly("/c");
        peer.deliverAll();

        assertThat(isThere("/c")).isTrue();
    }

    @Test
    void newLeaderDeletesContainersThatTheOldLeaderLeft() {
        leadsWithContainers();
        createAndLeave("/c");
        peer.looks().follows().ticks(2 * CHECK_TICKS);
        assertThat(deletions()).isEmpty();

        peer.looks().leads().ticks(CHECK_TICKS);

        assertThat(deletions()).containsExactly("/c");
    }

    @Test
    void deletionsAreLimitedPerTickAndProposedOnce() {
        leadsWithContainers();
        int many = 2 * DeletionPace.PER_TICK_MIN + 3;
        for (int i = 0; i < many; i++) {
            createAndLeave("/c" + i);
        }

        peer.ticks(CHECK_TICKS);
        assertThat(deletions()).hasSize(DeletionPace.PER_TICK_MIN);

        peer.ticks(5);
        assertThat(deletions()).hasSize(many).doesNotHaveDuplicates();
    }

    @Test
    void deletionBlockedByBackPressureIsProposedOnALaterTick() {
        leadsWithContainers();
        createAndLeave("/a");
        createAndLeave("/b");
        peer.hasRoomFor(1);

        peer.ticks(CHECK_TICKS + 3);
        assertThat(deletions()).containsExactly("/a");

        peer.deliverAll().ticks(1);
        assertThat(deletions()).containsExactly("/b");
    }

    @Test
    void deletionsSpeedUpWhileTheEnsembleKeepsUp() {
        leadsWithContainers();
        long before = peer.state().znodeCount();
        for (int i = 0; i < 1_000; i++) {
            createAndLeave("/c" + i);
        }

        peer.ticks(CHECK_TICKS - 1);
        for (int tick = 0; tick < 6; tick++) {
            peer.ticks(1).deliverAll();
        }

        assertThat(peer.state().znodeCount()).isEqualTo(before);
    }
}
