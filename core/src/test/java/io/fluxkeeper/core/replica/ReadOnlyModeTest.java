package io.fluxkeeper.core.replica;

import static io.fluxkeeper.core.replica.ReplicaHarness.asks;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.state.StateHarness;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadOnlyModeTest {
    private static final int GRACE_TICKS = ReplicaConfig.Bounds.DEFAULT.readWaitTicks();
    private static final long READ_ONLY = 1;
    private static final long ORDINARY = 2;
    private static final ClientRequest BEGIN = new ClientRequest.BeginReadOnly();
    private static final ClientRequest GET = new ClientRequest.GetData(ZnodePath.ROOT, ReadStamp.NONE);
    private static final ClientRequest CREATE = new ClientRequest.Create("/a", null, CreateMode.PERSISTENT, null, null);

    private final ReplicaHarness peer = ReplicaHarness.withReadOnlyMode();

    private ServerReply ask(long connection, ClientRequest request) {
        return peer.drain(asks(connection, "asked", request)).takeReply("asked");
    }

    private void assertRefused(long connection, ClientRequest request, ErrorCode code) {
        assertThat(ask(connection, request))
                .as("%s", request)
                .isInstanceOfSatisfying(
                        ServerReply.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    private void beginDuringAnOutage() {
        peer.looks().ticks(GRACE_TICKS + 1);
        assertThat(ask(READ_ONLY, BEGIN)).isInstanceOf(ServerReply.Synced.class);
    }

    @Test
    void theModeBeginsOnlyAfterTheGracePeriodAndOnlyForThoseWhoAsk() {
        peer.leads();
        assertRefused(READ_ONLY, BEGIN, ErrorCode.NOT_SERVING);
        peer.looks().ticks(GRACE_TICKS);
        assertRefused(READ_ONLY, BEGIN, ErrorCode.NOT_SERVING);

        beginDuringAnOutage();

        assertThat(ask(READ_ONLY, GET)).isInstanceOf(ServerReply.Data.class);
        assertRefused(ORDINARY, GET, ErrorCode.NOT_SERVING);
    }

    @Test
    void anEmptyPeerThatHasNeverServedDoesNotPassOffItsTreeAsTheEnsembles() {
        peer.ticks(2 * GRACE_TICKS);

        assertRefused(READ_ONLY, BEGIN, ErrorCode.NOT_SERVING);
    }

    @Test
    void nothingThatNeedsAQuorumIsAcceptedOrHeldForLater() {
        SessionId session = peer.leads().session(READ_ONLY);
        beginDuringAnOutage();

        List.of(
                        CREATE,
                        ReplicaHarness.open(),
                        new ClientRequest.Heartbeat(session),
                        new ClientRequest.Sync(ReadStamp.NONE),
                        new ClientRequest.GetData(ZnodePath.ROOT, new ReadStamp(null, 0, null, true)))
                .forEach(request -> assertRefused(READ_ONLY, request, ErrorCode.READ_ONLY));

        assertThat(peer.leads().proposed()).isZero();
    }

    /** The connection's user may have been removed while this peer was cut off. */
    @Test
    void aRequestThatIsUnderWayWhenTheQuorumReturnsIsNotServed() {
        peer.leads();
        beginDuringAnOutage();

        peer.leads();

        assertThat(peer.asked(ReplicaEffect.CloseConnection.class))
                .extracting(ReplicaEffect.CloseConnection::connection)
                .containsExactly(READ_ONLY);
        assertRefused(READ_ONLY, GET, ErrorCode.NOT_SERVING);
        assertRefused(READ_ONLY, CREATE, ErrorCode.NOT_SERVING);
    }

    @Test
    void aWatchSeesNothingOfThePeersCatchingUp() {
        peer.leads();
        beginDuringAnOutage();
        ClientRequest.Observe all = new ClientRequest.Observe(ZnodePath.ROOT, null, null, null, true, null, null);
        peer.drain(
                new ReplicaInput.Subscribed(READ_ONLY, 1, all, List.of(Identity.ANYONE)),
                new ReplicaInput.Demanded(1, 100));
        assertThat(peer.asked(ReplicaEffect.Emit.class)).isNotEmpty();
        peer.forgetEffects();

        peer.deliver(StateHarness.transaction(
                1_000,
                new Transaction.Write(null, 0, false, List.of(StateHarness.create("/new")), List.of(Identity.ANYONE))));

        assertThat(peer.state().tree().get("/new")).isNotNull();
        assertThat(peer.asked(ReplicaEffect.Emit.class)).isEmpty();
        assertRefused(READ_ONLY, GET, ErrorCode.NOT_SERVING);
    }

    @Test
    void anOutageDisconnectsOnlyOrdinaryWatchersAndOnlyAfterTheGracePeriod() {
        ClientRequest.Observe all = new ClientRequest.Observe(ZnodePath.ROOT, null, null, null, true, null, null);
        peer.leads().drain(new ReplicaInput.Subscribed(ORDINARY, 1, all, List.of(Identity.ANYONE)));
        peer.looks().ticks(GRACE_TICKS);
        assertThat(peer.asked(ReplicaEffect.CloseConnection.class)).isEmpty();

        peer.ticks(1);
        assertThat(peer.asked(ReplicaEffect.CloseConnection.class))
                .extracting(ReplicaEffect.CloseConnection::connection)
                .containsExactly(ORDINARY);

        peer.forgetEffects();
        assertThat(ask(READ_ONLY, BEGIN)).isInstanceOf(ServerReply.Synced.class);
        peer.drain(new ReplicaInput.Subscribed(READ_ONLY, 2, all, List.of(Identity.ANYONE)))
                .ticks(2 * GRACE_TICKS);

        assertThat(peer.asked(ReplicaEffect.CloseConnection.class)).isEmpty();
    }
}
