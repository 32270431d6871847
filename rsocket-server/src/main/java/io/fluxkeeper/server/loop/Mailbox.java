package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.contract.ReplicaInput;

/**
 * The replica's input queue. Thread-safe and non-blocking. It consists of four queues, called lanes, with separate
 * limits. The replica takes up to a quota of inputs from each lane in this order: internal, live, log, clients. The
 * first three lanes are FIFO. The clients' lane keeps each connection's inputs in order, but may reorder the inputs of
 * different connections. No message of a peer overtakes the input that says that its link is up.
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
     * Queues the messages of one frame from a peer's log lane, in order. The frame is never rejected, because the
     * link's flow control already limits how many frames the peer can send.
     *
     * @param handled lets the link request the next frame. Called on the replica thread, at the end of the batch that
     *     handles the frame's last message
     */
    void log(Iterable<? extends ReplicaInput> inputs, Runnable handled);

    /**
     * Queues a client request.
     *
     * @return false if the lane is full and the request was not queued; respond with {@code TOO_BUSY}
     */
    boolean client(ReplicaInput input);

    /**
     * Queues a request from a connection. Under load, connections are served round-robin, and each connection may queue
     * a few requests even when the lane is full. The default implementation ignores the source, which is enough for a
     * mailbox that handles inputs immediately.
     */
    default boolean client(ClientSource source, ReplicaInput input) {
        return client(input);
    }

    /** Runs the task once the replica has handled all earlier inputs of the source. Never rejected. */
    default void afterClientInputs(ClientSource source, Runnable task) {
        task.run();
    }
}
