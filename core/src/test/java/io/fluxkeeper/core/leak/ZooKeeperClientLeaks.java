package io.fluxkeeper.core.leak;

import static java.util.stream.Collectors.toSet;

import java.util.Set;

/** Finds the ZooKeeper and Curator clients that a test class leaves open. Each has a thread that dials its servers. */
public final class ZooKeeperClientLeaks extends LeakCheck<Thread> {
    @Override
    protected Set<Thread> open() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().contains("-SendThread("))
                .collect(toSet());
    }

    @Override
    protected String describe(Thread thread) {
        return "a ZooKeeper client, with the thread " + thread.getName();
    }

    /** Does nothing, because the thread does not lead to its client. */
    @Override
    protected void close(Thread thread) {}
}
