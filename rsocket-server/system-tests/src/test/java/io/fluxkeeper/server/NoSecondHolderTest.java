package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
import org.junit.jupiter.api.Test;

/** A lock is not granted again while a holder that takes no precautions has it. */
class NoSecondHolderTest {
    /** How long an exit waits for the release, which does not come. */
    private static final Duration BRIEF_EXIT = Duration.ofMillis(500);

    private static SinglePeerEnsemble ensemble;

    @BeforeAll
    static void start() {
        ensemble = new SinglePeerEnsemble();
    }

    @AfterAll
    static void stop() {
        ensemble.close();
    }

    @Test
    void anExitKeepsTheLockOfAnUnreleasedLease() {
        FluxkeeperClient client = ensemble.client();
        Lease lease =
                DistributedLock.of(LockSpec.exclusive("/exit")).acquire(client).block(SOON);

        assertThat(ClientInternals.shutdown(client).closeAtExit(BRIEF_EXIT).block(SOON))
                .isFalse();
        assertThat(ensemble.children("/exit")).hasSize(1);

        lease.release().block(SOON);
        await().until(() -> client.sessionStates().blockFirst(SOON).isLast());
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
