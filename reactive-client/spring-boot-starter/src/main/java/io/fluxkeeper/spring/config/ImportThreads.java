package io.fluxkeeper.spring.config;

import java.util.concurrent.Executors;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The threads that update imported configuration. On Reactor's shared ones, an update would wait for the application's blocking calls. */
final class ImportThreads {
    /** Each import has at most two tasks at a time, which bounds the threads. Idle threads end. */
    static final Scheduler SCHEDULER = Schedulers.fromExecutor(Executors.newCachedThreadPool(
            Thread.ofPlatform().name("fluxkeeper-import-", 1).daemon().factory()));

    private ImportThreads() {}
}
