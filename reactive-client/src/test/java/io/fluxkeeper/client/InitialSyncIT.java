package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.data;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.refused;
import static io.fluxkeeper.client.ClientFixture.send;
import static io.fluxkeeper.client.ClientFixture.status;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.protocol.ClientRequest.EnsembleStatus;
import io.fluxkeeper.core.protocol.ClientRequest.GetData;
import io.fluxkeeper.core.protocol.ClientRequest.Sync;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A client without a session syncs once, before its first read. */
class InitialSyncIT {
    @AutoClose
    private final ClientFixture scene = new ClientFixture(1);

    private final TestServer server = scene.server;

    private FluxkeeperClient connect() {
        server.scriptSyncs();
        CompletableFuture<FluxkeeperClient> connecting =
                call(scene.builder().withoutSession().connect());
        server.expect(EnsembleStatus.class).reply(status(1, zxid(1)));
        return get(connecting);
    }

    @Test
    void theFirstReadsShareOneSyncAndLaterOnesNeedNone() {
        FluxkeeperClient client = connect();
        send(client.at("/a").get());
        send(client.at("/b").get());
        TestServer.Received<Sync> sync = server.expect(Sync.class);
        get(call(client.admin().status())); // needs no quorum, so it does not wait

        sync.reply(new ServerReply.Synced(zxid(7)));
        server.expect(GetData.class).reply(data(7));
        server.expect(GetData.class).reply(data(7));
        send(client.at("/c").get());

        assertThat(server.expect(GetData.class).request.stamp()).isEqualTo(new ReadStamp(null, 0, zxid(7)));
    }

    @Test
    void aSyncIsRepeatedAtABusyPeer() {
        CompletableFuture<Znode> read = call(connect().at("/a").get());

        server.expect(Sync.class).refuse(refused(ErrorCode.TOO_BUSY, 1));
        scene.timer.fire(ClientFixture.RETRY_MIN);
        server.expect(Sync.class).reply(new ServerReply.Synced(zxid(7)));
        server.expect(GetData.class).reply(data(7));

        assertThat(get(read).stat().mzxid()).isEqualTo(zxid(7));
    }
}
