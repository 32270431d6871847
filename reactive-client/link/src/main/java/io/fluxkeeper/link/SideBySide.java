package io.fluxkeeper.link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Tries several ways to a goal side by side, like Happy Eyeballs (RFC 8305, section 5): the next one starts as soon as
 * one has failed, or has had its head start without an answer. The first to succeed is kept, and the others are
 * cancelled. So an unresponsive way only costs its head start. Confined to one thread, on which everything passed in
 * must call back, and not from within the call.
 *
 * @param <W> a way
 * @param <R> what it leads to
 */
public final class SideBySide<W, R> implements Disposable {
    /** Tries one way. Calls exactly one of the two, or none after the returned handle has been disposed of. */
    @FunctionalInterface
    public interface Attempt<W, R> {
        Disposable begin(W way, Consumer<R> reached, Consumer<Throwable> failed);
    }

    /** Whom it works for. */
    public interface Listener<W, R> {
        /** The end of the search. */
        void reached(W way, R result);

        /** That way failed. @param last whether it was the last one, so that the search has failed */
        void failed(W way, Throwable why, boolean last);
    }

    /** Runs a task after a delay. */
    @FunctionalInterface
    public interface Timer {
        Disposable after(Duration delay, Runnable task);
    }

    private final Supplier<? extends W> ways;
    private final int waysMax;
    private final Duration headStart;
    private final Timer timer;
    private final Attempt<W, R> attempt;
    private final Listener<W, R> listener;

    private final List<Disposable> begun = new ArrayList<>();
    private @Nullable Disposable next;
    private int failures;
    private boolean over;

    /**
     * @param ways supplies each way when it is due
     * @param waysMax how many there are, 1 or more
     * @param headStart before the next one is tried
     */
    public SideBySide(
            Supplier<? extends W> ways,
            int waysMax,
            Duration headStart,
            Timer timer,
            Attempt<W, R> attempt,
            Listener<W, R> listener) {
        this.ways = ways;
        this.waysMax = waysMax;
        this.headStart = headStart;
        this.timer = timer;
        this.attempt = attempt;
        this.listener = listener;
    }

    /** Starts with the first. */
    public void begin() {
        if (next != null) {
            next.dispose();
            next = null;
        }
        if (over || begun.size() == waysMax) {
            return;
        }
        W way = ways.get();
        begun.add(attempt.begin(way, result -> reached(way, result), why -> failed(way, why)));
        if (begun.size() < waysMax) {
            next = timer.after(headStart, this::begin);
        }
    }

    /** How many ways have been tried, or are being tried. */
    public int tried() {
        return begun.size();
    }

    private void reached(W way, R result) {
        if (!over) {
            dispose();
            listener.reached(way, result);
        }
    }

    private void failed(W way, Throwable why) {
        if (!over) {
            failures++;
            over = failures == waysMax;
            listener.failed(way, why, over);
            begin();
        }
    }

    /** Cancels all attempts. */
    @Override
    public void dispose() {
        over = true;
        if (next != null) {
            next.dispose();
        }
        begun.forEach(Disposable::dispose);
    }

    @Override
    public boolean isDisposed() {
        return over;
    }
}
