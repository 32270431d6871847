package io.fluxkeeper.core.replica.context;

/**
 * A component of a replica that handles one kind of request or one background job. The replica calls these
 * lifecycle hooks on every processor, in a fixed order. Most processors override only a few.
 */
public interface ReplicaProcessor {
    default void tick() {}

    /** Called after all inputs of a batch have been handled. */
    default void endOfBatch() {}

    /** Called when this peer starts serving, as leader or follower. */
    default void leaderFound() {}

    /** Called when this peer stops serving, or when its epoch, role or link to the leader changes. */
    default void leaderLost() {}

    /** Called after a snapshot has replaced the whole state. */
    default void stateReplaced() {}

    default void connectionClosed(long connection) {}
}
