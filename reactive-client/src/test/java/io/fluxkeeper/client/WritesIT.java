package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.dataSet;
import static io.fluxkeeper.client.ClientFixture.gap;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.send;
import static io.fluxkeeper.client.ClientFixture.stat;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.CloseSession;
import io.fluxkeeper.core.protocol.ClientRequest.Create;
import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.GetData;
import io.fluxkeeper.core.protocol.ClientRequest.Multi;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ClientRequest.SetAcl;
import io.fluxkeeper.core.protocol.ClientRequest.SetData;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Tests exactly-once writes on the client side: numbering, resending, rejection and timeout. */
class WritesIT {
    private final ClientFixture scene = new ClientFixture(1);
    private final TestServer server = scene.server;

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void cxidIsAssignedOnSendNotOnCreation() {
        FluxkeeperClient client = scene.connect();
        Mono<ServerReply.DataSet> madeFirst = client.raw().set("/first", null);
        CompletableFuture<?> second = call(client.raw().set("/second", null));
        TestServer.Received<SetData> sentFirst = server.expect(SetData.class);
        CompletableFuture<?> first = call(madeFirst);
        TestServer.Received<SetData> sentSecond = server.expect(SetData.class);

        assertThat(sentFirst.request.path()).isEqualTo(ZnodePath.of("/second"));
        assertThat(sentFirst.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 1, 0));
        assertThat(sentSecond.request.path()).isEqualTo(ZnodePath.of("/first"));
        assertThat(sentSecond.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 2, 0));
        sentFirst.reply(dataSet(2));
        sentSecond.reply(dataSet(3));
        get(first);
        get(second);
    }

    /** Otherwise the peer would wait for the missing cxid forever, and reject every later write. */
    @Test
    void cxidOfAWriteUnknownToThePeerIsFilledByANoOp() {
        FluxkeeperClient client = scene.connect();
        CompletableFuture<?> unknown = call(client.raw().setAcl("/a", null, -1));
        TestServer.Received<SetAcl> sent = server.expect(SetAcl.class);
        CompletableFuture<?> next = call(client.raw().set("/a", null));
        TestServer.Received<SetData> tooEarly = server.expect(SetData.class);

        sent.refuse(refused(ErrorCode.UNKNOWN_ROUTE, 0));
        TestServer.Received<Multi> nothing = server.expect(Multi.class);
        assertThat(nothing.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 1, 0));
        assertThat(nothing.request.operations()).containsExactly(new Operation.Check(ZnodePath.ROOT, -1));
        assertThat(unknown).isNotDone();
        tooEarly.refuse(gap(1));
        server.expect(Multi.class);
        TestServer.Received<SetData> inTime = server.expect(SetData.class);
        nothing.reply(new ServerReply.MultiDone(zxid(2), List.of()));
        inTime.reply(dataSet(3));

        get(next);
        assertThatThrownBy(() -> get(unknown))
                .isInstanceOf(BadRequestException.class)
                .hasMessageStartingWith("UNKNOWN_ROUTE");
    }

    @Test
    void acknowledgesUpToTheFirstReplyThatIsMissing() {
        FluxkeeperClient client = scene.connect();
        List<TestServer.Received<SetData>> sent = new ArrayList<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            answers.add(call(client.raw().set("/a", null)));
            sent.add(server.expect(SetData.class));
        }
        sent.get(1).reply(dataSet(3));
        get(answers.get(1));
        send(client.raw().set("/a", null));
        assertThat(server.expect(SetData.class).request.stamp().acked()).isEqualTo(0);

        sent.get(0).reply(dataSet(2));
        get(answers.get(0));
        send(client.raw().set("/a", null));
        assertThat(server.expect(SetData.class).request.stamp().acked()).isEqualTo(2);
    }

    @Test
    void unansweredWritesAreResentInOrderWithTheSameCxidsAfterReconnect() {
        FluxkeeperClient client = scene.connect();
        CompletableFuture<ServerReply.DataSet> first = call(client.raw().set("/1", null));
        TestServer.Received<SetData> sent = server.expect(SetData.class);
        CompletableFuture<ServerReply.DataSet> second = call(client.raw().set("/2", null));
        TestServer.Received<SetData> answered = server.expect(SetData.class);
        CompletableFuture<ServerReply.DataSet> third = call(client.raw().set("/3", null));
        server.expect(SetData.class);
        answered.reply(dataSet(3));
        get(second);
        assertThat(sent.connection).isEqualTo(1);

        scene.dropAndReconnect();
        TestServer.Received<OpenSession> again = server.expect(OpenSession.class);
        assertThat(again.request.session()).isEqualTo(ClientFixture.SESSION);
        assertThat(again.request.password()).isEqualTo(ClientFixture.PASSWORD);
        assertThat(again.request.atLeast()).isEqualTo(zxid(3));
        again.reply(opened(zxid(9), 2, 10));

        TestServer.Received<SetData> firstAgain = server.expect(SetData.class);
        TestServer.Received<SetData> thirdAgain = server.expect(SetData.class);
        assertThat(firstAgain.connection).isEqualTo(2);
        assertThat(firstAgain.request.path()).isEqualTo(ZnodePath.of("/1"));
        assertThat(firstAgain.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 1, 0));
        assertThat(thirdAgain.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 3, 0));
        firstAgain.reply(dataSet(2));
        thirdAgain.reply(dataSet(10));
        assertThat(get(first).zxid()).isEqualTo(zxid(2));
        assertThat(get(third).zxid()).isEqualTo(zxid(10));
    }

    /** The restored session has lost acknowledged writes, although the ensemble's zxids are now higher. */
    @Test
    void nextCxidContinuesFromTheRestoredSession() {
        FluxkeeperClient client = scene.connect();
        for (int i = 1; i <= 3; i++) {
            CompletableFuture<ServerReply.DataSet> answered = call(client.raw().set("/1", null));
            server.expect(SetData.class).reply(dataSet(i + 1));
            get(answered);
        }
        scene.dropAndReconnect();
        server.expect(OpenSession.class).reply(opened(zxid(50), 1, 10));

        send(client.raw().set("/2", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 2, 1));
    }

    @Test
    void writeWhileDisconnectedGetsTheNextCxidAfterResentWrites() {
        FluxkeeperClient client = scene.connect();
        send(client.raw().set("/1", null));
        server.expect(SetData.class);
        server.drop();
        await().until(() -> client.sessionStates().blockFirst() instanceof SessionState.Suspended);
        send(client.raw().set("/2", null));
        scene.timer.fire(ClientFixture.RETRY_MIN);
        server.expect(OpenSession.class).reply(opened(zxid(9), 0, 10));
        assertThat(server.expect(SetData.class).request.stamp().cxid()).isEqualTo(1);
        assertThat(server.expect(SetData.class).request.stamp().cxid()).isEqualTo(2);
    }

    @Test
    void cxidGapTriggersOneImmediateResendFromTheExpectedCxid() {
        FluxkeeperClient client = scene.connect();
        List<TestServer.Received<SetData>> sent = new ArrayList<>();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            answers.add(call(client.raw().set("/a", null)));
            sent.add(server.expect(SetData.class));
        }
        sent.get(1).refuse(gap(1));
        sent.get(2).refuse(gap(1));
        for (int cxid = 1; cxid <= 3; cxid++) {
            TestServer.Received<SetData> again = server.expect(SetData.class);
            assertThat(again.request.stamp().cxid()).isEqualTo(cxid);
            again.reply(dataSet(cxid + 1));
        }
        answers.forEach(ClientFixture::get);
        server.expectNothing();
    }

    @Test
    void persistentCxidGapIsRetriedOnlyAfterBackoff() {
        FluxkeeperClient client = scene.connect();
        send(client.raw().set("/1", null));
        server.expect(SetData.class);
        send(client.raw().set("/2", null));
        server.expect(SetData.class).refuse(gap(1));
        server.expect(SetData.class);
        server.expect(SetData.class).refuse(gap(1));
        scene.timer.fire(ClientFixture.RETRY_MIN);
        assertThat(server.expect(SetData.class).request.stamp().cxid()).isEqualTo(1);
        assertThat(server.expect(SetData.class).request.stamp().cxid()).isEqualTo(2);
    }

    @Test
    void tooBusyWriteKeepsItsCxidAndIsNotOvertaken() {
        FluxkeeperClient client = scene.connect();
        CompletableFuture<?> first = call(client.raw().set("/1", null));
        server.expect(SetData.class).refuse(refused(ErrorCode.TOO_BUSY, 0));
        await().until(() -> scene.timer.delays().contains(ClientFixture.RETRY_MIN));
        CompletableFuture<?> second = call(client.raw().set("/2", null));
        scene.timer.fire(ClientFixture.RETRY_MIN);
        TestServer.Received<SetData> again = server.expect(SetData.class);
        assertThat(again.request.path()).isEqualTo(ZnodePath.of("/1"));
        assertThat(again.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 1, 0));
        TestServer.Received<SetData> next = server.expect(SetData.class);
        assertThat(next.request.stamp().cxid()).isEqualTo(2);
        again.reply(dataSet(2));
        next.reply(dataSet(3));
        get(first);
        get(second);
    }

    @Test
    void sendsNoMoreThanTheWindowAllowsAndLeavesRoomForTheClose() {
        FluxkeeperClient client = scene.connect(scene.builder(), 3);
        for (int i = 0; i < 3; i++) {
            send(client.raw().set("/a", null));
        }
        TestServer.Received<SetData> first = server.expect(SetData.class);
        server.expect(SetData.class);
        CompletableFuture<?> read = call(client.raw().get("/a"));
        server.expect(GetData.class).reply(ClientFixture.data(5)); // arrives after any write sent so far
        get(read);
        server.expectNothing();
        first.reply(dataSet(2));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 3, 1));
        client.close().subscribe();
        assertThat(server.expect(CloseSession.class).request.stamp())
                .isEqualTo(new WriteStamp(ClientFixture.SESSION, 4, 1));
    }

    @Test
    void writesBeyondThePendingLimitFailAsTooBusyAndAreNotSent() {
        FluxkeeperClient client = scene.connect(scene.builder().pendingWritesMax(1), 2);
        send(client.raw().set("/sent", null));
        server.expect(SetData.class);
        send(client.raw().set("/waits", null));
        assertThatThrownBy(() -> get(call(client.raw().set("/refused", null))))
                .isInstanceOf(TooBusyException.class)
                .hasMessage("1 calls are pending, which is this client's limit; slow down and retry");
    }

    @Test
    void writeCancelledBeforeCxidAssignmentIsNotSent() {
        FluxkeeperClient client = scene.connect(scene.builder(), 2);
        send(client.raw().set("/sent", null));
        TestServer.Received<SetData> sent = server.expect(SetData.class);
        Disposable cancelled = client.raw().set("/cancelled", null).subscribe();
        CompletableFuture<?> kept = call(client.raw().set("/kept", null));
        cancelled.dispose();
        sent.reply(dataSet(2));
        TestServer.Received<SetData> next = server.expect(SetData.class);
        assertThat(next.request.path()).isEqualTo(ZnodePath.of("/kept"));
        assertThat(next.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 2, 1));
        next.reply(dataSet(3));
        get(kept);
    }

    /** The client's thread may reach the write before it runs the cancellation task that {@code dispose} queued. */
    @Test
    void cancelledWriteGetsNoCxidEvenBeforeTheCancellationTaskRuns() {
        FluxkeeperClient client = scene.connect();
        send(client.raw().set("/sent", null));
        server.expect(SetData.class).refuse(refused(ErrorCode.TOO_BUSY, 0));
        await().until(() -> scene.timer.delays().contains(ClientFixture.RETRY_MIN));
        Disposable cancelled = client.raw().set("/cancelled", null).subscribe();
        CompletableFuture<?> kept = call(client.raw().set("/kept", null));
        CompletableFuture<?> onTheClientsThread = call(client.raw().get("/a")).thenAccept(read -> {
            cancelled.dispose();
            scene.timer.advance(ClientFixture.RETRY_MIN);
        });
        server.expect(GetData.class).reply(ClientFixture.data(1));
        get(onTheClientsThread);
        assertThat(server.expect(SetData.class).request.path()).isEqualTo(ZnodePath.of("/sent"));
        TestServer.Received<SetData> next = server.expect(SetData.class);
        assertThat(next.request.path()).isEqualTo(ZnodePath.of("/kept"));
        assertThat(next.request.stamp().cxid()).isEqualTo(2);
        next.reply(dataSet(2));
        get(kept);
    }

    @Test
    void cancellingAfterCxidAssignmentDropsOnlyTheResponse() {
        FluxkeeperClient client = scene.connect();
        Disposable cancelled = client.raw().set("/cancelled", null).subscribe();
        server.expect(SetData.class);
        cancelled.dispose();
        scene.dropAndReconnect();
        server.expect(OpenSession.class).reply(opened(zxid(9), 0, 10));
        TestServer.Received<SetData> again = server.expect(SetData.class);
        assertThat(again.request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 1, 0));
        again.reply(dataSet(10));
        CompletableFuture<?> laterRead = call(client.raw().get("/a")); // its reply follows the write's
        server.expect(GetData.class).reply(ClientFixture.data(10));
        get(laterRead);
        send(client.raw().set("/next", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 2, 1));
    }

    @Test
    void rejectedWriteConsumesItsCxidAndReportsStructuredDetails() {
        FluxkeeperClient client = scene.connect();
        CompletableFuture<?> refused = call(client.raw().set("/a", null, 3, false));
        server.expect(SetData.class)
                .refuse(new ServerReply.Refused(
                        zxid(2), ErrorCode.BAD_VERSION, "/a", "version is 5, not 3", null, 3L, 5L, null));
        assertThatThrownBy(() -> get(refused)).isInstanceOfSatisfying(BadVersionException.class, bad -> {
            assertThat(bad.path()).isEqualTo("/a");
            assertThat(bad.expected()).isEqualTo(3);
            assertThat(bad.actual()).isEqualTo(5);
            assertThat(bad.zxid()).isEqualTo(zxid(2));
            assertThat(bad).hasMessage("BAD_VERSION: version is 5, not 3");
        });
        send(client.raw().set("/a", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 2, 1));
    }

    @Test
    void accountChangeReportsTheConflictAfterTenRetries() {
        CompletableFuture<?> change = call(scene.connect().admin().users().removeToken("anna", "old"));
        for (int retries = 0; retries <= 10; retries++) {
            server.expect(GetData.class).reply(ClientFixture.data(retries + 2));
            server.expect(SetData.class)
                    .refuse(new ServerReply.Refused(
                            zxid(retries + 2), ErrorCode.BAD_VERSION, "/a", "version is 5, not 3", null, 3L, 5L, null));
        }
        assertThatThrownBy(() -> get(change)).isInstanceOf(BadVersionException.class);
    }

    @Test
    void timedOutWriteHasUnknownOutcomeAndKeepsItsCxid() {
        FluxkeeperClient client = scene.connect(scene.builder().requestTimeout(Duration.ofSeconds(2)), 10);
        CompletableFuture<?> slow = call(client.raw().create("/a", null, CreateMode.EPHEMERAL));
        TestServer.Received<Create> sent = server.expect(Create.class);
        scene.timer.advance(Duration.ofSeconds(2));
        scene.timer.advance(Duration.ofMillis(200));
        assertThatThrownBy(() -> get(slow))
                .isInstanceOfSatisfying(
                        OutcomeUnknownException.class,
                        unknown -> assertThat(unknown.cxid()).isEqualTo(1))
                .hasMessage("write 1 may or may not have been applied: no response arrived in time");
        sent.reply(new ServerReply.Created(zxid(2), ZnodePath.of("/a"), stat(2)));
        CompletableFuture<?> behindIt = call(client.raw().get("/a")); // its reply follows the late one
        server.expect(GetData.class).reply(new ServerReply.Data(zxid(2), null, stat(2)));
        get(behindIt);
        send(client.raw().set("/a", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 2, 1));
    }

    @Test
    void sessionlessWriteHasUnknownOutcomeOnDisconnectAndIsNotResent() {
        FluxkeeperClient client = connectedWithoutSession(scene.builder());
        CompletableFuture<?> cut = call(client.raw().set("/a", null));
        assertThat(server.expect(SetData.class).request.stamp()).isNull();
        server.drop();
        assertThatThrownBy(() -> get(cut))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessage(
                        "the write may or may not have been applied: the connection was lost before the response arrived");
        assertThatThrownBy(() -> get(call(client.raw().create("/e", null, CreateMode.EPHEMERAL))))
                .isInstanceOf(BadRequestException.class)
                .hasMessage(
                        "BAD_ARGUMENTS: an ephemeral znode needs a session, but this client was built withoutSession()");
        scene.timer.fire(ClientFixture.RETRY_MIN);
        server.expect(EnsembleStatus.class).reply(ClientFixture.status(1, zxid(5)));
        send(client.raw().get("/a"));
        server.expect(GetData.class);
    }

    private FluxkeeperClient connectedWithoutSession(FluxkeeperClientBuilder builder) {
        CompletableFuture<FluxkeeperClient> connecting =
                builder.withoutSession().connect().toFuture();
        server.expect(EnsembleStatus.class).reply(ClientFixture.status(1, zxid(1)));
        return get(connecting);
    }

    @Test
    void sessionlessWriteIsNotRetriedAfterItsCallerTimedOut() {
        FluxkeeperClient client = connectedWithoutSession(scene.builder().requestTimeout(Duration.ofSeconds(2)));
        CompletableFuture<?> slow = call(client.raw().set("/a", null));
        TestServer.Received<SetData> sent = server.expect(SetData.class);
        scene.timer.advance(Duration.ofSeconds(2));
        scene.timer.advance(Duration.ofMillis(200));
        assertThatThrownBy(() -> get(slow)).isInstanceOf(OutcomeUnknownException.class);

        sent.refuse(refused(ErrorCode.TOO_BUSY, 3));
        CompletableFuture<?> behindIt = call(client.raw().get("/a")); // its reply follows the rejection
        server.expect(GetData.class).reply(new ServerReply.Data(zxid(3), null, stat(3)));
        get(behindIt);
        scene.timer.fire(ClientFixture.RETRY_MIN);

        send(client.raw().get("/a"));
        server.expect(GetData.class);
    }

    @Test
    void oversizedRequestIsRejectedLocallyAndConsumesNoCxid() {
        FluxkeeperClient client = scene.connect();
        String longPath = "/" + "a".repeat(15 << 20);

        assertTooLong("znode.set", client.raw().set("/a", new byte[15 << 20]));
        assertTooLong("znode.get", client.raw().get(longPath));
        assertTooLong("watch", client.watch(WatchSpec.znode(longPath)).next());

        send(client.raw().set("/b", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(ClientFixture.SESSION, 1, 0));
    }

    private static void assertTooLong(String route, Mono<?> call) {
        assertThatThrownBy(() -> get(call(call)))
                .isInstanceOf(BadRequestException.class)
                .hasMessageMatching("TOO_LARGE: a " + route
                        + " request of 157[0-9]{5} bytes was not sent: the maximum request size is 15727616");
    }

    @Test
    void closeWaitsLongerThanTheConnectTimeoutForAWriteInFlight() {
        FluxkeeperClient client = scene.connect(scene.builder().connectTimeout(Duration.ofSeconds(3)), 10);
        CompletableFuture<?> write = client.at("/a").set("last").toFuture();
        scene.server.expect(ClientRequest.SetData.class);
        client.close().subscribe();
        scene.server.expect(ClientRequest.CloseSession.class);

        scene.timer.advance(Duration.ofSeconds(2));
        scene.dropAndReconnect();
        TestServer.Received<ClientRequest.OpenSession> attach = scene.server.expect(ClientRequest.OpenSession.class);
        scene.timer.advance(Duration.ofSeconds(2));
        attach.reply(ClientFixture.opened(zxid(2), 0, 10));

        scene.server.expect(ClientRequest.SetData.class).reply(ClientFixture.dataSet(3));
        ClientFixture.get(write);
    }
}
