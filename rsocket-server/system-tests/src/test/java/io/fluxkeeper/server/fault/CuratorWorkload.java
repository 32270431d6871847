package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.CreateMode;

/** A client that runs Curator's recipes concurrently, with Curator's default configuration. */
final class CuratorWorkload implements AutoCloseable {
    /** A thread that is still inside Curator after the close is left behind. */
    private static final Duration BRIEF_JOIN = Duration.ofSeconds(10);

    /** The operations that the client repeats. */
    private enum Work {
        MUTEX,
        READ,
        WRITE,
        LEAD
    }

    /** The resources that the recipes protect. While all sessions are alive, access must be exclusive. */
    static final class Shared {
        private final AtomicInteger holders = new AtomicInteger();
        private final AtomicInteger leaders = new AtomicInteger();

        /** The number of readers. A writer counts as the maximum number of readers. */
        private final AtomicInteger readers = new AtomicInteger();

        private final Queue<String> violations = new ConcurrentLinkedQueue<>();

        private void alone(AtomicInteger inside, int weight, int most, String where) {
            int now = inside.addAndGet(weight);
            if (now > most) {
                violations.add("too many at once " + where + ": " + now);
            }
            LockSupport.parkNanos(INSIDE_NANOS);
            inside.addAndGet(-weight);
        }
    }

    private static final int SESSION_MILLIS = 20_000;
    private static final int CONNECT_MILLIS = 5_000;
    private static final int RETRY_MILLIS = 100;
    private static final int WRITER = 1_000;

    /** Time in the critical section: long enough for another client to enter if exclusion is broken. */
    private static final long INSIDE_NANOS = 2_000_000;

    private final String name;
    private final Shared shared;
    private final CuratorFramework client;
    private final LeaderLatch latch;
    private final LeaderSelector selector;
    private final CuratorCache cache;
    private final PersistentNode node;
    private final long session;
    private final Map<Work, AtomicInteger> done = new EnumMap<>(Work.class);
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    CuratorWorkload(String name, String addresses, Shared shared) throws Exception {
        this.name = name;
        this.shared = shared;
        for (Work work : Work.values()) {
            done.put(work, new AtomicInteger());
        }
        client = CuratorFrameworkFactory.newClient(
                addresses, SESSION_MILLIS, CONNECT_MILLIS, new RetryForever(RETRY_MILLIS));
        client.getConnectionStateListenable().addListener((ignored, state) -> {
            if (state == ConnectionState.LOST) {
                shared.violations.add(name + " lost its session");
            }
        });
        client.start();
        client.blockUntilConnected();
        session = client.getZookeeperClient().getZooKeeper().getSessionId();
        client.create().orSetData().creatingParentsIfNeeded().forPath("/cached/" + name, bytes("0"));
        latch = new LeaderLatch(client, "/latch", name);
        latch.start();
        selector = new LeaderSelector(client, "/selector", new Leading());
        selector.autoRequeue();
        selector.start();
        cache = CuratorCache.build(client, "/cached");
        cache.start();
        node = new PersistentNode(client, CreateMode.EPHEMERAL, false, "/nodes/" + name, bytes(name));
        node.start();
        InterProcessReadWriteLock lock = new InterProcessReadWriteLock(client, "/read-write");
        again(Work.MUTEX, new InterProcessMutex(client, "/mutex"), () -> {
            shared.alone(shared.holders, 1, 1, "in the mutex");
            client.setData()
                    .forPath("/cached/" + name, bytes(done.get(Work.MUTEX).toString()));
        });
        again(Work.READ, lock.readLock(), () -> shared.alone(shared.readers, 1, WRITER - 1, "with a reader"));
        again(Work.WRITE, lock.writeLock(), () -> shared.alone(shared.readers, WRITER, WRITER, "with a writer"));
    }

    private final class Leading extends LeaderSelectorListenerAdapter {
        @Override
        public void takeLeadership(CuratorFramework leading) {
            shared.alone(shared.leaders, 1, 1, "at the head");
            did(Work.LEAD);
        }
    }

    private interface Action {
        void run() throws Exception;
    }

    private void again(Work work, InterProcessLock lock, Action under) {
        Thread thread = new Thread(() -> repeat(work, lock, under), name + "-" + work);
        threads.add(thread);
        thread.start();
    }

    private void repeat(Work work, InterProcessLock lock, Action under) {
        try {
            while (!stopped) {
                lock.acquire();
                try {
                    under.run();
                } finally {
                    lock.release();
                }
                did(work);
            }
        } catch (Exception failed) {
            shared.violations.add(name + " cannot go on with " + work + ": " + failed);
        }
    }

    private void did(Work work) {
        done.getOrDefault(work, new AtomicInteger()).incrementAndGet();
    }

    void beginToCount() {
        done.values().forEach(count -> count.set(0));
    }

    void checkProgress() {
        assertThat(shared.violations).isEmpty();
        assertThat(done)
                .as(name)
                .allSatisfy(
                        (work, count) -> assertThat(count.get()).as("%s", work).isGreaterThan(2));
    }

    void stopWork() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join(SOON);
            assertThat(thread.isAlive()).as(thread.getName()).isFalse();
        }
    }

    /** Checks the conditions that must eventually hold for all clients after a peer is killed. */
    static void checkTogether(List<CuratorWorkload> users, List<Integer> ports) throws Exception {
        assertThat(users.stream().filter(user -> user.latch.hasLeadership())).hasSize(1);
        for (CuratorWorkload user : users) {
            assertThat(user.shared.violations).isEmpty();
            assertThat(user.latch.getParticipants()).hasSize(users.size());
            assertThat(user.client.getZookeeperClient().getZooKeeper().getSessionId())
                    .isEqualTo(user.session);
            assertThat(user.client.checkExists().forPath("/nodes/" + user.name).getEphemeralOwner())
                    .isEqualTo(user.session);
            for (Integer port : ports) { // Curator learns these from /zookeeper/config
                assertThat(user.client.getZookeeperClient().getCurrentConnectionString())
                        .contains(":" + port);
            }
        }
    }

    /** Call only after all writes have stopped. */
    static void checkCaches(List<CuratorWorkload> users) throws Exception {
        for (CuratorWorkload user : users) {
            for (CuratorWorkload other : users) {
                String path = "/cached/" + other.name;
                assertThat(user.cache.get(path).map(ChildData::getData))
                        .hasValue(user.client.getData().forPath(path));
            }
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws Exception {
        stopped = true;
        selector.close();
        latch.close(LeaderLatch.CloseMode.SILENT);
        cache.close();
        node.close();
        client.close();
        for (Thread thread : threads) {
            thread.join(BRIEF_JOIN);
        }
    }
}
