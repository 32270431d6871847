package io.fluxkeeper.server;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads that stand in for a peer's threads. */
public final class TestThreads {
    private TestThreads() {}

    /** Uses a lock-free queue, because event loops submit tasks here and BlockHound would report the default queue. */
    public static ExecutorService single(String name) {
        return new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new LinkedTransferQueue<>(), task -> new Thread(task, name));
    }
}
