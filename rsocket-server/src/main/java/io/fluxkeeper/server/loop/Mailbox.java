package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.contract.ReplicaInput;

/**
 * The replica's input queue. Thread-safe and non-blocking. It consists of four queues, called lanes, with separate
 * limits. They are served in this order, each up to a quota: internal, live, log, clients. Inputs are processed in
 * order within a lane; in the clients' lane, only within each connection.
 */
public interface Mailbox {
    /** Queues a tick, a journal or store completion, a link event or a connection close. Never rejected. */
    void internal(ReplicaInput input);

    /**
     * Queues a peer message from a link's live lane: a ping, a vote, a session heartbeat or a forwarded request.
     *
     * @return false if the lane is full; the caller must then close the link
     */
    boolean live(ReplicaInput input);

    /**
     * Queues the messages of one frame from a peer's log lane, in order. Never rejected, because the link's credit
     * bounds the frames.
     *
     * @param handled called on the replica thread after the batch that handled the last message, so that the link can
     *     request the next frame
     */
    void log(Iterable<? extends ReplicaInput> inputs, Runnable handled);

    /**
     * Queues a client request.
     *
     * @return false if the lane is full and the request was not queued; respond with {@code TOO_BUSY}
     */
    boolean client(ReplicaInput input);

    /**
     * Queues a request from a connection. Under load, connections are served round-robin, and a full lane still accepts
     * a few requests from each. The default implementation suits a mailbox that does not queue.
     */
    default boolean client(ClientSource source, ReplicaInput input) {
        return client(input);
    }

    /** Runs the task once the replica has handled all earlier inputs of the source. Never rejected. */
    default void afterClientInputs(ClientSource source, Runnable task) {
        task.run();
    }
}
