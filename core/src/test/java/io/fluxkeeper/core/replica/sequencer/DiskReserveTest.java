package io.fluxkeeper.core.replica.sequencer;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.ReplicaHarness;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a leader still proposes when the disks are below {@code journal.freeBytesMin}. */
class DiskReserveTest {

    private static final ZnodePath A = ZnodePath.of("/a");

    private ReplicaHarness peer = new ReplicaHarness().leads();

    private ServerReply call(ClientRequest request) {
        return peer.drain(asks(5, "call", request)).deliverAll().takeReply("call");
    }

    private void createAndFill(CreateMode mode, Long ttl) {
        call(new ClientRequest.Multi(List.of(new Operation.Create("/a", null, mode, null, ttl)), null));
        peer.ticks(1).drain(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));
    }

    @Test
    void clientCanOpenASessionDeleteAndCloseOnLowDisk() {
        createAndFill(CreateMode.PERSISTENT, null);

        SessionId session = peer.session(5);

        assertThat(call(new ClientRequest.Delete(A, -1, new WriteStamp(session, 1, 0))))
                .isInstanceOf(ServerReply.Deleted.class);
        assertThat(call(new ClientRequest.CloseSession(new WriteStamp(session, 2, 1))))
                .isInstanceOf(ServerReply.SessionClosed.class);
    }

    @Test
    void aDeleteDoesNotSmuggleInAnotherWrite() {
        createAndFill(CreateMode.PERSISTENT, null);
        List<Operation> both =
                List.of(new Operation.Delete(A, -1), new Operation.Create("/b", null, CreateMode.PERSISTENT, null));

        assertThat(call(new ClientRequest.Multi(both, null))).extracting("code").isEqualTo(ErrorCode.DISK_FULL);
    }

    @Test
    void deletesAreRateLimitedAndStopAtHalfTheMinimumFreeSpace() {
        createAndFill(CreateMode.PERSISTENT, null);
        int pathLength = 200;
        ClientRequest futile = new ClientRequest.Delete(ZnodePath.of("/" + "x".repeat(pathLength)), -1, null);
        for (int i = 0; i < 1_000; i++) {
            peer.drain(asks(5, "futile", futile));
        }

        assertThat(peer.proposed()).isBetween(1, DiskReserve.BYTES_PER_TICK / pathLength);
        assertThat(peer.session(6)).as("sessions have another budget").isNotNull();
        peer.ticks(1);
        assertThat(call(futile)).extracting("code").isEqualTo(ErrorCode.NO_NODE);

        peer.drain(new ReplicaInput.DiskSpace(DiskSpaceLevel.NONE));
        assertThat(call(new ClientRequest.Delete(A, -1, null)))
                .asString()
                .contains("DISK_FULL", "below half of journal.freeBytesMin");
    }

    @Test
    void znodesExpire() {
        createAndFill(CreateMode.PERSISTENT, 1L);
        peer.nowMillis += 1_000;

        peer.ticks(20).deliverAll();

        assertThat(peer.state().tree().get("/a")).isNull();
    }

    @Test
    void containersAreDeleted() {
        call(new ClientRequest.Multi(
                List.of(
                        new Operation.Create("/c", null, CreateMode.CONTAINER, null),
                        new Operation.Create("/c/d", null, CreateMode.PERSISTENT, null)),
                null));
        peer.drain(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));
        call(new ClientRequest.Delete(ZnodePath.of("/c/d"), -1, null));

        peer.ticks(60_000 / ReplicaHarness.TICK_MILLIS + 1).deliverAll();

        assertThat(peer.state().tree().get("/c")).isNull();
    }

    @Test
    void changeLogIsTruncatedOnlyAfterADelete() {
        createAndFill(CreateMode.PERSISTENT, null);
        assertThat(peer.ticks(10).proposals()).isEmpty();
        call(new ClientRequest.Delete(A, -1, null));
        assertThat(peer.ticks(1_000).proposals())
                .extracting(Transaction::body)
                .hasSize(3)
                .containsOnly(new Transaction.TruncateChangeLog());
    }
}
