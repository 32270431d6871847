package io.fluxkeeper.testing.simulated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/** Virtual time and all that will happen in it: by time, then in the order in which it was planned. */
final class Timeline {
    /** The time of day at which every run begins. */
    static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

    /** With more tasks at one instant, something is spinning, and time would never pass. */
    private static final int TASKS_AT_ONCE_MAX = 500_000;

    private static final int NOTES_MAX = 200;

    private final Thread thread = Thread.currentThread();
    private final PriorityQueue<Event> later = new PriorityQueue<>();
    private final ArrayDeque<Runnable> atOnce = new ArrayDeque<>();
    private final ArrayDeque<Note> notes = new ArrayDeque<>();

    /** The first one. Other threads set it when they intrude. */
    private final AtomicReference<@Nullable AssertionError> failure = new AtomicReference<>();

    private VirtualLoop current = new VirtualLoop(this, "the test");
    private long nanos;
    private long planned;
    private int tasksAtOnce;
    private long fingerprint;
    private boolean running;
    private boolean over;

    private record Note(long nanos, String text) {}

    /** Something planned; disposing of it calls it off. */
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

    /** A time that a user has given. */
    static long nanosOf(Duration time) {
        if (time.isNegative() || time.toDays() > 365) {
            throw new IllegalArgumentException("a simulated time is zero to 365 days, not " + time);
        }
        return time.toNanos();
    }

    /** Since the beginning. */
    long nanos() {
        return nanos;
    }

    /** The time of day. */
    long millis() {
        return BEGINNING.toEpochMilli() + nanos / 1_000_000;
    }

    /** The process whose code is running. */
    VirtualLoop current() {
        return current;
    }

    /** Runs the task now, as code of that process. */
    void runIn(VirtualLoop process, Runnable task) {
        VirtualLoop before = current;
        current = process;
        try {
            task.run();
        } finally {
            current = before;
        }
    }

    /** Before time passes. */
    void soon(Runnable task) {
        requireOwnThread();
        atOnce.add(task);
    }

    Disposable after(long delayNanos, Runnable task) {
        requireOwnThread();
        Event event = new Event(nanos + Math.min(Math.max(0, delayNanos), Long.MAX_VALUE - nanos), planned++, task);
        later.add(event);
        return event;
    }

    /** Lets things happen until the condition holds, for that long at most. @return whether it holds */
    boolean runUntil(BooleanSupplier condition, long nanosMax) {
        requireOwnThread();
        if (running) {
            throw new IllegalStateException("only the scenario itself can wait, not a program or a callback");
        }
        running = true;
        try {
            long end = nanos + nanosMax;
            settle();
            while (!condition.getAsBoolean()) {
                if (later.isEmpty() || later.element().nanos > end) {
                    nanos = end;
                    return condition.getAsBoolean();
                }
                happen(later.remove());
            }
            return true;
        } finally {
            running = false;
        }
    }

    private void happen(Event event) {
        Runnable task = event.task;
        if (task != null) {
            tasksAtOnce = event.nanos == nanos ? tasksAtOnce : 0;
            nanos = event.nanos;
            fingerprint = 31 * fingerprint + nanos;
            atOnce.add(task);
            settle();
        }
    }

    private void settle() {
        for (Runnable task = atOnce.poll(); task != null; task = atOnce.poll()) {
            if (++tasksAtOnce > TASKS_AT_ONCE_MAX) {
                throw new AssertionError(TASKS_AT_ONCE_MAX
                        + " tasks ran without any time passing: something repeats or retries without a delay");
            }
            task.run();
        }
        if (thread.isInterrupted()) {
            throw new AssertionError("the simulation was interrupted");
        }
        requireNoFailure();
    }

    /** Fails the run, from where an exception would be swallowed. */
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
                    "a simulation has one thread: use Reactor's schedulers, and get them inside the scenario");
            fail("the thread " + Thread.currentThread().getName() + " has called into the simulation", foreign);
            throw foreign;
        }
        if (over) {
            throw new IllegalStateException("this run is over: create clients and programs inside the scenario");
        }
    }

    void end() {
        over = true;
    }

    void note(String text) {
        requireOwnThread();
        if (notes.size() == NOTES_MAX) {
            notes.remove();
        }
        notes.add(new Note(nanos, text));
    }

    /** The last notes, each with its time. */
    List<String> history() {
        return notes.stream()
                .map(note -> String.format(Locale.ROOT, "%9.3f s  %s", note.nanos() / 1e9, note.text()))
                .toList();
    }

    /** Of the times of all events so far: it differs once two runs have gone different ways. */
    long fingerprint() {
        return fingerprint;
    }
}
