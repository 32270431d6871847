package io.fluxkeeper.samples.benchmark;

import reactor.core.publisher.Mono;

/** Supplies the requests of one slot. Not thread-safe. */
interface OperationSource {
    /** The next request, not subscribed to yet. */
    Mono<?> next();
}
