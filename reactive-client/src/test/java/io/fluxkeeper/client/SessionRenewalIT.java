package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.dataSet;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest.CloseSession;
import io.fluxkeeper.core.protocol.ClientRequest.Delete;
import io.fluxkeeper.core.protocol.ClientRequest.GetData;
import io.fluxkeeper.core.protocol.ClientRequest.Heartbeat;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ClientRequest.SetData;
import io.fluxkeeper.core.protocol.ClientRequest.Watch;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Tests a client that opens a new session after expiry: what continues, what fails, and which events it emits. */
class SessionRenewalIT {
    private static final SessionId FIRST = ClientFixture.SESSION;
    private static final SessionId SECOND = new SessionId(zxid(20).value());
    private static final SessionId THIRD = new SessionId(zxid(30).value());

    private final ClientFixture scene = new ClientFixture(1);
    private final TestServer server = scene.server;

    @AfterEach
    void close() {
        scene.close();
    }

    private FluxkeeperClient connect() {
        return scene.connect(scene.builder(), 10);
    }

    private static ServerReply.SessionOpened session(SessionId session) {
        return new ServerReply.SessionOpened(new Zxid(session.value()), session, new byte[16], 9000, 0, 10);
    }

    /** Drops the connection, and reports on reconnect that the session has expired. */
    private TestServer.Received<OpenSession> expire(SessionId session) {
        scene.dropAndReconnect();
        TestServer.Received<OpenSession> attach = server.expect(OpenSession.class);
        assertThat(attach.request.session()).isEqualTo(session);
        attach.refuse(refused(ErrorCode.SESSION_EXPIRED, 10));
        scene.timer.fire(ClientFixture.RETRY_MIN.multipliedBy(2));
        return server.expect(OpenSession.class);
    }

    /** Completes a read, which resets the retry backoff. */
    private void read(FluxkeeperClient client) {
        CompletableFuture<?> read = call(client.raw().get("/a"));
        server.expect(GetData.class).reply(ClientFixture.data(30));
        get(read);
    }

    @Test
    void opensANewSessionAfterExpiryAndNotifiesSubscribers() {
        FluxkeeperClient client = connect();
        List<SessionEvent> events = new CopyOnWriteArrayList<>();
        List<SessionState> states = new CopyOnWriteArrayList<>();
        client.sessionEvents().subscribe(events::add);
        client.sessionStates().subscribe(states::add);

        TestServer.Received<OpenSession> open = expire(FIRST);
        assertThat(open.request.session()).isNull();
        assertThat(open.request.password()).isNull();
        assertThat(events)
                .containsExactly(
                        new SessionEvent.Opened(FIRST, null),
                        new SessionEvent.Lost(FIRST, SessionEvent.Reason.EXPIRED));
        assertThat(client.leaseLeft()).isZero();

        open.reply(session(SECOND));
        await().untilAsserted(() -> assertThat(events).endsWith(new SessionEvent.Opened(SECOND, FIRST)));
        assertThat(states)
                .containsExactly(
                        new SessionState.Connected(),
                        new SessionState.Suspended(ClientFixture.SESSION_TIMEOUT),
                        new SessionState.Expired(),
                        new SessionState.Connected());
        assertThat(client.leaseLeft()).isEqualTo(ClientFixture.SESSION_TIMEOUT);
        scene.timer.fire(ClientFixture.HEARTBEAT);
        assertThat(server.expect(Heartbeat.class).request.session()).isEqualTo(SECOND);
    }

    @Test
    void watchResumesAfterTheLastDeliveredChange() {
        FluxkeeperClient client = connect();
        List<TreeEvent> events = new CopyOnWriteArrayList<>();
        client.watch(WatchSpec.znode("/a")).subscribe(events::add);
        TestServer.Received<Watch> watch = server.expect(Watch.class);
        watch.send(new WatchItem.Started(zxid(3)));
        watch.send(new WatchItem.Changed(zxid(5), 0, true, EventType.CREATED, ZnodePath.of("/a"), null, null));
        await().until(() -> events.size() == 1);

        expire(FIRST).reply(session(SECOND));

        TestServer.Received<Watch> again = server.expect(Watch.class);
        assertThat(again.request.from()).isEqualTo(ChangePosition.after(zxid(5)));
        assertThat(again.request.session()).isEqualTo(SECOND);
        again.send(new WatchItem.Started(zxid(5)));
        again.send(new WatchItem.Changed(zxid(8), 0, true, EventType.DELETED, ZnodePath.of("/a"), null, null));
        await().until(() -> events.size() == 2);
    }

    @Test
    void sentWritesAreNotResentAndQueuedWritesUseTheNewSession() {
        FluxkeeperClient client = scene.connect(scene.builder(), 2);
        CompletableFuture<?> sent = call(client.raw().set("/sent", null));
        server.expect(SetData.class);
        CompletableFuture<?> waits = call(client.raw().set("/waits", null));
        CompletableFuture<?> read = call(client.raw().get("/read"));
        server.expect(GetData.class);

        TestServer.Received<OpenSession> open = expire(FIRST);
        assertThatThrownBy(() -> get(sent))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessage("write 1 may or may not have been applied: the session ended before the response arrived");
        open.reply(session(SECOND));

        TestServer.Received<SetData> first = server.expect(SetData.class);
        assertThat(first.request.path()).isEqualTo(ZnodePath.of("/waits"));
        assertThat(first.request.stamp().session()).isEqualTo(SECOND);
        assertThat(first.request.stamp().cxid()).isEqualTo(1);
        TestServer.Received<GetData> readAgain = server.expect(GetData.class);
        assertThat(readAgain.request.stamp().session()).isEqualTo(SECOND);
        first.reply(dataSet(21));
        readAgain.reply(ClientFixture.data(22));
        get(waits);
        get(read);
    }

    @Test
    void callBetweenSessionsRunsInTheNewSession() {
        FluxkeeperClient client = connect();
        TestServer.Received<OpenSession> open = expire(FIRST);
        CompletableFuture<?> between = call(client.raw().set("/between", null));
        open.reply(session(SECOND));
        TestServer.Received<SetData> set = server.expect(SetData.class);
        assertThat(set.request.stamp().session()).isEqualTo(SECOND);
        set.reply(dataSet(21));
        get(between);
    }

    @Test
    void writeRejectedAsExpiredAndAllLaterWritesFailAsNotApplied() {
        FluxkeeperClient client = connect();
        CompletableFuture<?> first = call(client.raw().set("/a", null));
        CompletableFuture<?> second = call(client.raw().set("/b", null));
        TestServer.Received<SetData> refusedOne = server.expect(SetData.class);
        server.expect(SetData.class);
        refusedOne.refuse(refused(ErrorCode.SESSION_EXPIRED, 10));
        assertThatThrownBy(() -> get(first)).isInstanceOf(SessionExpiredException.class);
        assertThatThrownBy(() -> get(second)).isInstanceOf(SessionExpiredException.class);
        scene.timer.fire(ClientFixture.RETRY_MIN);
        server.expect(OpenSession.class).reply(session(SECOND));
        CompletableFuture<?> third = call(client.raw().set("/c", null));
        TestServer.Received<SetData> next = server.expect(SetData.class);
        assertThat(next.request.path()).isEqualTo(ZnodePath.of("/c"));
        next.reply(dataSet(21));
        get(third);
    }

    /** Makes one bound and one unbound write, and reconnects to a service whose session ends with the given cxid. */
    private void restoreTo(long lastCxid, FluxkeeperClient client) {
        for (FluxkeeperClient view : List.of(client.inSession(FIRST), client)) {
            CompletableFuture<?> write = call(view.raw().set("/a", null));
            server.expect(SetData.class).reply(dataSet(5));
            get(write);
        }
        reconnectAt(lastCxid);
    }

    private void reconnectAt(long lastCxid) {
        scene.dropAndReconnect();
        server.expect(OpenSession.class).reply(ClientFixture.opened(ClientFixture.zxid(9), lastCxid, 10));
    }

    /** The expiry is reported only when the service confirms it, because until then the ephemeral znodes exist. */
    private void expectToStayAwayUntilTheExpiry(FluxkeeperClient client) {
        get(call(client.sessionStates()
                .filter(new SessionState.Suspended(Duration.ZERO)::equals)
                .next()));
        scene.timer.fire(ClientFixture.SESSION_TIMEOUT.plusSeconds(3));
        TestServer.Received<OpenSession> attach = server.expect(OpenSession.class);
        assertThat(attach.request.session()).isEqualTo(FIRST);
        attach.refuse(refused(ErrorCode.SESSION_EXPIRED, 10));
    }

    @Test
    void sessionIsReplacedIfTheServiceHasLostABoundWrite() {
        FluxkeeperClient client = connect();
        CompletableFuture<List<SessionEvent>> events =
                call(client.sessionEvents().take(3).collectList());

        restoreTo(0, client);
        expectToStayAwayUntilTheExpiry(client);

        scene.timer.fire(ClientFixture.RETRY_MIN.multipliedBy(2));
        TestServer.Received<OpenSession> open = server.expect(OpenSession.class);
        assertThat(open.request.session()).isNull();
        open.reply(session(SECOND));
        assertThat(get(events))
                .containsExactly(
                        new SessionEvent.Opened(FIRST, null),
                        new SessionEvent.Lost(FIRST, SessionEvent.Reason.EXPIRED),
                        new SessionEvent.Opened(SECOND, FIRST));
        ClientFixture.send(client.raw().set("/b", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(SECOND, 1, 0));
    }

    @Test
    void aSingleSessionExpiresIfTheServiceHasLostABoundWrite() {
        FluxkeeperClient client = scene.connect(scene.builder().singleSession(), 10);

        restoreTo(0, client);
        expectToStayAwayUntilTheExpiry(client);

        assertThat(get(call(client.sessionStates().last()))).isInstanceOf(SessionState.Expired.class);
    }

    /** A recipe concludes from the rejection that its znode is gone, but the rollback may have brought it back. */
    @Test
    void sessionIsReplacedIfTheServiceHasLostABoundDeleteThatFoundNoZnode() {
        FluxkeeperClient client = connect();
        CompletableFuture<?> release = call(client.inSession(FIRST).raw().delete("/lock"));
        server.expect(Delete.class).refuse(refused(ErrorCode.NO_NODE, 5));
        assertThatThrownBy(() -> get(release)).isInstanceOf(NoNodeException.class);

        reconnectAt(0);

        expectToStayAwayUntilTheExpiry(client);
    }

    /** A large write has a stream of its own, whose rejection is delivered only after the expiry has been handled. */
    @Test
    void lateResponseToABoundWriteDoesNotAffectTheNextSession() {
        FluxkeeperClient client = connect();
        read(client);
        ClientFixture.send(client.inSession(FIRST).raw().set("/a", new byte[70_000]));
        TestServer.Received<SetData> bound = server.expect(SetData.class);
        ClientFixture.send(client.raw().set("/b", null));
        TestServer.Received<SetData> next = server.expect(SetData.class);

        deliverAtOnce(
                client,
                () -> bound.refuse(refused(ErrorCode.NO_NODE, 5)),
                () -> next.refuse(refused(ErrorCode.SESSION_EXPIRED, 7)));
        scene.timer.fire(ClientFixture.RETRY_MIN);
        server.expect(OpenSession.class).reply(session(SECOND));
        read(client);

        scene.dropAndReconnect();
        server.expect(OpenSession.class).reply(session(SECOND));
        ClientFixture.send(client.raw().set("/c", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(SECOND, 1, 0));
    }

    /** Holds the client's event loop while the server responds, so that the responses arrive in one read. */
    private void deliverAtOnce(FluxkeeperClient client, Runnable... responses) {
        CompletableFuture<Void> held = new CompletableFuture<>();
        CompletableFuture<?> resumed = new CompletableFuture<>();
        client.raw().get("/a").subscribe(data -> {
            held.complete(null);
            while (!resumed.isDone()) {
                // BlockHound would end any other kind of wait, even Thread.onSpinWait().
            }
        });
        server.expect(GetData.class).reply(ClientFixture.data(2));
        try {
            get(held);
            for (Runnable response : responses) {
                response.run();
                get(call(Mono.delay(Duration.ofMillis(100)))); // the server sends on another thread
            }
        } finally {
            resumed.complete(null);
        }
    }

    @Test
    void sessionContinuesIfTheServiceHasLostOnlyUnboundWrites() {
        FluxkeeperClient client = connect();

        restoreTo(1, client);

        get(call(client.sessionStates().ofType(SessionState.ReAttached.class).next()));
        ClientFixture.send(client.raw().set("/b", null));
        assertThat(server.expect(SetData.class).request.stamp()).isEqualTo(new WriteStamp(FIRST, 2, 1));
    }

    @Test
    void sessionBoundWriteIsNotSentInTheNewSession() {
        FluxkeeperClient client = scene.connect(scene.builder(), 2);
        FluxkeeperClient bound = client.inSession(FIRST);
        CompletableFuture<?> sent = call(bound.raw().set("/a", null));
        server.expect(SetData.class).reply(dataSet(2));
        get(sent);
        ClientFixture.send(client.raw().set("/sent", null));
        server.expect(SetData.class);
        CompletableFuture<?> waits = call(bound.raw().set("/waits", null));

        TestServer.Received<OpenSession> open = expire(FIRST);
        assertThatThrownBy(() -> get(waits)).isInstanceOf(SessionExpiredException.class);
        assertThatThrownBy(() -> get(call(bound.raw().set("/between", null))))
                .isInstanceOf(SessionExpiredException.class);
        open.reply(session(SECOND));
        await().until(() -> client.sessionStates().blockFirst() instanceof SessionState.Connected);
        assertThatThrownBy(() -> get(call(bound.raw().set("/later", null))))
                .isInstanceOfSatisfying(
                        SessionExpiredException.class,
                        expired -> assertThat(expired.session()).isEqualTo(FIRST));
        server.expectNothing();
    }

    @Test
    void callBetweenSessionsHasItsOwnTimeout() {
        FluxkeeperClient client = scene.connect(scene.builder().requestTimeout(Duration.ofSeconds(2)), 10);
        expire(FIRST);
        CompletableFuture<?> write = call(client.raw().set("/a", null));
        CompletableFuture<?> read = call(client.raw().get("/a"));
        await().untilAsserted(() -> {
            scene.timer.advance(Duration.ofMillis(200));
            assertThat(write).isDone();
            assertThat(read).isDone();
        });
        assertThatThrownBy(() -> get(write)).isInstanceOf(NotReachableException.class);
        assertThatThrownBy(() -> get(read)).isInstanceOf(NotReachableException.class);
    }

    @Test
    void slowSubscriberSeesSessionLostAndThenTheCurrentSession() {
        FluxkeeperClient client = connect();
        StepVerifier.create(client.sessionEvents(), 1)
                .expectNext(new SessionEvent.Opened(FIRST, null))
                .then(() -> expire(FIRST).reply(session(SECOND)))
                .then(() -> read(client))
                .then(() -> expire(SECOND).reply(session(THIRD)))
                .then(() -> read(client))
                .thenRequest(2)
                .expectNext(new SessionEvent.Lost(FIRST, SessionEvent.Reason.EXPIRED))
                .expectNext(new SessionEvent.Opened(THIRD, FIRST))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void closeBetweenSessionsCompletesImmediately() {
        FluxkeeperClient client = connect();
        List<SessionEvent> events = new CopyOnWriteArrayList<>();
        CompletableFuture<?> watch = client.watch(WatchSpec.znode("/a")).then().toFuture();
        server.expect(Watch.class);
        client.sessionEvents().subscribe(events::add);
        expire(FIRST);
        CompletableFuture<?> write = call(client.raw().set("/a", null));
        get(call(client.close()));
        assertThatThrownBy(() -> get(write)).isInstanceOf(ClientClosedException.class);
        get(watch);
        assertThat(events).hasSize(2);
        server.expectNothing();
    }

    @Test
    void closeEndsTheSessionAndEmitsSessionLost() {
        FluxkeeperClient client = connect();
        CompletableFuture<List<SessionEvent>> events =
                client.sessionEvents().collectList().toFuture();
        CompletableFuture<Void> closing = call(client.close());
        server.expect(CloseSession.class).reply(new ServerReply.SessionClosed(zxid(3)));
        get(closing);
        assertThat(get(events))
                .containsExactly(
                        new SessionEvent.Opened(FIRST, null), new SessionEvent.Lost(FIRST, SessionEvent.Reason.CLOSED));
        assertThat(get(call(client.sessionEvents().collectList()))).isEmpty();
    }

    /** Otherwise every read would wait for a zxid that no peer will reach again. */
    @Test
    void resetsLastSeenZxidWhenTheServiceHasLostItsData() {
        FluxkeeperClient client = connect();
        CompletableFuture<?> read = call(client.raw().get("/a"));
        server.expect(GetData.class).reply(ClientFixture.data(500));
        get(read);
        assertThat(client.lastSeen()).isEqualTo(zxid(500));
        expire(FIRST).reply(session(SECOND));
        CompletableFuture<?> again = call(client.raw().get("/a"));
        TestServer.Received<GetData> asked = server.expect(GetData.class);
        assertThat(asked.request.stamp().atLeast()).isEqualTo(zxid(20));
        asked.reply(ClientFixture.data(21));
        get(again);
        assertThat(client.lastSeen()).isEqualTo(zxid(21));
    }

    /** Otherwise the client would retry in a tight loop against a service that expires new sessions at once. */
    @Test
    void backsOffWhenNewSessionsExpireImmediately() {
        FluxkeeperClient client = connect();
        SessionId[] sessions = {FIRST, SECOND, THIRD};
        Duration wait = ClientFixture.RETRY_MIN;
        for (int i = 0; i < 2; i++) {
            client.raw().get("/a").subscribe(data -> {}, failed -> {});
            server.expect(GetData.class).refuse(refused(ErrorCode.SESSION_EXPIRED, 10));
            scene.timer.fire(wait);
            wait = wait.multipliedBy(2);
            server.expect(OpenSession.class).reply(session(sessions[i + 1]));
            server.expect(GetData.class).refuse(refused(ErrorCode.NO_NODE, 10));
        }
    }

    @Test
    void nonRenewingClientEmitsEventsForItsSingleSession() {
        FluxkeeperClient client = scene.connect(scene.builder().singleSession(), 10);
        CompletableFuture<List<SessionEvent>> events =
                client.sessionEvents().collectList().toFuture();
        scene.dropAndReconnect();
        server.expect(OpenSession.class).reply(opened(zxid(7), 0, 10));
        client.raw().get("/a").subscribe(data -> {}, failed -> {});
        server.expect(GetData.class).refuse(refused(ErrorCode.SESSION_EXPIRED, 10));
        assertThat(get(events))
                .containsExactly(
                        new SessionEvent.Opened(FIRST, null),
                        new SessionEvent.Lost(FIRST, SessionEvent.Reason.EXPIRED));
    }
}
