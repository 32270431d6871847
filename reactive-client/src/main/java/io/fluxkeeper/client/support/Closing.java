package io.fluxkeeper.client.support;

import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Implements the blocking {@link AutoCloseable#close} for resources that are released by subscribing to a {@code Mono}.
 */
public final class Closing {
    private Closing() {}

    /**
     * Subscribes to {@code release}, which frees a resource, and blocks until it completes. On an event loop or an
     * interrupted thread, only starts the release.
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
