package io.fluxkeeper.testing.simulated;

import java.util.ArrayDeque;
import java.util.random.RandomGenerator;

/**
 * One direction of a TCP-like connection: messages arrive in order, after a delay. During a partition they are held,
 * and the sender notices only through its timeouts.
 */
final class Wire {
    private final Timeline timeline;
    private final Network network;
    private final VirtualLoop from;
    private final VirtualLoop to;
    private final Runnable ended;
    private final ArrayDeque<Message> inFlight = new ArrayDeque<>();
    private boolean deliveryScheduled;
    private boolean closed;

    private record Message(long earliestNanos, Runnable arrival) {}

    Wire(Timeline timeline, Network network, VirtualLoop from, VirtualLoop to, Runnable ended) {
        this.timeline = timeline;
        this.network = network;
        this.from = from;
        this.to = to;
        this.ended = ended;
    }

    boolean touches(VirtualLoop process) {
        return from == process || to == process;
    }

    /** Sends a message, represented by the task that runs at the receiver when the message arrives. */
    void send(Runnable arrival) {
        if (!closed) {
            inFlight.add(new Message(timeline.nanos() + network.distanceNanos(from.machine(), to.machine()), arrival));
            network.sent(from);
            scheduleDelivery();
        }
    }

    /** Closes the wire. Messages that were already sent arrive before the receiver sees the close. */
    void close() {
        send(ended);
        closed = true;
    }

    /** On a wire that trickles, drops the messages that flow control would have kept in the sender's queue. */
    void discardBeyond(int credit) {
        while (!closed && inFlight.size() > credit && network.trickleNanos(from.machine(), to.machine()) > 0) {
            inFlight.removeLast();
        }
    }

    /** Closes the wire, and drops a random number of the latest messages in flight. */
    void reset(RandomGenerator random) {
        if (!closed) {
            for (int lost = random.nextInt(inFlight.size() + 1); lost > 0; lost--) {
                inFlight.removeLast();
            }
            close();
        }
    }

    /** Schedules the delivery of the queued messages. */
    void scheduleDelivery() {
        if (!deliveryScheduled && !inFlight.isEmpty()) {
            deliveryScheduled = true;
            long travelNanos = Math.max(0, inFlight.element().earliestNanos() - timeline.nanos());
            long trickleNanos = network.trickleNanos(from.machine(), to.machine());
            timeline.after(travelNanos + trickleNanos + network.latencyNanos(), this::arrive);
        }
    }

    private void arrive() {
        deliveryScheduled = false;
        if (network.delivers(from.machine(), to.machine())) {
            while (!inFlight.isEmpty() && inFlight.element().earliestNanos() <= timeline.nanos()) {
                to.run(inFlight.remove().arrival());
                if (network.trickleNanos(from.machine(), to.machine()) > 0) {
                    break;
                }
            }
            scheduleDelivery();
            if (closed && inFlight.isEmpty()) {
                network.forget(this);
            }
        }
    }
}
