package io.fluxkeeper.samples.benchmark;

import java.util.List;
import java.util.SplittableRandom;

/** The znode paths that the workloads read and write. All clients use the same paths. A {@link LargeTree} has its own. */
final class Keys {
    static final String ROOT = "/fluxkeeper-benchmark";

    /** The znode that watchers watch, and the parent of their keys. It keeps the set-up's writes to the root from them. */
    static final String WATCHED = ROOT + "/watched";

    static final long SEED = 42;

    private static final int READS_OF_TEN = 9;

    private final String[] paths;

    Keys(Options options) {
        String parent = options.workload.hasWatchers() ? WATCHED : ROOT;
        paths = new String[options.workload.hasLargeTree() ? 0 : options.keys];
        for (int i = 0; i < paths.length; i++) {
            paths[i] = parent + "/key-" + i;
        }
    }

    List<String> all() {
        return List.of(paths);
    }

    /** Picks a path uniformly at random. */
    String any(SplittableRandom random) {
        return paths[random.nextInt(paths.length)];
    }

    /** Decides whether the next operation of the mixed workload is a read. */
    static boolean isRead(SplittableRandom random) {
        return random.nextInt(10) < READS_OF_TEN;
    }
}
