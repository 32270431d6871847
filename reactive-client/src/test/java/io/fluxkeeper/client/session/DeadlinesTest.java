package io.fluxkeeper.client.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.connection.ClientLoop;
import io.fluxkeeper.client.connection.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;

/** Tests when calls time out, using a manual clock. */
class DeadlinesTest {
    private final Clock clock = new Clock();
    private final ClientLoop loop = ClientLoop.next(clock);
    private final List<ClientCall<?>> unanswered = new ArrayList<>();

    private Deadlines begun(Duration timeout) {
        Deadlines deadlines =
                new Deadlines(loop, timeout, action -> List.copyOf(unanswered).forEach(action));
        deadlines.begin();
        return deadlines;
    }

    private TestCall callWithin(Deadlines deadlines) {
        TestCall call = new TestCall();
        deadlines.set(call);
        unanswered.add(call);
        return call;
    }

    /** Advances the clock to the next sweep, and waits for the sweep to finish. */
    private void sweep() {
        clock.fire();
        CompletableFuture.runAsync(() -> {}, loop).join();
    }

    @Test
    void callTimesOutAtTheFirstSweepAfterItsDeadline() {
        Deadlines deadlines = begun(Duration.ofSeconds(2));
        TestCall early = callWithin(deadlines);
        sweep();
        TestCall late = callWithin(deadlines);
        for (int i = 2; i < 10; i++) {
            sweep();
        }
        assertThat(early.timedOut).isFalse();
        sweep();
        assertThat(early.timedOut).isTrue();
        assertThat(late.timedOut).isFalse();
        sweep();
        assertThat(late.timedOut).isTrue();
    }

    @Test
    void sweepsAreATenthOfTheTimeoutApartWithinLimits() {
        for (int[] millis : new int[][] {{20, 10}, {2_000, 200}, {60_000, 1_000}}) {
            begun(Duration.ofMillis(millis[0]));
            assertThat(clock.delay).isEqualTo(Duration.ofMillis(millis[1]));
        }
    }

    @Test
    void callsNeverExpireWithoutATimeout() {
        TestCall call = callWithin(begun(Duration.ZERO));
        assertThat(clock.next).isNull();
        assertThat(call.deadlineNanos).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void noSweepRunsAfterClose() {
        Deadlines deadlines = begun(Duration.ofSeconds(2));
        sweep();
        deadlines.end();
        assertThat(clock.next).isNull();
    }

    /** A manual timer that holds one task at a time. */
    private static final class Clock implements Timer {
        /** Starts just below {@code Long.MAX_VALUE}, so that deadlines overflow to negative values. */
        private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1_000_000_000);

        private volatile Duration delay = Duration.ZERO;
        private volatile @Nullable Runnable next;

        @Override
        public long nanos() {
            return nanos.get();
        }

        @Override
        public Disposable schedule(Duration after, Runnable task) {
            delay = after;
            next = task;
            return () -> next = null;
        }

        void fire() {
            Runnable due = next;
            assertThat(due).isNotNull();
            nanos.addAndGet(delay.toNanos());
            due.run();
        }
    }
}
