package io.fluxkeeper.server.front;

import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.loop.ClientSource;
import io.fluxkeeper.server.loop.Mailbox;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The messages of one connection to the replica, in order, so that its end never overtakes its requests. Requests may
 * find no room. Whatever must get through (demand, cancellations, the end) is held here until there is room. Used on
 * the connection's event loop.
 */
public final class ReplicaLane {
    /** How long to wait before trying the mailbox again, which processes thousands of inputs in that time. */
    private static final long RETRY_MILLIS = 2;

    /** A message that waits for room, and may change meanwhile. */
    public interface Waiting {
        /** As it stands now. */
        ReplicaInput input();

        /** The replica has it. */
        void told();
    }

    private final EventLoop loop;
    private final Mailbox mailbox;
    private final Runnable free;
    private final ClientSource source = new ClientSource();
    private final ArrayDeque<Waiting> held = new ArrayDeque<>();

    /** @param free called when nothing is held any more */
    public ReplicaLane(EventLoop loop, Mailbox mailbox, Runnable free) {
        this.loop = loop;
        this.mailbox = mailbox;
        this.free = free;
    }

    /** Whether something is waiting; until then, offers are refused. */
    public boolean isHeld() {
        return !held.isEmpty();
    }

    /** @return false if there was no room, and it was not accepted */
    public boolean offer(ReplicaInput input) {
        return held.isEmpty() && mailbox.client(source, input);
    }

    /** Always accepts it. */
    public void tell(ReplicaInput input) {
        if (!offer(input)) {
            hold(new Fixed(input));
        }
    }

    /**
     * Reports the end of the connection, behind everything that it asked.
     *
     * @param dropped run when the replica has dropped the connection's requests
     */
    public void close(long connection, Runnable dropped) {
        Waiting end = new Closed(
                new ReplicaInput.ConnectionClosed(connection), () -> mailbox.afterClientInputs(source, dropped));
        if (offer(end.input())) {
            end.told();
        } else {
            hold(end);
        }
    }

    /** Like {@link #tell}, for a request that found no room. */
    public void hold(Waiting waiting) {
        held.add(waiting);
        if (held.size() == 1) {
            tellHeldLater();
        }
    }

    private void tellHeldLater() {
        Future<?> unused = loop.schedule(this::tellHeld, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tellHeld() {
        for (Waiting first = held.peek(); first != null; first = held.peek()) {
            if (!mailbox.client(source, first.input())) {
                tellHeldLater();
                return;
            }
            held.remove();
            first.told();
        }
        free.run();
    }

    private record Fixed(ReplicaInput input) implements Waiting {
        @Override
        public void told() {}
    }

    private record Closed(ReplicaInput input, Runnable whenTold) implements Waiting {
        @Override
        public void told() {
            whenTold.run();
        }
    }
}
