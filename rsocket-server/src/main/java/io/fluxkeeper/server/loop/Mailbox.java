package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.contract.ReplicaInput;

/**
 * The input of the replica, from any thread; never blocks. It has lanes with limits of their own, served in this order
 * with a quota each: internal, live, log, clients. Inputs of one lane are processed in order; in the clients' lane, those of
 * one connection.
 */
public interface Mailbox {
    /** Ticks, completions of journal and store, links going up and down, connections closing: never refused. */
    void internal(ReplicaInput input);

    /** A message of a peer's live lane. @return false when the lane is full: close that link */
    boolean live(ReplicaInput input);

    /**
     * A frame of a peer's log lane, with its messages in order. Never refused: the link reads no more than it has
     * requested.
     *
     * @param handled called on the replica thread at the end of the drain that has handled the last of them: request the
     *     next frame
     */
    void log(Iterable<? extends ReplicaInput> inputs, Runnable handled);

    /** A client's request. @return false when the lane is full: answer {@code TOO_BUSY}, nothing was taken */
    boolean client(ReplicaInput input);

    /**
     * A request of a connection. Under load, connections take turns, and a full lane still takes a few requests of each. The
     * default is for a mailbox that does not queue.
     */
    default boolean client(ClientSource source, ReplicaInput input) {
        return client(input);
    }

    /** Runs the task once the replica has handled all inputs of that source so far. Never refused. */
    default void afterClientInputs(ClientSource source, Runnable task) {
        task.run();
    }
}
