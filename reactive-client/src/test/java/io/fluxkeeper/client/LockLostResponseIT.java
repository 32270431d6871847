package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.stat;
import static io.fluxkeeper.client.ClientFixture.zxid;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ClientRequest.Multi;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Sinks;

/** Tests a lock whose znode is created but whose create response is lost, on an ensemble without the lock operation. */
class LockLostResponseIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ClientFixture scene = new ClientFixture(1);
    private final Sinks.One<Lease> granted = Sinks.one();
    private TestServer.Received<Multi> taking;
    private Disposable call;

    @BeforeEach
    void takeAPlace() {
        FluxkeeperClient client = scene.connect(scene.builder().requestTimeout(TIMEOUT), 10);
        call = DistributedLock.of(LockSpec.exclusive("/a")).acquire(client).subscribe(granted::tryEmitValue);
        scene.rejectRecipeOperation(); // the stream
        scene.rejectRecipeOperation(); // its write, which the client then sends alone

        scene.server.expect(ClientRequest.Exists.class).reply(new ServerReply.Existence(zxid(1), stat(1)));
        taking = scene.server.expect(Multi.class);
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private String path() {
        return ((Operation.Create) taking.request.operations().get(0)).path() + "0000000000";
    }

    /** Times out the create. The client then sends one more write and looks for the znode after it. */
    private void loseTheAnswer() {
        scene.timer.advance(TIMEOUT.plusMillis(200)); // short enough not to time out the next write
        TestServer.Received<Multi> next = scene.server.expect(Multi.class);
        assertThat(next.request.operations()).containsExactly(new Operation.Check(ZnodePath.ROOT, -1));
        next.reply(new ServerReply.MultiDone(zxid(3), List.of(new OperationResult.Checked())));
        TestServer.Received<ClientRequest.Observe> looking = scene.server.expect(ClientRequest.Observe.class);
        byte[] data = ((Operation.Create) taking.request.operations().get(0)).data();
        looking.send(new WatchItem.Reset(zxid(3)));
        looking.send(new WatchItem.Present(zxid(3), ZnodePath.of("/a"), stat(1), null));
        looking.send(new WatchItem.Present(zxid(3), ZnodePath.of(path()), stat(2), data));
        looking.send(new WatchItem.Present(zxid(3), ZnodePath.of(path() + "9"), stat(3), new byte[] {1}));
        looking.send(new WatchItem.Exact(zxid(3)));
    }

    private void expectDeletion() {
        assertThat(scene.server.expect(Multi.class).request.operations())
                .containsExactly(new Operation.Delete(ZnodePath.of(path()), -1));
    }

    @Test
    void lockNodeIsRecoveredAfterALostResponseAndTheLockIsAcquired() {
        loseTheAnswer();
        String name = ZnodePath.of(path()).name();
        scene.server
                .expect(ClientRequest.Children.class)
                .reply(new ServerReply.ChildNames(zxid(3), List.of(name), false, stat(1)));
        Lease lease = granted.asMono().block(Duration.ofSeconds(30));
        assertThat(lease.fence().number()).isEqualTo(zxid(2).value());
        assertThat(scene.server.expect(ClientRequest.Watch.class).request.path().value())
                .as("the holder looks after its place")
                .isEqualTo(path());
        lease.release().subscribe();
        expectDeletion();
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
        taking.reply(new ServerReply.MultiDone(
                zxid(2), List.of(new OperationResult.Created(ZnodePath.of(path()), stat(2)))));
        expectDeletion();
    }
}
