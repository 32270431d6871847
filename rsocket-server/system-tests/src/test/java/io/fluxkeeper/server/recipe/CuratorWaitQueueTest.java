package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.server.SinglePeerEnsemble;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** Tests that our locks, Curator's recipes and the locks of earlier clients share one wait queue. */
@Tag("slow")
class CuratorWaitQueueTest {
    private static SinglePeerEnsemble scene;
    private static FluxkeeperClient client;
    private static CuratorFramework curator;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** The lock holders, in order of acquisition. */
    private final List<String> holders = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() throws InterruptedException {
        scene = new SinglePeerEnsemble();
        client = scene.lastingClient();
        curator = CuratorFrameworkFactory.newClient(
                scene.server().zooKeeperAddress().orElseThrow().toString(), new RetryForever(100));
        curator.start();
        curator.blockUntilConnected();
    }

    @AfterAll
    static void stop() {
        curator.close();
        scene.close();
    }

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @ParameterizedTest
    @CsvSource({"LATCH,false,3", "SELECTOR,false,1", "MUTEX,false,1", "WRITE,false,3", "READ,false,3", "WRITE,true,3"})
    void nativeAndCuratorClientsAcquireInArrivalOrder(CuratorRecipe recipe, boolean shared, int znodesBehindCurator)
            throws Exception {
        String path = "/turns/" + recipe + shared;
        LockSpec spec = shared ? LockSpec.shared(path) : LockSpec.exclusive(path);
        List<AutoCloseable> line = new ArrayList<>();
        line.add(ours("0", spec));
        await().until(() -> !holders.isEmpty());
        line.add(theirs("1", recipe, path));
        awaitZnodes(path, 2);
        line.add(ours("2", spec));
        awaitZnodes(path, 2 + znodesBehindCurator);
        line.add(theirs("3", recipe, path));
        awaitZnodes(path, 3 + znodesBehindCurator);
        assertThat(DistributedLock.of(path).line(client).blockFirst(SOON)).hasSize(4);

        List<String> expected = new ArrayList<>();
        for (AutoCloseable holder : line) {
            expected.add(Integer.toString(expected.size()));
            await().until(() -> holders.size() >= expected.size());
            assertThat(holders).isEqualTo(expected);
            holder.close();
        }
        scene.expectNothingLeftAt(path);
    }

    @Test
    void nativeAndCuratorReadersShareTheLock() throws Exception {
        try (var first = theirs("0", CuratorRecipe.READ, "/readers")) {
            await().until(() -> holders.size() == 1);
            Lease second = DistributedLock.of(LockSpec.shared("/readers"))
                    .acquire(client)
                    .block(SOON);
            CuratorRecipe.READ.hold(
                    curator,
                    "/readers",
                    () -> assertThat(scene.children("/readers")).hasSize(3));
            second.release().block(SOON);
        }
    }

    @Test
    void curatorWriterDowngradedToReaderKeepsItsQueuePosition() throws Exception {
        InterProcessReadWriteLock lock = new InterProcessReadWriteLock(curator, "/downgrade");
        lock.writeLock().acquire();
        try (var writer = ours("writer", LockSpec.exclusive("/downgrade").heldBy("writer"))) {
            awaitZnodes("/downgrade", 4);
            lock.readLock().acquire();
            lock.writeLock().release();
            awaitZnodes("/downgrade", 4);
            assertThat(DistributedLock.of("/downgrade")
                            .line(client)
                            .blockFirst(SOON)
                            .get(1)
                            .name())
                    .isEqualTo("writer");
            assertThat(holders).isEmpty();
            lock.readLock().release();
            await().until(() -> !holders.isEmpty());
        }
    }

    private AutoCloseable ours(String name, LockSpec spec) {
        return DistributedLock.of(spec)
                .using(client, fence -> Mono.never().doFirst(() -> holders.add(name)))
                .subscribe()::dispose;
    }

    private AutoCloseable theirs(String name, CuratorRecipe recipe, String path) {
        CompletableFuture<Void> leave = new CompletableFuture<Void>().orTimeout(SOON.toSeconds(), TimeUnit.SECONDS);
        Future<?> over = threads.submit(() -> {
            recipe.hold(curator, path, () -> {
                holders.add(name);
                leave.join();
            });
            return null;
        });
        return () -> {
            leave.complete(null);
            over.get();
        };
    }

    private static void awaitZnodes(String path, int count) {
        await().untilAsserted(() -> assertThat(scene.children(path)).hasSize(count));
    }
}
