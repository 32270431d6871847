package io.fluxkeeper.testing.simulated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/** The virtual clock and event queue. Events run in time order; ties run in the order in which they were scheduled. */
final class Timeline {
    /** The wall-clock time at which every run begins. */
    static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

    /**
     * The maximum number of tasks at one instant of virtual time. Exceeding it indicates a busy loop, in which time
     * would never advance.
     */
    private static final int TASKS_AT_ONCE_MAX = 500_000;

    private static final int NOTES_MAX = 200;
    private static final int CALLS_MAX = 500;

    private final Thread thread = Thread.currentThread();
    private final PriorityQueue<Event> later = new PriorityQueue<>();
    private final ArrayDeque<Runnable> immediateTasks = new ArrayDeque<>();
    private final ArrayDeque<Note> notes = new ArrayDeque<>();
    /**
     * The clients' recent reads and writes. They are kept apart from {@link #notes}, so that a busy client cannot push
     * the faults out of the history.
     */
    private final ArrayDeque<Note> calls = new ArrayDeque<>();

    /**
     * The first failure of the run. The reference is atomic because other threads may set it: a call into the
     * simulation from the wrong thread is itself a failure.
     */
    private final AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();

    private VirtualLoop current = new VirtualLoop(this, "the test");
    private long nanos;
    private long planned;
    private long noted;
    private int tasksAtOnce;
    private long fingerprint;
    private boolean running;
    private boolean ended;

    private record Note(long nanos, long order, Supplier<String> text) {}

    /** A scheduled task; disposing of it cancels it. */
    private static final class Event implements Comparable<Event>, Disposable {
        private final long nanos;
        private final long order;
        private @Nullable Runnable task;

        Event(long nanos, long order, Runnable task) {
            this.nanos = nanos;
            this.order = order;
            this.task = task;
        }

        @Override
        public int compareTo(Event other) {
            return nanos != other.nanos ? Long.compare(nanos, other.nanos) : Long.compare(order, other.order);
        }

        @Override
        public void dispose() {
            task = null;
        }
    }

    /** Validates a duration given by the user, and converts it to nanoseconds. */
    static long nanosOf(Duration time) {
        if (time.isNegative() || time.toDays() > 365) {
            throw new IllegalArgumentException("a simulated duration must be zero to 365 days, not " + time);
        }
        return time.toNanos();
    }

    /** Returns the virtual time since the start of the run. */
    long nanos() {
        return nanos;
    }

    /** Returns the virtual wall-clock time. */
    long millis() {
        return BEGINNING.toEpochMilli() + nanos / 1_000_000;
    }

    /** The process whose code is running. */
    VirtualLoop current() {
        return current;
    }

    /** Runs the task immediately, in the context of the given process. */
    void runIn(VirtualLoop process, Runnable task) {
        VirtualLoop before = current;
        current = process;
        try {
            task.run();
        } finally {
            current = before;
        }
    }

    /** Queues a task to run before time advances. */
    void soon(Runnable task) {
        requireOwnThread();
        immediateTasks.add(task);
    }

    Disposable after(long delayNanos, Runnable task) {
        requireOwnThread();
        Event event = new Event(nanos + Math.min(Math.max(0, delayNanos), Long.MAX_VALUE - nanos), planned++, task);
        later.add(event);
        return event;
    }

    /**
     * Runs events until the condition holds or the timeout elapses.
     *
     * @return whether the condition holds
     */
    boolean runUntil(BooleanSupplier condition, long nanosMax) {
        requireOwnThread();
        if (running) {
            throw new IllegalStateException("a program or callback tried to wait; only the scenario itself can wait");
        }
        running = true;
        try {
            long end = nanos + nanosMax;
            runImmediateTasks();
            while (!condition.getAsBoolean()) {
                if (later.isEmpty() || later.element().nanos > end) {
                    nanos = end;
                    return condition.getAsBoolean();
                }
                runEvent(later.remove());
            }
            return true;
        } finally {
            running = false;
        }
    }

    private void runEvent(Event event) {
        Runnable task = event.task;
        if (task != null) {
            tasksAtOnce = event.nanos == nanos ? tasksAtOnce : 0;
            nanos = event.nanos;
            fingerprint = 31 * fingerprint + nanos;
            immediateTasks.add(task);
            runImmediateTasks();
        }
    }

    private void runImmediateTasks() {
        for (Runnable task = immediateTasks.poll(); task != null; task = immediateTasks.poll()) {
            if (++tasksAtOnce > TASKS_AT_ONCE_MAX) {
                throw new AssertionError(TASKS_AT_ONCE_MAX
                        + " tasks ran without any time passing; look for a repeat or retry that has no delay");
            }
            task.run();
        }
        if (thread.isInterrupted()) {
            throw new AssertionError("the simulation was interrupted");
        }
        requireNoFailure();
    }

    /** Fails the simulation run. Use this in callbacks, where a thrown exception would be swallowed. */
    void fail(String what, Throwable why) {
        failure.compareAndSet(null, new AssertionError(what + ": " + why, why));
    }

    void requireNoFailure() {
        AssertionError first = failure.get();
        if (first != null) {
            throw first;
        }
    }

    private void requireOwnThread() {
        if (Thread.currentThread() != thread) {
            IllegalStateException foreign = new IllegalStateException(
                    "a simulation has one thread; use only Reactor schedulers that were obtained inside the scenario");
            fail("the thread " + Thread.currentThread().getName() + " has called into the simulation", foreign);
            throw foreign;
        }
        if (ended) {
            throw new IllegalStateException(
                    "this simulation run has ended; create new clients and programs inside the scenario for each run");
        }
    }

    void end() {
        ended = true;
    }

    void note(String text) {
        requireOwnThread();
        add(notes, NOTES_MAX, () -> text);
    }

    /** Records a client's read or write in the history. The text is built only if the history is read. */
    void noteCall(Supplier<String> text) {
        add(calls, CALLS_MAX, text);
    }

    private void add(ArrayDeque<Note> ring, int sizeMax, Supplier<String> text) {
        if (ring.size() == sizeMax) {
            ring.remove();
        }
        ring.add(new Note(nanos, noted++, text));
    }

    /** Returns the recent events and client calls in order, each with its virtual time. */
    List<String> history() {
        return Stream.concat(notes.stream(), calls.stream())
                .sorted(Comparator.comparingLong(Note::order))
                .map(note -> String.format(
                        Locale.ROOT,
                        "%9.3f s  %s",
                        note.nanos() / 1e9,
                        note.text().get()))
                .toList();
    }

    /** Returns a hash of all event times so far. Comparing the hashes of two runs shows whether they diverged. */
    long fingerprint() {
        return fingerprint;
    }
}
