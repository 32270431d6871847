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
    private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
    private boolean deliveryScheduled;
    private boolean closed;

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
            inFlight.add(arrival);
            network.sent(from);
            scheduleDelivery();
        }
    }

    /** Closes the wire. Messages that were already sent arrive before the receiver sees the close. */
    void close() {
        send(ended);
        closed = true;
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
            timeline.after(network.latencyNanos(), this::arrive);
        }
    }

    private void arrive() {
        deliveryScheduled = false;
        if (network.connects(from.machine(), to.machine())) {
            while (!inFlight.isEmpty()) {
                to.run(inFlight.remove());
            }
            if (closed) {
                network.forget(this);
            }
        }
    }
}
