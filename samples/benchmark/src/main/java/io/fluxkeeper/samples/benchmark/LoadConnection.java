package io.fluxkeeper.samples.benchmark;

import java.time.Duration;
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

    /** Acquires the exclusive lock and releases it. */
    Mono<?> lockAndUnlock(String path);

    /** Deletes a znode and its children, if it exists. */
    Mono<?> clear(String root);

    void close();
}
