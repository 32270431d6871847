package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.stat;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** The typed streams show a deletion that has left the change log, and so causes no event. */
class TypedZnodeIT {

    private final ClientFixture fixture = new ClientFixture(1);
    private final TypedZnode<Integer> znode = fixture.connect().at("/p").as(Integer.class);
    private TestServer.Received<ClientRequest.Observe> observe;

    @AfterEach
    void close() {
        fixture.close();
    }

    private void sendState(long counter, String... paths) {
        observe = observe == null ? fixture.server.expect(ClientRequest.Observe.class) : observe;
        observe.send(new WatchItem.Reset(zxid(counter)));
        for (String path : paths) {
            observe.send(new WatchItem.Present(zxid(counter), ZnodePath.of(path), stat(2), ZnodeData.text("7")));
        }
        observe.send(new WatchItem.Exact(zxid(counter)));
    }

    @Test
    void valuesSurviveAReset() {
        StepVerifier.create(znode.values())
                .then(() -> sendState(5, "/p"))
                .expectNext(Optional.of(7))
                .then(() -> {
                    sendState(6, "/p");
                    sendState(7);
                    for (int check = 0; check < 2; check++) { // whether the znode is only hidden
                        fixture.server.expect(ClientRequest.Exists.class).refuse(refused(ErrorCode.NO_NODE, 7));
                    }
                })
                .expectNext(Optional.empty())
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void childValuesSurviveAReset() {
        StepVerifier.create(znode.childValues())
                .then(() -> sendState(5, "/p", "/p/a", "/p/b"))
                .expectNext(Map.of("a", 7, "b", 7))
                .then(() -> sendState(6, "/p", "/p/b"))
                .expectNext(Map.of("b", 7))
                .thenCancel()
                .verify(SOON);
    }
}
