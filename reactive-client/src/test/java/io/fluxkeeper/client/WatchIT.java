package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.data;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.opened;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.CloseSession;
import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.Exists;
import io.fluxkeeper.core.protocol.ClientRequest.GetData;
import io.fluxkeeper.core.protocol.ClientRequest.Observe;
import io.fluxkeeper.core.protocol.ClientRequest.OpenSession;
import io.fluxkeeper.core.protocol.ClientRequest.Watch;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** Tests watches: resuming from a position after a reconnect, and back-pressure from the subscriber. */
class WatchIT {

    private final ClientFixture scene = new ClientFixture(2);
    private final TestServer server = scene.server;
    private final TestServer other = scene.servers.get(1);

    @AfterEach
    void close() {
        scene.close();
    }

    private static WatchItem.Changed changed(long counter, int ordinal, boolean last) {
        return new WatchItem.Changed(
                zxid(counter),
                ordinal,
                last,
                EventType.DATA_CHANGED,
                ZnodePath.of("/a"),
                ClientFixture.stat(counter),
                null);
    }

    private static WatchItem.Changed changed(long counter) {
        return changed(counter, 0, true);
    }

    @Test
    void sendsTheWatchSpecAndEmitsOnlyChanges() {
        FluxkeeperClient client = scene.connect();
        WatchSpec spec = WatchSpec.subtree("/a").after(zxid(1)).includingData();
        StepVerifier.create(client.watch(spec))
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    assertThat(watch.request)
                            .isEqualTo(new Watch(
                                    ZnodePath.of("/a"),
                                    WatchScope.SUBTREE,
                                    null,
                                    null,
                                    ChangePosition.after(zxid(1)),
                                    null,
                                    true,
                                    true,
                                    ClientFixture.SESSION,
                                    zxid(1)));
                    watch.send(new WatchItem.Started(zxid(1)));
                    watch.send(changed(2, 0, false));
                    watch.send(new WatchItem.Bookmark(zxid(5)));
                    watch.send(changed(6));
                })
                .expectNext(new TreeEvent.Changed(
                        zxid(2),
                        new ChangePosition(zxid(2), 1),
                        EventType.DATA_CHANGED,
                        ZnodePath.of("/a"),
                        ClientFixture.stat(2),
                        null))
                .assertNext(event -> assertThat(event.position()).isEqualTo(ChangePosition.after(zxid(6))))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void resumesInTheMiddleOfATransactionAtAnotherPeerWithoutGapOrDuplicate() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a"))
                        .map(event ->
                                event.zxid().counter() + "/" + event.position().ordinal()))
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    assertThat(watch.request.from()).isNull();
                    watch.send(new WatchItem.Started(zxid(1)));
                    watch.send(changed(2, 0, false));
                    watch.send(changed(2, 3, false));
                })
                .expectNext("2/1", "2/4")
                .then(server::stop)
                .then(() -> {
                    other.expect(OpenSession.class).reply(opened(zxid(9), 0, 10));
                    TestServer.Received<Watch> watch = other.expect(Watch.class);
                    assertThat(watch.request.from()).isEqualTo(new ChangePosition(zxid(2), 4));
                    watch.send(new WatchItem.Started(zxid(2)));
                    watch.send(changed(2, 3, false)); // the peer sends a duplicate
                    watch.send(changed(2, 7, true));
                    watch.send(changed(3));
                })
                .expectNext("2/" + ChangePosition.ALL, "3/" + ChangePosition.ALL)
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void watchThatHasNotBegunStillPrecedesLaterWritesAfterAReconnect() {
        FluxkeeperClient client = scene.connect();
        client.watch(WatchSpec.znode("/a")).subscribe();
        server.expect(Watch.class);
        client.raw().set("/a", null).onErrorComplete().subscribe();
        server.expect(ClientRequest.SetData.class);

        server.drop();
        other.expect(OpenSession.class).reply(opened(zxid(5), 0, 10));

        assertThat(other.expect(Watch.class).request.from()).isNull();
        other.expect(ClientRequest.SetData.class).reply(ClientFixture.dataSet(6));
    }

    @Test
    void idleWatchResumesFromItsStartPositionOrLastBookmark() {
        FluxkeeperClient client = scene.connect();
        client.watch(WatchSpec.znode("/a")).subscribe();
        server.expect(Watch.class).send(new WatchItem.Started(zxid(4)));
        seen(client, 4);
        server.drop();
        other.expect(OpenSession.class).reply(opened(zxid(5), 0, 10));
        TestServer.Received<Watch> second = other.expect(Watch.class);
        assertThat(second.request.from()).isEqualTo(ChangePosition.after(zxid(4)));
        second.send(new WatchItem.Started(zxid(4)));
        second.send(new WatchItem.Bookmark(zxid(8)));
        await().until(() -> {
            CompletableFuture<?> read = call(client.raw().get("/a"));
            TestServer.Received<GetData> asked = other.expect(GetData.class);
            asked.reply(data(1));
            get(read);
            return asked.request.stamp().atLeast().equals(zxid(8));
        });
        other.drop();
        server.expect(OpenSession.class).reply(opened(zxid(9), 0, 10));
        assertThat(server.expect(Watch.class).request.from()).isEqualTo(ChangePosition.after(zxid(8)));
    }

    /** Waits until the client has seen that zxid. */
    private void seen(FluxkeeperClient client, long counter) {
        seenAt(server, client, counter);
    }

    private static void seenAt(TestServer at, FluxkeeperClient client, long counter) {
        await().until(() -> {
            CompletableFuture<?> read = call(client.raw().get("/a"));
            TestServer.Received<GetData> asked = at.expect(GetData.class);
            asked.reply(data(1));
            get(read);
            return asked.request.stamp().atLeast().equals(zxid(counter));
        });
    }

    @Test
    void hiddenItemsDoNotConsumeSubscriberDemand() {
        FluxkeeperClient client = scene.connect();
        List<TreeEvent> events = new CopyOnWriteArrayList<>();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")).doOnNext(events::add), 0)
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.awaitDemand(2); // the first item and a bookmark, even without demand
                    watch.send(new WatchItem.Started(zxid(1)));
                    watch.awaitDemand(3); // the credit for a hidden item is renewed
                    for (int i = 2; i <= 9; i++) {
                        watch.send(new WatchItem.Bookmark(zxid(i)));
                    }
                    watch.awaitDemand(11);
                    watch.send(changed(10));
                    watch.send(changed(11)); // only these two are buffered without demand
                    seen(client, 11);
                    watch.awaitDemand(11);
                    assertThat(events).isEmpty();
                })
                .thenRequest(1)
                .expectNextMatches(event -> event.zxid().equals(zxid(10)))
                .then(() -> assertThat(events).hasSize(1))
                .thenRequest(3)
                .expectNextMatches(event -> event.zxid().equals(zxid(11)))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void unboundedDemandIsForwardedInBatches() {
        FluxkeeperClient client = scene.connect();
        List<TreeEvent> events = new CopyOnWriteArrayList<>();
        client.watch(WatchSpec.znode("/a")).subscribe(events::add);
        TestServer.Received<Watch> watch = server.expect(Watch.class);
        watch.awaitDemand(258);
        for (int i = 0; i < 1000; i++) {
            watch.send(changed(10 + i));
        }
        await().untilAsserted(() -> assertThat(events).hasSize(1000));
        assertThat(watch.demand()).isBetween(1000L, 1258L);
    }

    @Test
    void watchPastRetainedHistoryResetsAndContinuesTheStateOnTheNextPeer() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.subtree("/a").after(zxid(1))).map(WatchIT::told))
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.send(new WatchItem.Reset(zxid(50)));
                    seen(client, 50);
                    server.drop();
                    other.expect(OpenSession.class).reply(opened(zxid(51), 0, 10));
                    TestServer.Received<Watch> second = other.expect(Watch.class);
                    // Nothing has been delivered yet, so the watch resumes from its original position.
                    assertThat(second.request.from()).isEqualTo(ChangePosition.after(zxid(1)));
                    assertThat(second.request.shown()).isNull();
                    second.send(new WatchItem.Reset(zxid(51)));
                    second.send(new WatchItem.Present(zxid(51), ZnodePath.of("/a"), ClientFixture.stat(3), null));
                    second.send(changed(52));
                    second.send(new WatchItem.Present(zxid(52), ZnodePath.of("/a/b"), ClientFixture.stat(3), null));
                })
                .expectNext("Reset 51 null", "Present 51 null", "Changed 52 null", "Present 52 null")
                .then(() -> {
                    seenAt(other, client, 52); // a response resets the retry backoff
                    other.drop();
                    server.expect(OpenSession.class).reply(opened(zxid(60), 0, 10));
                    TestServer.Received<Watch> third = server.expect(Watch.class);
                    assertThat(third.request.from()).isEqualTo(ChangePosition.after(zxid(52)));
                    assertThat(third.request.shown()).isEqualTo(ZnodePath.of("/a/b"));
                    third.send(new WatchItem.Started(zxid(52)));
                    third.send(new WatchItem.Exact(zxid(61)));
                    third.send(changed(62));
                })
                .expectNext("Exact 61 61", "Changed 62 62")
                .thenCancel()
                .verify(SOON);
    }

    /** A peer that has skipped unreadable znodes also sends the changes among them. */
    @Test
    void aChangeBeyondTheLastPresentZnodeBelongsToTheState() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.subtree("/a").after(zxid(1))).map(WatchIT::told))
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.send(new WatchItem.Reset(zxid(50)));
                    watch.send(changed(51));
                })
                .expectNext("Reset 50 null", "Changed 51 null")
                .then(() -> {
                    comesBackTo(other, zxid(60));
                    Watch resumed = other.expect(Watch.class).request;
                    assertThat(resumed.from()).isEqualTo(ChangePosition.after(zxid(51)));
                    assertThat(resumed.shown()).isEqualTo(ZnodePath.of("/a"));
                })
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void theChildrenOfAnUnreadableZnodeAreNotReportedAsNone() {
        StepVerifier.create(scene.connect().at("/a").children())
                .then(() -> {
                    TestServer.Received<Observe> observe = server.expect(Observe.class);
                    observe.send(new WatchItem.Reset(zxid(5)));
                    observe.send(new WatchItem.Exact(zxid(5)));
                    server.expect(ClientRequest.Exists.class).refuse(refused(ErrorCode.NO_AUTH, 5));
                })
                .expectErrorMatches(Permissions::isDenied)
                .verify(SOON);
    }

    @Test
    void aLoadedCacheOutlastsAPeerAtItsWatchLimit() {
        FluxkeeperClient client = scene.connect();
        try (ZnodeCache cache = client.cache(ObserveSpec.znode("/a"))) {
            TestServer.Received<Observe> first = server.expect(Observe.class);
            first.send(new WatchItem.Reset(zxid(5)));
            first.send(new WatchItem.Exact(zxid(5)));
            server.expect(Exists.class).reply(new ServerReply.Existence(zxid(5), null));
            cache.ready().block(SOON);

            first.refuse(refused(ErrorCode.SUBSCRIBER_STALLED, 5));
            server.expect(Observe.class).refuse(refused(ErrorCode.LIMIT_REACHED, 5));
            TestServer.Received<Observe> last = server.expect(Observe.class);
            last.send(new WatchItem.Reset(zxid(7)));
            last.send(new WatchItem.Present(zxid(7), ZnodePath.of("/a"), ClientFixture.stat(7), null));

            await().until(() -> cache.get("/a") != null);
        }
    }

    @Test
    void aNewCacheOverTheLimitFailsImmediately() {
        StepVerifier.create(scene.connect().cache(ObserveSpec.znode("/a")).ready())
                .then(() -> server.expect(Observe.class).refuse(refused(ErrorCode.LIMIT_REACHED, 1)))
                .expectError(TooBusyException.class)
                .verify(SOON);
    }

    private static String told(TreeEvent event) {
        ChangePosition position = event.position();
        return event.getClass().getSimpleName() + " " + event.zxid().counter() + " "
                + (position == null ? null : position.zxid().counter());
    }

    @Test
    void aSubtreeReadFailsInsteadOfReturningALostValueAsNull() {
        Stat lost = new Stat(zxid(3), zxid(3), 1, 1, 0, 0, 0, SessionId.NONE, 9, 0, zxid(3));
        StepVerifier.create(scene.connect().at("/a").subtree())
                .then(() -> {
                    TestServer.Received<Observe> observe = server.expect(Observe.class);
                    observe.send(new WatchItem.Reset(zxid(5)));
                    observe.send(new WatchItem.Present(zxid(5), ZnodePath.of("/a"), lost, null));
                    observe.send(new WatchItem.Exact(zxid(5)));
                })
                .expectErrorMessage("SYSTEM_ERROR: the data of /a is damaged, and no reachable peer has a copy")
                .verify(SOON);
    }

    @Test
    void observeRequestsTheStateAndResumesAfterItsEnd() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.observe(ObserveSpec.subtree("/a").downTo(2).includingData())
                        .map(WatchIT::told))
                .then(() -> {
                    TestServer.Received<Observe> observe = server.expect(Observe.class);
                    assertThat(observe.request)
                            .isEqualTo(new Observe(
                                    ZnodePath.of("/a"), 2, null, null, true, ClientFixture.SESSION, zxid(1)));
                    observe.send(new WatchItem.Reset(zxid(5)));
                    observe.send(new WatchItem.Exact(zxid(5)));
                    observe.send(changed(6));
                })
                .expectNext("Reset 5 null", "Exact 5 5", "Changed 6 6")
                .then(() -> {
                    server.drop();
                    other.expect(OpenSession.class).reply(opened(zxid(7), 0, 10));
                    TestServer.Received<Observe> second = other.expect(Observe.class);
                    assertThat(second.request.from()).isEqualTo(ChangePosition.after(zxid(6)));
                    assertThat(second.request.shown()).isNull();
                })
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void stalledSubscriberGetsThePositionAfterItsLastConsumedEvent() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")), 1)
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.send(new WatchItem.Started(zxid(1)));
                    watch.send(changed(2));
                    watch.send(changed(3)); // received but not consumed
                    seen(client, 3);
                    watch.refuse(new ServerReply.Refused(
                            zxid(90),
                            ErrorCode.SUBSCRIBER_STALLED,
                            null,
                            "too slow",
                            null,
                            null,
                            null,
                            ChangePosition.after(zxid(3))));
                })
                .expectNextCount(1)
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOfSatisfying(
                                SubscriberStalledException.class,
                                stalled -> assertThat(stalled.position()).isEqualTo(ChangePosition.after(zxid(2))))
                        .hasMessage("too slow"))
                .verify(SOON);
    }

    @Test
    void subscriberStalledAfterAnIdlePeriodResumesFromTheBookmark() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")), 0)
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.send(new WatchItem.Started(zxid(1)));
                    watch.send(new WatchItem.Bookmark(zxid(40)));
                    watch.send(changed(41)); // received but not consumed
                    watch.send(new WatchItem.Bookmark(zxid(50)));
                    seen(client, 50);
                    watch.refuse(refused(ErrorCode.SUBSCRIBER_STALLED, 90));
                })
                .expectErrorSatisfies(error -> assertThat(((SubscriberStalledException) error).position())
                        .isEqualTo(ChangePosition.after(zxid(40))))
                .verify(SOON);
    }

    @Test
    void conflatedWatchDeliversTheLatestPerPathAndSkipsNoPathOnResume() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.subtree("/").conflate()).map(WatchIT::told), 0)
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.awaitDemand(258); // independent of the subscriber's demand
                    watch.send(new WatchItem.Started(zxid(1)));
                    watch.send(changed(2));
                    watch.send(changedAt("/b", 3));
                    watch.send(changed(4));
                    watch.send(changed(5));
                    seen(client, 5);
                })
                .thenRequest(1)
                .expectNext("Changed 5 2") // resuming from position 2 still delivers /b
                .thenRequest(10)
                .expectNext("Changed 3 5")
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void conflatedWatchHasNoPositionUntilTheStateIsDelivered() {
        FluxkeeperClient client = scene.connect();
        WatchSpec spec = WatchSpec.subtree("/").after(zxid(1)).conflate();
        StepVerifier.create(client.watch(spec).map(WatchIT::told), 0)
                .then(() -> {
                    TestServer.Received<Watch> watch = server.expect(Watch.class);
                    watch.send(new WatchItem.Reset(zxid(50)));
                    watch.send(new WatchItem.Present(zxid(50), ZnodePath.of("/a"), ClientFixture.stat(3), null));
                    watch.send(new WatchItem.Present(zxid(50), ZnodePath.of("/b"), ClientFixture.stat(3), null));
                    watch.send(new WatchItem.Exact(zxid(50)));
                    watch.send(changed(60)); // replaces the pending event for /a
                    seen(client, 60);
                })
                .thenRequest(2)
                .expectNext("Reset 50 null", "Changed 60 null") // no position: resuming would skip /b
                .thenRequest(10)
                .expectNext("Present 50 null", "Exact 50 50")
                .thenCancel()
                .verify(SOON);
    }

    private static WatchItem.Changed changedAt(String path, long counter) {
        return new WatchItem.Changed(
                zxid(counter), 0, true, EventType.DATA_CHANGED, ZnodePath.of(path), ClientFixture.stat(counter), null);
    }

    @Test
    void watchRetriesOnTransientErrorsAndFailsOnPermanentOnes() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")))
                .then(() -> server.expect(Watch.class).refuse(refused(ErrorCode.TOO_BUSY, 1)))
                .then(() -> scene.timer.fire(ClientFixture.RETRY_MIN))
                .then(() -> server.expect(Watch.class).refuse(refused(ErrorCode.NO_AUTH, 1)))
                .expectErrorSatisfies(error ->
                        assertThat(error).isInstanceOf(RefusedException.class).hasMessage("NO_AUTH: says the script"))
                .verify(SOON);
    }

    @Test
    void newWatchOverTheLimitFailsImmediately() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")))
                .then(() -> server.expect(Watch.class).refuse(refused(ErrorCode.LIMIT_REACHED, 1)))
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOfSatisfying(
                                TooBusyException.class,
                                busy -> assertThat(busy.code()).isEqualTo(ErrorCode.LIMIT_REACHED)))
                .verify(SOON);
    }

    /** A peer may still count the watches of a closed connection against its limit. */
    @Test
    void resumedWatchOverTheLimitRetriesUntilATimeout() {
        CompletableFuture<FluxkeeperClient> connecting =
                scene.builder().withoutSession().connect().toFuture();
        server.expect(EnsembleStatus.class).reply(ClientFixture.status(1, zxid(1)));
        FluxkeeperClient client = get(connecting);
        StepVerifier.create(client.watch(WatchSpec.znode("/a")))
                .then(() -> server.expect(Watch.class).send(new WatchItem.Started(zxid(2))))
                .then(() -> await().until(() -> client.lastSeen().equals(zxid(2))))
                .then(() -> {
                    server.drop();
                    other.expect(EnsembleStatus.class).reply(ClientFixture.status(2, zxid(5)));
                    other.expect(Watch.class).refuse(refused(ErrorCode.LIMIT_REACHED, 5));
                    await().until(() -> scene.timer.delays().stream().anyMatch(delay -> delay.toMillis() < 1_000));
                    scene.timer.advance(Duration.ofMillis(500));
                    TestServer.Received<Watch> again = other.expect(Watch.class);
                    scene.timer.advance(Duration.ofSeconds(31));
                    again.refuse(refused(ErrorCode.LIMIT_REACHED, 5));
                })
                .expectError(TooBusyException.class)
                .verify(SOON);
    }

    private void comesBackTo(TestServer next, Zxid attached) {
        server.drop();
        next.expect(OpenSession.class).reply(ClientFixture.opened(attached, 0, 10));
    }

    @Test
    void resumePositionKeepsItsHistoryId() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a"))
                        .map(event -> event.position().history()))
                .then(() -> server.expect(Watch.class)
                        .send(new WatchItem.Changed(
                                zxid(2), 0, true, EventType.DELETED, ZnodePath.of("/a"), null, null, 77)))
                .expectNext(77)
                .then(() -> {
                    comesBackTo(other, zxid(5));
                    TestServer.Received<Watch> watch = other.expect(Watch.class);
                    assertThat(watch.request.from()).isEqualTo(ChangePosition.after(zxid(2)));
                    assertThat(watch.request.from().history()).isEqualTo(77);
                })
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void watchOnADivergedHistoryFailsAndTheClientAdoptsTheNewHistory() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")))
                .then(() -> server.expect(Watch.class).send(changed(9)))
                .expectNextCount(1)
                .then(() -> {
                    comesBackTo(other, zxid(5));
                    other.expect(Watch.class).refuse(refused(ErrorCode.OTHER_HISTORY, 6));
                })
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOfSatisfying(
                                OtherHistoryException.class,
                                told -> assertThat(told.zxid()).isEqualTo(zxid(6))))
                .verify(SOON);
        assertThat(client.lastSeen()).isEqualTo(zxid(6));
        CompletableFuture<?> set = call(client.raw().set("/a", null));
        assertThat(other.expect(ClientRequest.SetData.class).request.stamp().cxid())
                .isEqualTo(1);
        set.cancel(true);
    }

    @Test
    void cancellingEndsTheStreamAtThePeer() {
        FluxkeeperClient client = scene.connect();
        client.watch(WatchSpec.znode("/a")).subscribe().dispose();
        client.watch(WatchSpec.znode("/b")).subscribe(event -> {}).dispose();
        reactor.core.Disposable watching = client.watch(WatchSpec.znode("/c")).subscribe();
        TestServer.Received<Watch> watch = server.expect(Watch.class);
        while (!watch.request.path().equals(ZnodePath.of("/c"))) {
            watch.awaitCancelled();
            watch = server.expect(Watch.class);
        }
        watching.dispose();
        watch.awaitCancelled();
        server.drop();
        other.expect(OpenSession.class).reply(opened(zxid(9), 0, 10));
        CompletableFuture<?> read = call(client.raw().get("/a"));
        other.expect(GetData.class).reply(data(9)); // no watch request precedes the read
        get(read);
    }

    @Test
    void completesWhenTheClientIsClosedAndFailsWhenTheSessionExpires() {
        FluxkeeperClient client = scene.connect();
        StepVerifier.create(client.watch(WatchSpec.znode("/a")))
                .then(() -> server.expect(Watch.class))
                .then(() -> {
                    client.close().subscribe();
                    server.expect(CloseSession.class).reply(new ServerReply.SessionClosed(zxid(2)));
                })
                .expectComplete()
                .verify(SOON);
        assertThatThrownBy(() -> get(call(client.watch(WatchSpec.znode("/a")).next())))
                .isInstanceOf(ClientClosedException.class);

        FluxkeeperClient second = scene.connect(scene.builder().singleSession(), 10);
        StepVerifier.create(second.watch(WatchSpec.znode("/a")))
                .then(() -> server.expect(Watch.class))
                .then(server::stop)
                .then(() -> other.expect(OpenSession.class).refuse(refused(ErrorCode.SESSION_EXPIRED, 9)))
                .expectError(SessionExpiredException.class)
                .verify(SOON);
    }
}
