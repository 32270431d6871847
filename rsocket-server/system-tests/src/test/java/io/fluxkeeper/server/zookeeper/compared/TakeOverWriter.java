package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** A session that owns an ephemeral znode and a watch, and keeps creating znodes. */
final class TakeOverWriter implements AutoCloseable {
    private static final long PACE_MILLIS = 5;

    private final ZooKeeper client;
    private final String root;
    private final Stat ephemeral = new Stat();
    private final List<String> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final CountDownLatch watchFired = new CountDownLatch(1);
    private final FutureTask<Void> writing = new FutureTask<>(this::write);
    private volatile boolean stopped;

    TakeOverWriter(ZooKeeper client) throws Exception {
        this.client = client;
        root = client.create("/writer-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
        client.create(root + "/alive", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, ephemeral);
        client.exists(root, event -> {
            if (event.getPath() != null) {
                watchFired.countDown();
            }
        });
        new Thread(writing, "writer").start();
    }

    private Void write() throws Exception {
        long last = System.nanoTime();
        for (int next = 0; !stopped; next++) {
            try {
                client.create(root + "/" + next, new byte[100], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                long now = System.nanoTime();
                longestPauseNanos.accumulateAndGet(now - last, Math::max);
                last = now;
                acknowledged.add(Integer.toString(next));
            } catch (KeeperException.ConnectionLossException unknown) {
                // The znode may or may not exist.
            }
            Thread.sleep(PACE_MILLIS);
        }
        return null;
    }

    void awaitProgress() throws Exception {
        int before = acknowledged.size();
        await().atMost(SOON).until(() -> writing.isDone() || acknowledged.size() > before + 10);
        if (writing.isDone()) {
            writing.get();
        }
    }

    /** Returns the longest time between two acknowledgements since the last call. */
    Duration longestPause() {
        return Duration.ofNanos(longestPauseNanos.getAndSet(0));
    }

    void assertNothingLost() throws Exception {
        awaitProgress();
        stopped = true;
        writing.get();
        Set<String> missing = new HashSet<>(acknowledged);
        client.getChildren(root, false).forEach(missing::remove);
        assertThat(missing).as("lost writes").isEmpty();
        assertThat(client.exists(root + "/alive", false)).isEqualTo(ephemeral);
        assertThat(ephemeral.getEphemeralOwner()).isEqualTo(client.getSessionId());
        assertThat(watchFired.getCount()).isOne();
        client.setData(root, new byte[1], -1);
        assertThat(watchFired.await(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        client.close();
    }
}
