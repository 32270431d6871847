package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Creates, sets and deletes znodes at a steady rate. It can reconstruct the tree at any zxid from the responses. */
final class PacedWrites implements AutoCloseable {
    static final String TOP = "/load";
    static final int ZNODES = 50_000;

    private static final int UNDER_WAY_MAX = 800;
    private static final long PAUSE_NANOS = 2_000_000;

    /** The state of a znode. */
    record Content(Stat stat, int dataHash) {}

    /** @param content null for a deletion */
    private record Done(Zxid zxid, int znode, @Nullable Content content) {}

    private final FluxkeeperClient client;
    private final SplittableRandom random;
    private final BitSet exists = new BitSet();
    private final Queue<Done> done = new LinkedTransferQueue<>();

    /** Counted separately, because the queue's {@code size()} visits every element. */
    private final AtomicInteger acknowledged = new AtomicInteger();

    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Semaphore room = new Semaphore(UNDER_WAY_MAX);
    private final Thread thread;
    private volatile boolean stopped;

    /** @param writesMax bounds the memory used, since every response is kept */
    PacedWrites(FluxkeeperClient client, int perSecond, int writesMax, long seed) {
        this.client = client;
        this.random = new SplittableRandom(seed);
        thread = new Thread(() -> run(perSecond, writesMax), "paced-writes");
        thread.start();
    }

    private void run(int perSecond, int writesMax) {
        long start = System.nanoTime();
        for (int n = 0; n < writesMax && !stopped && failures.isEmpty(); n++) {
            while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(n) / perSecond) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            room.acquireUninterruptibly();
            write(n < ZNODES ? n : random.nextInt(ZNODES))
                    .doOnNext(write -> acknowledged.incrementAndGet())
                    .doFinally(how -> room.release())
                    .subscribe(done::add, failures::add);
        }
        room.acquireUninterruptibly(UNDER_WAY_MAX);
    }

    /** A tenth of the values have more than 512 bytes, one in 5,000 has 100,000. */
    private Mono<Done> write(int znode) {
        String path = TOP + "/" + znode;
        int kind = random.nextInt(5_000);
        byte[] value = new byte[kind == 0 ? 100_000 : kind < 500 ? random.nextInt(513, 4_000) : random.nextInt(200)];
        random.nextBytes(value);
        int hash = Arrays.hashCode(value);
        if (!exists.get(znode)) {
            exists.set(znode);
            return client.raw()
                    .create(path, value)
                    .map(reply -> new Done(reply.zxid(), znode, new Content(reply.stat(), hash)));
        }
        if (random.nextInt(10) == 0) {
            exists.clear(znode);
            return client.raw().delete(path).map(reply -> new Done(reply.zxid(), znode, null));
        }
        return client.raw()
                .set(path, value)
                .map(reply -> new Done(reply.zxid(), znode, new Content(reply.stat(), hash)));
    }

    int acknowledged() {
        assertThat(failures).isEmpty();
        return acknowledged.get();
    }

    /** Call only after {@link #close}. */
    Map<String, Content> treeAt(Zxid zxid) {
        Map<String, Content> tree = new HashMap<>();
        done.stream()
                .filter(write -> !write.zxid.isAfter(zxid))
                .sorted(Comparator.comparing(Done::zxid))
                .forEachOrdered(write -> tree.compute(TOP + "/" + write.znode, (path, before) -> write.content));
        return tree;
    }

    /** Waits for the outstanding responses. */
    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
        assertThat(failures).isEmpty();
    }
}
