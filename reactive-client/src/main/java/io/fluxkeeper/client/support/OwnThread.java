package io.fluxkeeper.client.support;

import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A thread that the application cannot keep busy, unlike those of Reactor's shared schedulers. */
public final class OwnThread {
    private OwnThread() {}

    /** The thread may block, and starts with the first task. It is a scheduler so that a simulation can replace it. Dispose of it. */
    public static Scheduler named(String name) {
        return Schedulers.newSingle(
                task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
    }
}
