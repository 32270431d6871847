package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Runs a replica. Each iteration takes a batch of inputs from the mailbox, runs the replica's end-of-batch step, and
 * performs the effects in order. It repeats while there is work, and never blocks.
 *
 * <p>It runs on a serial {@link Executor}: a {@link ReplicaThread} or an event loop ({@link SharedThread}). At most one
 * of its tasks is scheduled at any time.
 */
public final class ReplicaLoop {
    private final ReplicaSteps replica;
    private final ReplicaMailbox mailbox;
    private final Executor executor;
    private final LongSupplier clockMillis;
    private final IntConsumer batchSizes;
    private final PeerFailure failure;
    private final List<ReplicaEffect> effects = new ArrayList<>();

    /**
     * Whether an iteration is scheduled or running. The thread that sets this flag submits the task. Initially true, so
     * that no iteration is submitted before {@link #start}.
     */
    private final AtomicBoolean scheduled = new AtomicBoolean(true);
    /** Performs the effects of each batch. Written once, before the first iteration is submitted. */
    private Consumer<List<ReplicaEffect>> effectExecutor = List::clear;
    /** Set when the peer stops or an iteration fails. No iteration starts afterwards. */
    private volatile boolean stopped;
    /** When the last iteration ended, by {@link System#nanoTime}. Written by the replica thread, read by any. */
    private final AtomicLong lastIterationNanos = new AtomicLong(System.nanoTime());

    private final StallHistory slowIterations = new StallHistory();

    /**
     * The time from which the next stall is measured for {@link #slowIterations}. A thread that wakes the loop sets it
     * to the current time, and so does the replica thread after each measurement.
     */
    private long dueNanos;
    /** The wall clock time of the current batch. Confined to the replica thread. */
    private long nowMillis;

    /**
     * Creates a loop, which runs once {@link #start} is called.
     *
     * @param executor runs one task at a time, in order
     * @param clockMillis the wall clock, read once per batch
     * @param batchSizes receives the size of each non-empty batch, for metrics
     */
    public ReplicaLoop(
            ReplicaSteps replica,
            MailboxBounds bounds,
            Executor executor,
            LongSupplier clockMillis,
            IntConsumer batchSizes,
            PeerFailure failure) {
        this.replica = replica;
        this.mailbox = new ReplicaMailbox(bounds, this::wakeUp);
        this.executor = executor;
        this.clockMillis = clockMillis;
        this.batchSizes = batchSizes;
        this.failure = failure;
    }

    /**
     * When the last iteration ended, by {@link System#nanoTime}. Advances with every tick unless the loop is stalled.
     * Thread-safe.
     */
    public long lastIterationNanos() {
        return lastIterationNanos.get();
    }

    /** Recent slow iterations, each measured from when it was scheduled. */
    public StallHistory slowIterations() {
        return slowIterations;
    }

    public ReplicaMailbox mailbox() {
        return mailbox;
    }

    /**
     * Starts the loop, beginning with the inputs already in the mailbox. Call only once.
     *
     * @param effectExecutor performs the effects of a batch in order; must not keep the list
     */
    public void start(Consumer<List<ReplicaEffect>> effectExecutor) {
        this.effectExecutor = effectExecutor;
        dueNanos = System.nanoTime();
        executor.execute(this::runIteration);
    }

    /** Stops the loop after the current iteration. Queued inputs stay in the mailbox. */
    public void stop() {
        stopped = true;
    }

    private void wakeUp() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            dueNanos = System.nanoTime();
            executor.execute(this::runIteration);
        }
    }

    private void runIteration() {
        if (stopped) {
            return;
        }
        boolean moreToDo;
        try {
            moreToDo = processBatch();
        } catch (Throwable broken) { // a replica in an unknown state must not continue
            stopped = true;
            failure.failed("fluxkeeper-replica", broken);
            return;
        }
        if (moreToDo || !mailbox.isEmpty()) {
            executor.execute(this::runIteration);
            return;
        }
        scheduled.set(false);
        if (!mailbox.isEmpty()) {
            // Wake the loop again: inputs that arrived while the scheduled flag was set did not wake it.
            wakeUp();
        }
    }

    private boolean processBatch() {
        nowMillis = clockMillis.getAsLong();
        int inputs = mailbox.drain(this::handle);
        replica.endOfBatch(effects);
        // Record the stall before the responses are sent, so that the slow request log can report it.
        recordStall();
        effectExecutor.accept(effects);
        effects.clear();
        mailbox.releaseFrames();
        if (inputs > 0) {
            batchSizes.accept(inputs);
        }
        lastIterationNanos.lazySet(recordStall());
        return replica.hasMoreToDo();
    }

    private long recordStall() {
        long now = System.nanoTime();
        slowIterations.add(dueNanos, now);
        dueNanos = now;
        return now;
    }

    private void handle(ReplicaInput input) {
        replica.handle(input, nowMillis, effects);
    }
}
