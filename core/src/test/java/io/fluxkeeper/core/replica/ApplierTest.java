package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When delivered entries are applied. */
class ApplierTest {
    private static final long HERE = 1;

    private final ReplicaHarness peer = new ReplicaHarness().leads();

    @Test
    void deliveredEntriesAreAppliedInTheNextBatchSoMessagesAreSentFirst() {
        peer.drain(asks("a"));
        peer.broadcastEmits(peer.deliverOldest(), peer.send());
        List<ReplicaEffect> first = new ArrayList<>();
        peer.replica.handle(tick(), 0, first);
        peer.replica.endOfBatch(first);

        assertThat(first).hasSize(1).hasOnlyElementsOfType(ReplicaEffect.SendFrame.class);
        assertThat(peer.replica.hasMoreToDo()).isTrue();

        List<ReplicaEffect> second = new ArrayList<>();
        peer.replica.endOfBatch(second);

        assertThat(second)
                .hasOnlyElementsOfTypes(
                        ReplicaEffect.Reply.class, ReplicaEffect.AppliedUpTo.class, ReplicaEffect.FlushRows.class)
                .hasSize(3);
        assertThat(peer.replica.hasMoreToDo()).isFalse();
    }

    @Test
    void deliveredWriteIsAnsweredIfTheLeaderIsLostInTheSameBatch() {
        peer.drain(asks("a"));
        peer.broadcastEmits(peer.deliverOldest(), peer.lost());
        peer.drain(tick());

        assertThat(peer.reply("a")).isInstanceOf(ServerReply.Created.class);
    }

    @Test
    void deliveredWriteIsAnsweredIfTheLeaderIsLostInTheNextBatch() {
        peer.drain(asks("a"));
        peer.broadcastEmits(peer.deliverOldest());
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.handle(tick(), 0, effects);
        peer.replica.endOfBatch(effects);
        assertThat(effects).isEmpty();
        peer.broadcastEmits(peer.lost());
        peer.replica.handle(tick(), 0, effects);

        assertThat(effects).hasSize(2);
        assertThat(effects.get(0))
                .isInstanceOfSatisfying(
                        ReplicaEffect.Reply.class,
                        reply -> assertThat(reply.reply()).isInstanceOf(ServerReply.Created.class));
        assertThat(effects.get(1)).isInstanceOf(ReplicaEffect.StatusChanged.class);
    }

    @Test
    void flushCarriesTheChainHashOfTheLastAppliedNotDeliveredEntry() {
        peer.drain(asks("a"), asks("b"));
        Effect.Deliver first = peer.deliverOldest();
        peer.broadcastEmits(first);
        peer.replica.handle(tick(), 0, new ArrayList<>());
        peer.replica.endOfBatch(new ArrayList<>());
        peer.broadcastEmits(peer.deliverOldest()); // at the end of the batch that applies the first entry
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.endOfBatch(effects);

        assertThat(effects.get(2)).isInstanceOfSatisfying(ReplicaEffect.FlushRows.class, fold -> {
            assertThat(fold.delta().applied()).isEqualTo(first.entry().zxid());
            assertThat(fold.delta().chain()).isEqualTo(first.entry().chain());
        });
    }

    @Test
    void changesOfSeveralTicksAreFlushedTogether() {
        assertThat(foldsOf(asks("a"))).as("nothing was told for long").isEqualTo(1);
        peer.ticks(1);
        assertThat(foldsOf(asks("b"), asks("c"))).isZero();
        peer.ticks(Checkpointer.FLUSH_MILLIS / ReplicaHarness.TICK_MILLIS);

        List<ReplicaEffect.FlushRows> folds = peer.asked(ReplicaEffect.FlushRows.class);
        assertThat(folds).hasSize(2);
        assertThat(folds.get(1).delta().applied()).isEqualTo(peer.replica.view().applied());
        assertThat(folds.get(1).delta().digest()).isEqualTo(peer.replica.view().digest());
        assertThat(folds.get(1).delta().changes())
                .extracting(StateChange::key)
                .contains("/b", "/c")
                .doesNotContain("/a");
    }

    @Test
    void manyDirtyRowsDelayTheFlushButManyBytesDoNot() {
        assertThat(foldsOf(asks("first"))).isEqualTo(1);
        ReplicaInput[] many = new ReplicaInput[CheckpointBounds.DEFAULT.fewRows() + 1];
        Arrays.setAll(many, i -> asks("many-" + i));
        assertThat(foldsOf(many)).isZero();
        peer.ticks(Checkpointer.WAIT_MILLIS / ReplicaHarness.TICK_MILLIS - 1);
        assertThat(peer.asked(ReplicaEffect.FlushRows.class)).hasSize(1);
        assertThat(foldsOf(tick())).isEqualTo(1);
        assertThat(foldsOf(asks("few"))).isZero();
        String longName = "x".repeat(16_000);
        ReplicaInput[] large = new ReplicaInput[(int) (CheckpointBounds.DEFAULT.bytesMax() / longName.length()) + 1];
        assertThat(large).hasSizeLessThan(CheckpointBounds.DEFAULT.fewRows());
        Arrays.setAll(large, i -> asks(i + longName));
        assertThat(foldsOf(large)).isEqualTo(1);
    }

    @Test
    void dirtyRowsAreFlushedBeforeASnapshotIsPinned() {
        foldsOf(asks("first"));
        ReplicaInput[] many = new ReplicaInput[CheckpointBounds.DEFAULT.fewRows() + 1];
        Arrays.setAll(many, i -> asks("many-" + i));
        assertThat(foldsOf(many)).isZero();
        peer.broadcastEmits(new Effect.PinSnapshot(ReplicaHarness.OTHER, ReplicaHarness.LINK, 1));
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.handle(tick(), 0, effects);

        assertThat(effects).hasExactlyElementsOfTypes(ReplicaEffect.FlushRows.class, ReplicaEffect.StateTransfer.class);
        assertThat(effects.get(0)).isInstanceOfSatisfying(ReplicaEffect.FlushRows.class, fold -> {
            assertThat(fold.delta().applied()).isEqualTo(peer.replica.view().applied());
            assertThat(fold.delta().digest()).isEqualTo(peer.replica.view().digest());
            assertThat(fold.delta().changes())
                    .extracting(StateChange::key)
                    .contains("/many-0", "/many-" + (many.length - 1));
        });
    }

    @Test
    void shutdownFlushesAllDirtyRows() {
        foldsOf(asks("a"));
        assertThat(foldsOf(asks("b"))).isZero();

        assertThat(foldsOf(new ReplicaInput.ShutDown())).isEqualTo(1);
    }

    /** Counts the flushes to the store until all entries are applied. */
    private int foldsOf(ReplicaInput... inputs) {
        int before = peer.asked(ReplicaEffect.FlushRows.class).size();
        peer.drain(inputs).deliverAll();
        return peer.asked(ReplicaEffect.FlushRows.class).size() - before;
    }

    @Test
    void deliveredWritesAreAnsweredBeforeShutdown() {
        peer.drain(asks("a"));
        peer.broadcastEmits(peer.deliverOldest(), new Effect.LeaderTransferDone());
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.handle(new ReplicaInput.ShutDown(), 0, effects);

        assertThat(effects).hasSize(2);
        assertThat(effects.get(0)).isInstanceOf(ReplicaEffect.Reply.class);
        assertThat(effects.get(1)).isInstanceOf(ReplicaEffect.ReadyToStop.class);
    }

    @Test
    void leaderTransferForLowDiskDoesNotStopThePeer() {
        peer.broadcastEmits(new Effect.LeaderTransferDone());
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.handle(tick(), 0, effects);

        assertThat(effects).isEmpty();
    }

    /** An installed snapshot's digest covers exactly its rows, so no earlier rows may be flushed into it. */
    @Test
    void writeDeliveredBeforeSnapshotInstallIsAnsweredButNotFlushed() {
        StateHarness leaders = new StateHarness(new StateMachine(ReplicaHarness.SERVED));
        leaders.open();
        leaders.open();
        peer.drain(asks("a"));
        peer.broadcastEmits(
                peer.deliverOldest(),
                new Effect.InstallSnapshot(9, "state", leaders.zxid, leaders.state.digest(), false));
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.handle(
                new ReplicaInput.StateFetched(
                        new Input.SnapshotFetched(9, "state", leaders.zxid, 0, leaders.state.digest()), leaders.state),
                0,
                effects);
        peer.replica.endOfBatch(effects);

        assertThat(effects).hasSize(3);
        assertThat(effects.get(0)).isInstanceOf(ReplicaEffect.Reply.class);
        assertThat(effects.get(1)).isInstanceOf(ReplicaEffect.StateTransfer.class);
        assertThat(effects.get(2))
                .as("who looks at this peer is told at once how far it is, not by the next transaction")
                .isEqualTo(new ReplicaEffect.AppliedUpTo(leaders.zxid));
        assertThat(peer.replica.hasMoreToDo()).isFalse();
        assertThat(peer.replica.view().applied()).isEqualTo(leaders.zxid);
    }

    /** The operator may need that file to recover what an unsafe recovery has lost. */
    @Test
    void stateFileThatIsKeptBesideASnapshotGetsItsLastChangesFirst() {
        StateHarness leaders = new StateHarness();
        leaders.open();
        leaders.open();
        peer.drain(asks("a"));
        peer.broadcastEmits(
                peer.deliverOldest(),
                new Effect.InstallSnapshot(9, "state", leaders.zxid, leaders.state.digest(), true));
        List<ReplicaEffect> effects = new ArrayList<>();
        peer.replica.handle(
                new ReplicaInput.StateFetched(
                        new Input.SnapshotFetched(9, "state", leaders.zxid, 0, leaders.state.digest()), leaders.state),
                0,
                effects);

        assertThat(effects)
                .<Class<?>>extracting(Object::getClass)
                .containsSubsequence(
                        ReplicaEffect.Reply.class, ReplicaEffect.FlushRows.class, ReplicaEffect.StateTransfer.class);
    }

    /** A write without a session, which could execute twice if it were resubmitted. */
    private static ReplicaInput asks(String name) {
        return asksWith(name, new byte[0]);
    }

    private static ReplicaInput asksWith(String name, byte[] data) {
        return ReplicaHarness.asks(
                HERE, name, new ClientRequest.Create("/" + name, data, CreateMode.PERSISTENT, null, null));
    }

    private static ReplicaInput tick() {
        return new ReplicaInput.Consensus(new Input.Tick());
    }
}
