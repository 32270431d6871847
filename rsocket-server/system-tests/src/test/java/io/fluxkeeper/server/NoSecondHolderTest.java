package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A lock is not granted again while a holder that takes no precautions has it. */
@Tag("slow")
class NoSecondHolderTest {
    /** How long an exit waits for the release, which does not come. */
    private static final Duration BRIEF_EXIT = Duration.ofMillis(500);

    private static SinglePeerEnsemble ensemble;

    @BeforeAll
    static void start() {
        ensemble = new SinglePeerEnsemble();
        ensemble.client(); // lists the children, also when the tests' clients have closed
    }

    @AfterAll
    static void stop() {
        ensemble.close();
    }

    @Test
    void anExitLeavesTheLockOfAnUnreleasedLeaseToExpire() {
        FluxkeeperClient client = ensemble.client(options -> options.sessionTimeout(Duration.ofSeconds(10)));
        DistributedLock.of(LockSpec.exclusive("/exit")).acquire(client).block(SOON);

        assertThat(ClientInternals.shutdown(client).closeAtExit(BRIEF_EXIT).block(SOON))
                .as("whether the session was closed")
                .isFalse();

        await("the expiry of the session")
                .until(() -> ensemble.children("/exit").isEmpty());
    }

    @Test
    void anExitFreesTheLockOfWorkThatHasStopped() {
        FluxkeeperClient client = ensemble.client();
        Sinks.Empty<Void> running = Sinks.empty();
        DistributedLock.of(LockSpec.exclusive("/led"))
                .using(client, _ -> Mono.fromRunnable(running::tryEmitEmpty).then(Mono.never()))
                .onErrorComplete(ClientClosedException.class)
                .subscribe();
        running.asMono().block(SOON);

        assertThat(ClientInternals.shutdown(client).closeAtExit(SOON).block()).isTrue();
    }

    @Test
    void aSemaphoreOfCuratorAndALockRejectEachOther() throws Exception {
        FluxkeeperClient client = ensemble.client();
        DistributedLock ours = DistributedLock.of(LockSpec.exclusive("/mixed"));
        try (CuratorFramework curator =
                CuratorFrameworkFactory.newClient(ensemble.zooKeeperAddress(), new RetryOneTime(100))) {
            curator.start();
            InterProcessSemaphoreMutex theirs = new InterProcessSemaphoreMutex(curator, "/mixed");

            theirs.acquire();
            assertThatThrownBy(() -> ours.acquire(client).block(SOON)).hasMessageContaining("a semaphore of Curator");
            theirs.release();

            Lease lease = ours.acquire(client).block(SOON);
            assertThatThrownBy(theirs::acquire).isInstanceOf(KeeperException.BadArgumentsException.class);
            lease.release().block(SOON);

            theirs.acquire();
        }
    }
}
