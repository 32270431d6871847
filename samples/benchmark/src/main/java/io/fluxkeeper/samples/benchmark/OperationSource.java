package io.fluxkeeper.samples.benchmark;

import reactor.core.publisher.Mono;

/** Supplies a sequence of requests, of which one is in flight at a time. Not thread-safe. */
interface OperationSource {
    /** Returns the next request, which is sent when the caller subscribes. */
    Mono<?> next();
}
