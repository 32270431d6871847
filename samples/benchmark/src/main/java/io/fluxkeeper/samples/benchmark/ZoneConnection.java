package io.fluxkeeper.samples.benchmark;

import reactor.core.publisher.Mono;

/** The further operations that {@link Zones} times. */
interface ZoneConnection extends LoadConnection {
    /** Whether the connected server is the leader. Blocks. */
    boolean isAtLeader();

    /** The strongest read that the library has. */
    Mono<?> linearizableGet(String path);

    /** Calls the listener for each change of the znode, from some moment after this call. */
    void watch(String path, Runnable onChange);
}
