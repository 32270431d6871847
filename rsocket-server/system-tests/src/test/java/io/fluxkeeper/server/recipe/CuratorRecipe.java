package io.fluxkeeper.server.recipe;

import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;

/** A common interface to the Curator recipes that share a wait queue with ours. */
public enum CuratorRecipe {
    LATCH,
    SELECTOR,
    MUTEX,
    WRITE,
    READ;

    /** Acquires the lock or leadership at the path, runs the work, and releases it. */
    public void hold(CuratorFramework curator, String path, Runnable work) throws Exception {
        switch (this) {
            case LATCH -> latch(curator, path, work);
            case SELECTOR -> selector(curator, path, work);
            case MUTEX -> locked(new InterProcessMutex(curator, path), work);
            case WRITE -> locked(new InterProcessReadWriteLock(curator, path).writeLock(), work);
            case READ -> locked(new InterProcessReadWriteLock(curator, path).readLock(), work);
        }
    }

    private static void latch(CuratorFramework curator, String path, Runnable work) throws Exception {
        try (LeaderLatch latch = new LeaderLatch(curator, path, "curator")) {
            latch.start();
            latch.await();
            work.run();
        }
    }

    private static void selector(CuratorFramework curator, String path, Runnable work) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        var listener = new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework leading) {
                if (done.getCount() > 0) {
                    work.run();
                    done.countDown();
                }
            }
        };
        try (LeaderSelector selector = new LeaderSelector(curator, path, listener)) {
            selector.autoRequeue(); // the selector leaves the queue on connection loss
            selector.start();
            done.await();
        }
    }

    private static void locked(InterProcessLock lock, Runnable work) throws Exception {
        lock.acquire();
        try {
            work.run();
        } finally {
            lock.release();
        }
    }
}
