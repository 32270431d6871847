package io.fluxkeeper.samples.benchmark;

import java.util.List;
import java.util.SplittableRandom;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import reactor.core.publisher.Flux;

/** The znodes of {@link Tail}, and the multis that create them and fill the servers' logs. */
record TailTree(int keys) {
    private static final int OPERATIONS_PER_MULTI = 500;
    private static final int KEYS_PER_BLOB = 100;
    private static final byte[] SMALL = new byte[100];
    private static final byte[] BLOB = new byte[2_000];

    /** Fills the undo log's first 128 MiB, and the change log. Sets cannot, since the undo log skips most brief values. */
    private static final int REPLACEMENTS = 600_000;

    /** The rest of the undo log's room is twice the tree's size, and so is a minute's allowance for sets. The excess makes up for the briefest values, which it skips. */
    private static final double SETS_PER_KEY = 2.6;

    static byte[] value(int key) {
        return (key + 1) % KEYS_PER_BLOB == 0 ? BLOB : SMALL;
    }

    Flux<List<Op>> parents() {
        return new LargeTree(keys).parents().map(path -> create(path, SMALL)).buffer(OPERATIONS_PER_MULTI);
    }

    Flux<List<Op>> leaves() {
        return Flux.range(0, keys)
                .map(key -> create(LargeTree.path(key), value(key)))
                .buffer(OPERATIONS_PER_MULTI);
    }

    /** Scattered writes, which are the same for every service. Each multi leaves the tree complete. */
    Flux<List<Op>> burst() {
        SplittableRandom random = new SplittableRandom(Keys.SEED).split();
        return Flux.range(0, REPLACEMENTS + sets())
                .concatMapIterable(number -> {
                    int key = random.nextInt(keys);
                    return number < REPLACEMENTS
                            ? List.of(Op.delete(LargeTree.path(key), -1), create(LargeTree.path(key), value(key)))
                            : List.of(Op.setData(LargeTree.path(key), value(key), -1));
                })
                .buffer(OPERATIONS_PER_MULTI);
    }

    long burstOperations() {
        return 2L * REPLACEMENTS + sets();
    }

    private int sets() {
        return (int) (SETS_PER_KEY * keys);
    }

    private static Op create(String path, byte[] value) {
        return Op.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
}
