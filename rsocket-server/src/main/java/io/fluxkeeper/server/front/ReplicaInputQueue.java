package io.fluxkeeper.server.front;

import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.loop.ClientSource;
import io.fluxkeeper.server.loop.Mailbox;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Sends one connection's inputs to the replica in order, so that its close never overtakes its requests. A full mailbox
 * may reject requests. Inputs that must not be lost (demand, cancellations, the close) are held here and retried.
 * Confined to the connection's event loop.
 */
public final class ReplicaInputQueue {
    /** The delay before a held input is offered again. The replica handles thousands of inputs in that time. */
    private static final long RETRY_MILLIS = 2;

    /** An input that waits for room in the mailbox. The input may be updated while it waits. */
    public interface Waiting {
        /** The input's current value. */
        ReplicaInput input();

        /** Called when the mailbox has accepted the input. */
        void onAccepted();
    }

    private final EventLoop loop;
    private final Mailbox mailbox;
    private final Runnable whenDrained;
    private final ClientSource source = new ClientSource();
    private final ArrayDeque<Waiting> held = new ArrayDeque<>();

    /**
     * Creates the input path of one connection.
     *
     * @param whenDrained called when the last held input has been accepted
     */
    public ReplicaInputQueue(EventLoop loop, Mailbox mailbox, Runnable whenDrained) {
        this.loop = loop;
        this.mailbox = mailbox;
        this.whenDrained = whenDrained;
    }

    /** Whether any input is waiting for room in the mailbox. While one is, {@link #offer} returns false. */
    public boolean isHeld() {
        return !held.isEmpty();
    }

    /** Sends the input if possible. Returns false if the mailbox is full or earlier inputs are still held. */
    public boolean offer(ReplicaInput input) {
        return held.isEmpty() && mailbox.client(source, input);
    }

    /** Sends the input, or holds it until the mailbox accepts it. */
    public void send(ReplicaInput input) {
        if (!offer(input)) {
            hold(new Fixed(input));
        }
    }

    /**
     * Tells the replica that the connection has closed. The notification is queued behind all of the connection's
     * requests.
     *
     * @param dropped runs when the replica has dropped the connection's requests
     */
    public void close(long connection, Runnable dropped) {
        Waiting end = new Closed(
                new ReplicaInput.ConnectionClosed(connection), () -> mailbox.afterClientInputs(source, dropped));
        if (offer(end.input())) {
            end.onAccepted();
        } else {
            hold(end);
        }
    }

    /** Keeps an input that the mailbox has just rejected, and retries until the mailbox accepts it. */
    public void hold(Waiting waiting) {
        held.add(waiting);
        if (held.size() == 1) {
            scheduleRetry();
        }
    }

    private void scheduleRetry() {
        Future<?> _ = loop.schedule(this::retryHeld, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void retryHeld() {
        for (Waiting first = held.peek(); first != null; first = held.peek()) {
            if (!mailbox.client(source, first.input())) {
                scheduleRetry();
                return;
            }
            held.remove();
            first.onAccepted();
        }
        whenDrained.run();
    }

    private record Fixed(ReplicaInput input) implements Waiting {
        @Override
        public void onAccepted() {}
    }

    private record Closed(ReplicaInput input, Runnable whenAccepted) implements Waiting {
        @Override
        public void onAccepted() {
            whenAccepted.run();
        }
    }
}
