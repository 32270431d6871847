package io.fluxkeeper.core.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.RequestRefused;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Writes without a cxid during link and leader changes; if resubmitted, they could execute twice. The tests run two
 * peers and check the messages between them.
 */
class UnnumberedWritesTest {
    private static final String UNKNOWN =
            "the leader was lost while this write was in flight; it may have been applied";

    private final ReplicaHarness leader = new ReplicaHarness().leads();
    private final ReplicaHarness follower = new ReplicaHarness().follows();

    /** By then the client has been told that the outcome is unknown, and may have acted on a later read. */
    @Test
    void writeArrivingOnAClosedLinkIsNotProposed() {
        follower.drain(asks("a"));
        leader.consensus(new Input.LinkDown(ReplicaHarness.OTHER, ReplicaHarness.LINK));

        exchange();

        assertThat(leader.proposed()).isZero();
    }

    @Test
    void writeNotProposedByTheOldLeaderIsResubmittedToTheNext() {
        leader.handsOver();
        follower.drain(asks("a"));
        exchange();
        follower.looks();
        assertThat(follower.reply("a")).isNull();

        follower.follows();

        assertThat(forwarded()).hasSize(2);
        follower.deliver(TransactionCodec.decode(forwarded().get(1).payload()));
        assertThat(follower.reply("a")).isInstanceOf(ServerReply.Created.class);
        assertThat(leader.proposed()).isZero();
    }

    @Test
    void writesAfterABouncedOneAreHeldForTheNextLeader() {
        leader.handsOver();
        follower.drain(asks("a"));
        exchange();

        follower.drain(asks("b"));
        assertThat(forwarded()).hasSize(1);
        follower.looks();
        follower.follows();

        assertThat(forwarded()).hasSize(3);
    }

    /** The follower may not know yet: under Multi-Paxos, only the next leader would tell it. */
    @Test
    void formerLeaderBouncesAForwardedWriteSoItStaysPending() {
        leader.looks();
        follower.drain(asks("a"));

        exchange();
        follower.looks();

        assertThat(follower.reply("a")).isNull();
        assertThat(follower.replica.view().pendingWrites()).isEqualTo(1);
    }

    @Test
    void writesQueuedAtALeaderThatNeverBecameReadyAreBounced() {
        leader.looks();
        leader.log(new Transaction(
                0,
                new Transaction.Origin(ReplicaHarness.OTHER, 1, 5),
                new Transaction.OpenSession(1_000, new byte[32])));
        leader.leads();
        follower.drain(asks("a"));
        exchange();
        assertThat(leader.told(RequestRefused.class)).isEmpty();

        leader.looks();

        assertThat(leader.told(RequestRefused.class))
                .extracting(RequestRefused::number)
                .containsExactly(forwarded().get(0).number());
    }

    @Test
    void possiblyProposedWriteFailsWithOutcomeUnknown() {
        follower.drain(asks("a"));
        exchange();
        assertThat(leader.proposed()).isEqualTo(1);
        leader.handsOver();

        follower.looks();

        assertRefused("a", ErrorCode.OUTCOME_UNKNOWN, UNKNOWN);
    }

    @Test
    void resubmittedWriteFailsWithOutcomeUnknownIfTheNextLeaderIsLost() {
        leader.handsOver();
        follower.drain(asks("a"));
        exchange();
        follower.looks();
        follower.follows();

        follower.looks();

        assertRefused("a", ErrorCode.OUTCOME_UNKNOWN, UNKNOWN);
    }

    @Test
    void bouncedWriteFailsAsNotAppliedIfNoLeaderIsElected() {
        leader.handsOver();
        follower.drain(asks("a"));
        exchange();
        follower.looks();

        follower.ticks(ReplicaConfig.Bounds.DEFAULT.readWaitTicks());

        assertRefused(
                "a",
                ErrorCode.NOT_SERVING,
                "this peer is not part of a quorum now; nothing was applied, try another peer");
    }

    @Test
    void neverForwardedWriteFailsWithShuttingDownOnShutdown() {
        follower.looks();
        follower.drain(asks("a"));

        follower.broadcastEmits(new Effect.LeaderTransferDone());
        follower.drain(new ReplicaInput.ShutDown());

        assertRefused("a", ErrorCode.SHUTTING_DOWN, "this peer is shutting down; try another peer");
    }

    /** Delivers the follower's latest messages to the leader, and the leader's responses to the follower. */
    private void exchange() {
        List<ForwardedRequest> sent = forwarded();
        int before = leader.told(RequestRefused.class).size();
        leader.drain(leader.from(sent.get(sent.size() - 1)));
        leader.told(RequestRefused.class).stream()
                .skip(before)
                .forEach(refusal -> follower.drain(follower.from(refusal)));
    }

    private List<ForwardedRequest> forwarded() {
        return follower.told(ForwardedRequest.class);
    }

    private void assertRefused(String name, ErrorCode code, String message) {
        assertThat(follower.reply(name)).isEqualTo(ServerReply.Refused.of(Zxid.ZERO, code, message));
    }

    private static ReplicaInput asks(String name) {
        return ReplicaHarness.asks(
                5, name, new ClientRequest.Create("/" + name, new byte[0], CreateMode.PERSISTENT, null, null));
    }
}
