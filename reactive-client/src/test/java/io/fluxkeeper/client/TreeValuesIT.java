package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.zxid;
import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest.Observe;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** A setting emits only values that its subtree has held. */
class TreeValuesIT {

    record Login(String name, String password) {}

    private final ClientFixture scene = new ClientFixture(1);
    private final FluxkeeperClient client = scene.connect();
    private final Setting<Login> setting = Setting.of("/db", Login.class);

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void aSlowSubscriberNeverSeesHalfATransaction() {
        expectTheOldValueAfter(new WatchItem.Changed(
                zxid(6),
                0,
                false,
                EventType.DATA_CHANGED,
                ZnodePath.of("/db/name"),
                ClientFixture.stat(6),
                ZnodeData.text("bob")));
    }

    @Test
    void aSlowSubscriberNeverSeesHalfAReload() {
        expectTheOldValueAfter(new WatchItem.Reset(zxid(6)), present(6, "/db", ""), present(6, "/db/name", "bob"));
    }

    private void expectTheOldValueAfter(WatchItem... unfinished) {
        StepVerifier.create(setting.treeValues(client), 0)
                .then(() -> {
                    TestServer.Received<Observe> observe = load(present(5, "/db/password", "secret"));
                    List.of(unfinished).forEach(observe::send);
                    observe.send(new WatchItem.Bookmark(zxid(7))); // shows when the client has handled the other items
                    await().until(() -> client.lastSeen().equals(zxid(7)));
                })
                .thenRequest(1)
                .expectNext(new Login("ann", "secret"))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void aDamagedValueIsInvalidAndNotEmpty() {
        List<Object> seen = new CopyOnWriteArrayList<>();
        setting.whenInvalid(invalid -> seen.add(invalid.getMessage()))
                .treeValues(client)
                .subscribe(seen::add);
        Stat lost = new Stat(zxid(3), zxid(3), 1, 1, 0, 0, 0, SessionId.NONE, 9, 0, zxid(3));

        load(new WatchItem.Present(zxid(5), ZnodePath.of("/db/password"), lost, null));

        await().until(() -> !seen.isEmpty());
        assertThat(seen).containsExactly("/db has damaged data at /db/password");
    }

    /** With credit for only a few events per round trip, a recipe falls ever further behind a busy writer. */
    @Test
    void eventsAreRequestedInBatches() {
        setting.treeValues(client).subscribe();
        scene.server.expect(Observe.class).awaitDemand(258);
    }

    private TestServer.Received<Observe> load(WatchItem password) {
        TestServer.Received<Observe> observe = scene.server.expect(Observe.class);
        observe.send(new WatchItem.Reset(zxid(5)));
        observe.send(present(5, "/db", ""));
        observe.send(present(5, "/db/name", "ann"));
        observe.send(password);
        observe.send(new WatchItem.Exact(zxid(5)));
        return observe;
    }

    private static WatchItem present(long counter, String path, String text) {
        return new WatchItem.Present(
                zxid(counter), ZnodePath.of(path), ClientFixture.stat(counter), ZnodeData.text(text));
    }
}
