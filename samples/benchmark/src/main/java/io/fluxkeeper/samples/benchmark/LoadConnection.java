package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A connection to one server, with the operations that the workloads use. An operation sends its request only when the
 * returned {@code Mono} is subscribed to.
 */
interface LoadConnection {
    Duration SESSION_TIMEOUT = Duration.ofSeconds(30);

    /** The timeout of each step outside a measurement, such as connecting or creating the znodes. */
    Duration SETUP_TIME = Duration.ofMinutes(2);

    /** The number of requests in flight while creating or deleting the znodes. Well below every server limit. */
    int SETUP_IN_FLIGHT = 64;

    /** Reads from the connected server, without consulting the leader. */
    Mono<?> get(String path);

    Mono<?> set(String path, byte[] value);

    Mono<?> create(String path, byte[] value);

    Mono<?> delete(String path);

    /** Applies the writes atomically, as one multi. */
    Mono<?> transaction(List<Write> writes);

    /** Lists the names of all children, and emits their number. */
    Mono<Long> countChildren(String path);

    /**
     * Watches a znode or its descendants, and emits the zxid or revision of each change. Fails if the library reports
     * that events may be missing.
     *
     * @param onStart called once the watch is active
     */
    Flux<Long> changes(String path, boolean subtree, Runnable onStart);

    /** Acquires the exclusive lock and releases it. */
    Mono<?> lockAndUnlock(String path);

    /**
     * Returns operations that each acquire and release the exclusive lock on the next path. The sources of one
     * connection run concurrently.
     */
    OperationSource locks(Supplier<String> paths);

    /**
     * Opens a queue with at-least-once delivery, and starts a consumer that processes one element at a time.
     *
     * @param onFailure called if the consumer stops with an error
     */
    OpenQueue queue(String path, Consumer<String> work, Consumer<Throwable> onFailure);

    /** Deletes a znode and its descendants, if it exists. */
    Mono<?> clear(String root);

    void close();

    /** One operation of a multi. A delete ignores the value. */
    @SuppressWarnings("ArrayRecordComponent") // the value is never changed or compared
    record Write(Kind kind, String path, byte[] value) {
        enum Kind {
            CREATE,
            SET,
            DELETE
        }
    }

    /** The means to put an element into a queue, and to stop this connection's consumer. */
    record OpenQueue(Function<String, Mono<?>> put, Disposable consumer) {}
}
