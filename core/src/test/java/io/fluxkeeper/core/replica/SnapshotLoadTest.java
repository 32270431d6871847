package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower receives a snapshot whose tree does not fit beside its own. */
class SnapshotLoadTest {
    private static final long INSTALL_BATCH = 100;

    private final ReplicaHarness peer = new ReplicaHarness().follows();
    private final StateHarness leader = new StateHarness(new StateMachine(ReplicaHarness.SERVED));
    private Input.SnapshotFetched snapshot;

    @BeforeEach
    void writeOnBoth() {
        for (int i = 0; i < 50; i++) {
            Transaction.Write write =
                    new Transaction.Write(null, 0, false, List.of(StateHarness.create("/n" + i)), List.of());
            leader.apply(write);
            if (i < 2) {
                peer.deliver(StateHarness.transaction(leader.timeMillis, write));
            }
        }
        snapshot = new Input.SnapshotFetched(9, "state", leader.zxid, 0, leader.state.digest());
    }

    private StateMachine verify() throws IOException {
        StateMachine.Loader loader = StateMachine.loader(
                EnsembleSettings.DEFAULT, LocalState.of(peer.state()).withFreeBytes(1_000));
        leader.rows.forEach((table, rows) -> rows.forEach((key, row) -> loader.accept(table, key, row)));
        return loader.finish(new StateMeta(leader.zxid, 0, leader.state.digest()));
    }

    private void fetchAndJournal() throws IOException {
        peer.broadcastEmits(new Effect.Persist(
                new DurableRecord.SnapshotInstalled("state", snapshot.zxid(), 0, snapshot.digest())));
        peer.drain(new ReplicaInput.StateFetched(snapshot, verify()));
    }

    @Test
    void everyRowIsVerifiedButOnlyRecentZnodesAreKept() throws IOException {
        assertThat(verify().znodeCount()).isEqualTo(peer.replica.znodes());

        byte[] row = leader.table(StateTable.ZNODES).get(StateTable.ZNODES.storedKey("/n49"));
        row[row.length - 1]++;
        assertThatThrownBy(this::verify).hasMessageContaining("digest mismatch");
    }

    @Test
    void theOldTreeIsDroppedOnlyWhenTheJournalDurablyNamesTheSnapshot() throws IOException {
        fetchAndJournal();
        peer.consensus(new Input.Persisted(0));
        assertThat(peer.state().tree().get("/n0")).isNotNull();
        assertThat(peer.asked(ReplicaEffect.StateTransfer.class)).isEmpty();

        peer.consensus(new Input.Persisted(INSTALL_BATCH)).consensus(new Input.Persisted(INSTALL_BATCH + 1));
        assertThat(peer.state().tree().get("/n0")).isNull();
        assertThat(peer.asked(ReplicaEffect.LoadState.class)).hasSize(1);

        peer.broadcastEmits(Effect.InstallSnapshot.of(snapshot));
        peer.drain(new ReplicaInput.StateLoaded(leader.reloaded()));
        assertThat(peer.replica.znodes()).isEqualTo(leader.state.znodeCount());
        assertThat(peer.asked(ReplicaEffect.StateTransfer.class))
                .extracting(ReplicaEffect.StateTransfer::step)
                .containsExactly(Effect.InstallSnapshot.of(snapshot));
    }

    @Test
    void noRequestIsDecidedFromTheDroppedTree() throws IOException {
        fetchAndJournal();
        peer.consensus(new Input.Persisted(INSTALL_BATCH));

        for (ClientRequest request : List.of(
                new ClientRequest.Exists(ZnodePath.of("/n0"), ReadStamp.NONE),
                new ClientRequest.Create("/n0/a", null, CreateMode.PERSISTENT, null, null),
                new ClientRequest.ChangeSettings(Map.of("ephemeralsMax", 5L)))) {
            assertThat(peer.drain(ReplicaHarness.asks(1, "request", request)).takeReply("request"))
                    .as("%s", request)
                    .isInstanceOfSatisfying(
                            ServerReply.Refused.class,
                            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.NOT_SERVING));
        }
    }

    /** The peer's own watch on the user accounts has no connection that could be closed. */
    @Test
    void everyDroppedWatchIsEnded() throws IOException {
        ClientRequest.Observe observe = new ClientRequest.Observe(ZnodePath.ROOT, 1, null, null, true, null, null);
        peer.drain(new ReplicaInput.Subscribed(7, 7, observe, List.of(Identity.SUPER)));

        fetchAndJournal();
        peer.consensus(new Input.Persisted(INSTALL_BATCH));

        assertThat(peer.asked(ReplicaEffect.EndSubscription.class))
                .extracting(ReplicaEffect.EndSubscription::subscription)
                .containsExactly(7L);
    }
}
