package io.fluxkeeper.link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;

/**
 * Races staggered connection attempts, like Happy Eyeballs (RFC 8305, section 5). The next attempt starts when an
 * earlier attempt fails, or when the latest attempt has run for its head start (a fixed delay). The first success wins
 * and the other attempts are cancelled, so an unresponsive candidate delays the connection only by the head start.
 *
 * <p>Confined to one thread. All callbacks must run on that thread, and an {@link Attempt} or {@link Timer} must return
 * before it invokes its callback.
 *
 * @param <W> a candidate, such as an address
 * @param <R> the result of a successful attempt
 */
public final class HappyEyeballs<W, R> implements Disposable {
    /**
     * Starts an attempt on one candidate. The attempt must call exactly one of the two callbacks. If the returned
     * handle is disposed first, the attempt must call neither.
     */
    @FunctionalInterface
    public interface Attempt<W, R> {
        Disposable begin(W candidate, Consumer<R> reached, Consumer<Throwable> failed);
    }

    /** Receives the outcome of the attempts. */
    public interface Listener<W, R> {
        /** An attempt has succeeded, which ends the race. */
        void reached(W candidate, R result);

        /**
         * An attempt has failed.
         *
         * @param last whether all attempts have now failed
         */
        void failed(W candidate, Throwable why, boolean last);
    }

    /** Runs a task after a delay. */
    @FunctionalInterface
    public interface Timer {
        Disposable after(Duration delay, Runnable task);
    }

    private final Supplier<? extends W> candidates;
    private final int candidatesMax;
    private final Duration headStart;
    private final Timer timer;
    private final Attempt<W, R> attempt;
    private final Listener<W, R> listener;

    private final List<Disposable> attempts = new ArrayList<>();
    private @Nullable Disposable next;
    private int failures;
    private boolean finished;

    /**
     * @param candidates supplies the next candidate when it is due
     * @param candidatesMax the number of candidates, at least 1
     * @param headStart the delay before the next candidate is tried
     */
    public HappyEyeballs(
            Supplier<? extends W> candidates,
            int candidatesMax,
            Duration headStart,
            Timer timer,
            Attempt<W, R> attempt,
            Listener<W, R> listener) {
        this.candidates = candidates;
        this.candidatesMax = candidatesMax;
        this.headStart = headStart;
        this.timer = timer;
        this.attempt = attempt;
        this.listener = listener;
    }

    /** Starts the next attempt, if any candidate is left. */
    public void begin() {
        if (next != null) {
            next.dispose();
            next = null;
        }
        if (finished || attempts.size() == candidatesMax) {
            return;
        }
        W candidate = candidates.get();
        attempts.add(attempt.begin(candidate, result -> reached(candidate, result), why -> failed(candidate, why)));
        if (attempts.size() < candidatesMax) {
            next = timer.after(headStart, this::begin);
        }
    }

    /** The number of attempts started so far. */
    public int tried() {
        return attempts.size();
    }

    private void reached(W candidate, R result) {
        if (!finished) {
            dispose();
            listener.reached(candidate, result);
        }
    }

    private void failed(W candidate, Throwable why) {
        if (!finished) {
            failures++;
            finished = failures == candidatesMax;
            listener.failed(candidate, why, finished);
            begin();
        }
    }

    /** Cancels all attempts. */
    @Override
    public void dispose() {
        finished = true;
        if (next != null) {
            next.dispose();
        }
        attempts.forEach(Disposable::dispose);
    }

    @Override
    public boolean isDisposed() {
        return finished;
    }
}
