package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.stat;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.Multi;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests a lock whose znode is created but whose create response is lost. */
class LockLostResponseIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final ZnodePath NODE = ZnodePath.of("/a/lock-0000000000");

    private final ClientFixture scene = new ClientFixture(1);
    private TestServer.Received<RecipeRequest.Lock> taking;
    private Disposable call;

    @BeforeEach
    void takeAPlace() {
        FluxkeeperClient client = scene.connect(scene.builder().requestTimeout(TIMEOUT), 10);
        call = DistributedLock.of(LockSpec.exclusive("/a")).acquire(client).subscribe();
        taking = scene.server.expect(RecipeRequest.Lock.class);
    }

    @AfterEach
    void close() {
        scene.close();
    }

    /** Times out the create. The client then sends one more write and looks for the znode after it. */
    private void loseTheAnswer() {
        scene.timer.advance(TIMEOUT.plusMillis(200)); // short enough not to time out the next write
        TestServer.Received<Multi> next = scene.server.expect(Multi.class);
        assertThat(next.request.operations()).containsExactly(new Operation.Check(ZnodePath.ROOT, -1));
        next.reply(new ServerReply.MultiDone(zxid(3), List.of(new OperationResult.Checked())));
        TestServer.Received<ClientRequest.Observe> looking = scene.server.expect(ClientRequest.Observe.class);
        byte[] data = taking.request.nodeData();
        looking.send(new WatchItem.Reset(zxid(3)));
        looking.send(new WatchItem.Present(zxid(3), ZnodePath.of("/a"), stat(1), null));
        looking.send(new WatchItem.Present(zxid(3), NODE, stat(2), data));
        looking.send(new WatchItem.Present(zxid(3), ZnodePath.of(NODE + "9"), stat(3), new byte[] {1}));
        looking.send(new WatchItem.Exact(zxid(3)));
    }

    private void expectDeletion() {
        assertThat(scene.server.expect(Multi.class).request.operations())
                .containsExactly(new RecipeOperation.Unlock(ZnodePath.of("/a"), zxid(2)));
    }

    @Test
    void lockNodeIsDeletedAfterALostResponseIfAcquireWasCancelled() {
        call.dispose();
        loseTheAnswer();
        expectDeletion();
    }

    @Test
    void lockNodeIsDeletedIfTheResponseArrivesAfterCancellation() {
        call.dispose();
        taking.send(new RecipeItem.Granted(zxid(2), zxid(2), List.of(NODE)));

        expectDeletion();
    }
}
