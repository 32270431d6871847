package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The replica's mailbox. Many threads add inputs, and the replica thread processes them in batches. A batch serves the
 * lanes (see {@link Mailbox}) in rounds, each up to a quota, so that no lane starves.
 *
 * <p>A batch that handles a tick also handles every input that was queued at that time. Sessions are expired at the end
 * of the batch, so a session cannot expire while its heartbeat is still waiting in the mailbox.
 *
 * <p>If a batch exceeds its time slice, clients have queued more work than the replica can do promptly. The mailbox
 * then serves connections round-robin until the backlog is gone. During that time, a batch with a tick needs to handle
 * only one input from each connection. A flood of expensive requests therefore delays neither other clients nor the
 * ticks.
 */
public final class ReplicaMailbox implements Mailbox {
    private static final ReplicaInput TICK = new ReplicaInput.Consensus(new Input.Tick());

    static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The number of inputs that a connection may queue even when the clients' lane is full. */
    static final int INPUTS_ALWAYS_ACCEPTED = 2;

    /** The number of client inputs handled between clock reads. */
    private static final int INPUTS_PER_CLOCK_READ = 16;

    private final LongSupplier nanoTime;
    private final MailboxBounds bounds;
    private final Runnable wakeUp;
    private final QueueLane internal = new QueueLane(Integer.MAX_VALUE);
    private final QueueLane live;
    private final LogLane log = new LogLane();
    private final ClientLane clients;
    /** The placeholder source for client inputs that do not come from a connection. */
    private final ClientSource unattached = new ClientSource();

    private final Lane[] lanes;
    /**
     * Whether a tick is waiting to be handled. Set by the timer, and cleared when the replica handles the tick. Because
     * this is a flag and not a count, a replica that was paused for several ticks handles only one.
     */
    private final AtomicBoolean tickPending = new AtomicBoolean();

    /** Whether the internal lane may hold an {@link Input.LinkUp}. */
    private final AtomicBoolean linkUpPending = new AtomicBoolean();

    /**
     * Creates an empty mailbox.
     *
     * @param wakeUp called on any thread after an input is added; must be cheap and must not block
     */
    public ReplicaMailbox(MailboxBounds bounds, Runnable wakeUp) {
        this(bounds, wakeUp, System::nanoTime);
    }

    ReplicaMailbox(MailboxBounds bounds, Runnable wakeUp, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.bounds = bounds;
        this.wakeUp = wakeUp;
        live = new QueueLane(bounds.liveInputsMax());
        clients = new ClientLane(bounds.clientInputsMax());
        lanes = new Lane[] {internal, live, log, clients};
    }

    /** Signals that one tick time has passed. */
    public void tick() {
        if (tickPending.compareAndSet(false, true)) {
            wakeUp.run();
        }
    }

    @Override
    public void internal(ReplicaInput input) {
        internal.offer(input);
        if (input instanceof ReplicaInput.Consensus consensus && consensus.input() instanceof Input.LinkUp) {
            linkUpPending.set(true);
        }
        wakeUp.run();
    }

    @Override
    public boolean live(ReplicaInput input) {
        return wakeIf(live.offer(input));
    }

    @Override
    public void log(Iterable<? extends ReplicaInput> inputs, Runnable handled) {
        log.put(new LogFrame(inputs.iterator(), handled));
        wakeUp.run();
    }

    @Override
    public boolean client(ReplicaInput input) {
        return wakeIf(clients.offer(new ClientInput(unattached, input), false));
    }

    @Override
    public boolean client(ClientSource source, ReplicaInput input) {
        return offer(source, input, source.waiting() < INPUTS_ALWAYS_ACCEPTED);
    }

    @Override
    public void afterClientInputs(ClientSource source, Runnable task) {
        offer(source, task, true);
    }

    private boolean offer(ClientSource source, Object item, boolean evenIfFull) {
        boolean accepted = clients.offer(new ClientInput(source, item), evenIfFull);
        if (accepted) {
            source.added();
        }
        return wakeIf(accepted);
    }

    private boolean wakeIf(boolean accepted) {
        if (accepted) {
            wakeUp.run();
        }
        return accepted;
    }

    /**
     * Passes one batch of inputs to the handler, on the replica thread.
     *
     * @return the number of inputs handled
     */
    int drain(Consumer<ReplicaInput> handler) {
        int handled = 0;
        boolean moved;
        Consumer<ReplicaInput> fromPeers = message -> afterNewLinks(message, handler);
        clients.beginSlice();
        do {
            if (tickPending.compareAndSet(true, false)) {
                for (Lane lane : lanes) {
                    lane.required = lane.requiredAfterTick();
                }
                handler.accept(TICK);
                handled++;
            }
            moved = false;
            for (Lane lane : lanes) {
                int count = lane.serve(bounds.laneQuota(), lane == live || lane == log ? fromPeers : handler);
                moved |= count > 0;
                handled += count;
            }
        } while (moved && ((handled < bounds.batchInputsMax() && !clients.sliceIsOver) || hasRequiredInputs()));
        return handled;
    }

    /** The replica ignores the messages of a link that it does not know yet, and a peer sends its status only once. */
    private void afterNewLinks(ReplicaInput message, Consumer<ReplicaInput> handler) {
        if (linkUpPending.get() && linkUpPending.getAndSet(false)) {
            internal.serve(internal.size(), handler);
        }
        handler.accept(message);
    }

    /**
     * Notifies the links whose log frames this batch has handled, so that they can grant new credit. Runs on the
     * replica thread after the batch's effects. By then the effects have already woken the links' event loops, so the
     * notification needs no further system call.
     */
    void releaseFrames() {
        log.handled.forEach(Runnable::run);
        log.handled.clear();
    }

    private boolean hasRequiredInputs() {
        for (Lane lane : lanes) {
            if (lane.required > 0) {
                return true;
            }
        }
        return false;
    }

    boolean isEmpty() {
        if (tickPending.get()) {
            return false;
        }
        for (Lane lane : lanes) {
            if (lane.size() > 0) {
                return false;
            }
        }
        return true;
    }

    /** The number of queued inputs, for metrics. The log lane counts frames. */
    public int waiting(LaneName lane) {
        return lanes[lane.ordinal()].size();
    }

    /** The number of inputs rejected because the lane was full. */
    public long refused(LaneName lane) {
        return lanes[lane.ordinal()].refused.get();
    }

    /** The lanes, in the order they are served. */
    public enum LaneName {
        INTERNAL,
        LIVE,
        LOG,
        CLIENTS
    }

    /** One lane. Its size is tracked separately, because ConcurrentLinkedQueue.size() takes linear time. */
    private abstract static class Lane {
        final AtomicInteger size = new AtomicInteger();
        final AtomicLong refused = new AtomicLong();
        /**
         * The number of this lane's inputs that must be handled before the current batch may end. Confined to the
         * replica thread.
         */
        int required;

        int size() {
            return size.get();
        }

        int requiredAfterTick() {
            return size();
        }

        void countRemoved() {
            size.decrementAndGet();
            if (required > 0) {
                required--;
            }
        }

        /**
         * Passes up to {@code quota} inputs to the handler.
         *
         * @return the number of inputs handled
         */
        abstract int serve(int quota, Consumer<ReplicaInput> handler);
    }

    private static final class QueueLane extends Lane {
        private final ConcurrentLinkedQueue<ReplicaInput> queue = new ConcurrentLinkedQueue<>();

        private final int max;

        QueueLane(int max) {
            this.max = max;
        }

        boolean offer(ReplicaInput input) {
            if (size.incrementAndGet() > max) {
                size.decrementAndGet();
                refused.incrementAndGet();
                return false;
            }
            queue.add(input);
            return true;
        }

        @Override
        int serve(int quota, Consumer<ReplicaInput> handler) {
            int count = 0;
            while (count < quota) {
                ReplicaInput input = queue.poll();
                if (input == null) {
                    break; // empty; a producer that is still adding an input will wake the loop afterwards
                }
                countRemoved();
                handler.accept(input);
                count++;
            }
            return count;
        }
    }

    /**
     * An entry of the clients' lane.
     *
     * @param item a {@link ReplicaInput}, or a {@link Runnable} to run in order with the inputs of its source
     */
    private record ClientInput(ClientSource source, Object item) {}

    private final class ClientLane extends Lane {
        private final ConcurrentLinkedQueue<ClientInput> arrived = new ConcurrentLinkedQueue<>();
        private final int max;

        // Confined to the replica thread.
        private final FairQueue<ClientSource, ClientInput> backlog = new FairQueue<>();
        private long sliceStartNanos;
        private int served;
        private boolean sliceIsOver;

        ClientLane(int max) {
            this.max = max;
        }

        boolean offer(ClientInput input, boolean evenIfFull) {
            if (size.incrementAndGet() > max && !evenIfFull) {
                size.decrementAndGet();
                refused.incrementAndGet();
                return false;
            }

            arrived.add(input);
            return true;
        }

        void beginSlice() {
            sliceStartNanos = nanoTime.getAsLong();
            sliceIsOver = false;
            if (backlog.sources() > 0) {
                moveToBacklog();
            }
        }

        private void moveToBacklog() {
            for (ClientInput input = arrived.poll(); input != null; input = arrived.poll()) {
                backlog.add(input.source, input);
            }
        }

        @Override
        int requiredAfterTick() {
            if (backlog.sources() == 0) {
                return size();
            }
            moveToBacklog();
            return backlog.sources();
        }

        @Override
        int serve(int quota, Consumer<ReplicaInput> handler) {
            int count = 0;
            while (count < quota && (!sliceIsOver || required > 0)) {
                ClientInput input = backlog.sources() > 0 ? backlog.poll() : arrived.poll();
                if (input == null) {
                    break; // empty; a producer that is still adding an input will wake the loop afterwards
                }
                countRemoved();
                input.source.taken();
                if (input.item instanceof ReplicaInput request) {
                    handler.accept(request);
                    count++;
                } else {
                    ((Runnable) input.item).run();
                }
                if (++served % INPUTS_PER_CLOCK_READ == 0
                        && !sliceIsOver
                        && nanoTime.getAsLong() - sliceStartNanos > SLICE_NANOS) {
                    endSlice();
                }
            }
            return count;
        }

        private void endSlice() {
            sliceIsOver = true;
            moveToBacklog();
            required = Math.min(required, backlog.sources());
        }
    }

    private record LogFrame(Iterator<? extends ReplicaInput> inputs, Runnable handled) {}

    /** Queues frames, which hold several inputs each. A large frame is served over several rounds. */
    private static final class LogLane extends Lane {
        private final ConcurrentLinkedQueue<LogFrame> queue = new ConcurrentLinkedQueue<>();
        /** The frame being served, or null between frames. Confined to the replica thread. */
        private @Nullable LogFrame current;
        /**
         * The callbacks of the frames handled in this batch. Flow control on the peer links bounds the size of this
         * list.
         */
        private final List<Runnable> handled = new ArrayList<>();

        void put(LogFrame frame) {
            size.incrementAndGet();
            queue.add(frame);
        }

        @Override
        int serve(int quota, Consumer<ReplicaInput> handler) {
            int count = 0;
            while (count < quota) {
                LogFrame frame = current == null ? queue.poll() : current;
                if (frame == null) {
                    break;
                }
                current = frame;
                while (count < quota && frame.inputs().hasNext()) {
                    handler.accept(frame.inputs().next());
                    count++;
                }
                if (frame.inputs().hasNext()) {
                    break;
                }
                current = null;
                countRemoved();
                handled.add(frame.handled());
            }
            return count;
        }
    }
}
