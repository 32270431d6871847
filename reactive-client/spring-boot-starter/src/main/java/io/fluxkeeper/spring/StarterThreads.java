package io.fluxkeeper.spring;

import java.util.concurrent.Executors;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads that deliver changes of configuration, leadership and services. On Reactor's shared ones, a change would wait for the
 * application's blocking calls. This class may change in any release.
 *
 * @hidden
 */
public final class StarterThreads {
    /** Each import, election and stream has at most two tasks at a time, which bounds the threads. A worker keeps its tasks in order. */
    public static final Scheduler SCHEDULER = Schedulers.fromExecutor(
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("fluxkeeper-spring-", 1).daemon().factory()),
            true);

    private StarterThreads() {}
}
