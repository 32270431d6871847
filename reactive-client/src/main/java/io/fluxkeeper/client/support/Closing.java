package io.fluxkeeper.client.support;

import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Implements {@link AutoCloseable#close} on top of a reactive release. */
public final class Closing {
    private Closing() {}

    /**
     * Starts the release and waits for it, except on an event loop or an interrupted thread.
     *
     * @param release must complete in bounded time, and continue if it is cancelled
     */
    public static void run(Mono<Void> release) {
        if (Schedulers.isInNonBlockingThread() || Thread.currentThread().isInterrupted()) {
            release.subscribe();
        } else {
            release.block();
        }
    }
}
