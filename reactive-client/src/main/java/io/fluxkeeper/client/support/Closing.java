package io.fluxkeeper.client.support;

import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Implements {@link AutoCloseable#close} on top of a reactive release. */
public final class Closing {
    private Closing() {}

    /**
     * Starts the release and blocks until it completes. On an event loop or an interrupted thread, only starts the
     * release.
     *
     * @param release must complete in bounded time, and must keep running even if its subscription is cancelled
     */
    public static void run(Mono<Void> release) {
        if (Schedulers.isInNonBlockingThread() || Thread.currentThread().isInterrupted()) {
            release.subscribe();
        } else {
            release.block();
        }
    }
}
