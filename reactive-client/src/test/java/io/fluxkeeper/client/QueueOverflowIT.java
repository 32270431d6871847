package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A queue stays in order when its directory's 32-bit counter overflows, on an ensemble without the enqueue operation. */
class QueueOverflowIT {
    private static final int REQUESTS_MAX = 20;

    @AutoClose
    private final ClientFixture scene = new ClientFixture(1);

    private boolean switchRecorded;

    /** Answers the requests of a put up to the create. */
    private TestServer.Received<ClientRequest> put(int cversion, int dataLength) {
        ClientFixture.send(SharedQueue.of("/q", String.class).put(scene.connect(), "a"));
        scene.rejectRecipeOperation();
        Stat directory = new Stat(zxid(1), zxid(1), 1, 1, 0, cversion, 0, SessionId.NONE, dataLength, 0, zxid(1));
        for (int i = 0; i < REQUESTS_MAX; i++) {
            TestServer.Received<ClientRequest> next = scene.server.expect(ClientRequest.class);
            if (next.request instanceof ClientRequest.Create) {
                return next;
            }
            boolean write = next.request instanceof ClientRequest.SetData;
            switchRecorded |= write;
            next.reply(write ? ClientFixture.dataSet(2) : new ServerReply.Existence(zxid(2), directory));
        }
        throw new AssertionError("the put created no element");
    }

    @ParameterizedTest
    @CsvSource({"2147483646,0", "-2,0", "10,1"})
    void queueSwitchesToLongNumbersForGood(int cversion, int dataLength) {
        ClientRequest.Create create = (ClientRequest.Create) put(cversion, dataLength).request;
        assertThat(create.path()).isGreaterThan("/q/ready/500-2147483647");
        assertThat(create.options()).contains(CreateOption.LONG_SEQUENCE);
        assertThat(switchRecorded).isEqualTo(dataLength == 0);
    }

    @Test
    void queueThatHasOverflowedSwitchesAfterOnePut() {
        put(10, 0)
                .reply(new ServerReply.Created(
                        zxid(3), ZnodePath.of("/q/ready/500--2147483643"), ClientFixture.stat(3)));
        assertThat(scene.server.expect(ClientRequest.SetData.class).request.path())
                .isEqualTo(ZnodePath.of("/q/ready"));
    }
}
