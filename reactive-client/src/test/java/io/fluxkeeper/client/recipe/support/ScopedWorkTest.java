package io.fluxkeeper.client.recipe.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.test.publisher.TestPublisher;
import reactor.test.subscriber.TestSubscriber;
import reactor.util.context.Context;

class ScopedWorkTest {
    private final TestPublisher<String> work = TestPublisher.create();
    private final TestPublisher<Void> stop = TestPublisher.create();
    private final TestPublisher<Void> stopped = TestPublisher.create();
    private final Disposable hold = Disposables.single();
    private final TestSubscriber<String> subscriber =
            TestSubscriber.builder().initialRequest(1).build();
    private final ScopedWork<String> scoped = new ScopedWork<>(subscriber, Context.empty(), stopped.mono());

    private void start() {
        scoped.open(stop.mono());
        scoped.run(work.flux(), hold);
    }

    private void startWorkWhoseCancellationThrows() {
        Flux<String> broken = work.flux().doOnCancel(() -> {
            throw new NoClassDefFoundError("a class that only the cleanup needs");
        });
        scoped.open(stop.mono());
        scoped.run(broken, hold);
    }

    private void letTheWorkStop() {
        assertThat(hold.isDisposed()).isTrue();
        assertThat(subscriber.isTerminated()).isFalse();
        stopped.complete();
    }

    @Test
    void workThatEndsCancelsTheStopSignal() {
        start();
        work.assertMaxRequested(1).emit("result");
        stop.assertCancelled();
        letTheWorkStop();
        assertThat(subscriber.getReceivedOnNext()).containsExactly("result");
        assertThat(subscriber.isTerminatedComplete()).isTrue();
    }

    @Test
    void aFailedStopSignalCancelsTheWorkAndFailsTheStream() {
        start();
        stop.error(new IllegalStateException("lost"));
        work.assertCancelled();
        letTheWorkStop();
        assertThat(subscriber.expectTerminalError()).hasMessage("lost");
    }

    @Test
    void cancelledWorkLeavesTheStreamOpenUntilTheStopSignal() {
        start();
        scoped.cancelWork();
        work.assertCancelled();
        scoped.fail(new IllegalStateException("too late"));
        stopped.assertWasNotSubscribed();
        stop.complete();
        letTheWorkStop();
        assertThat(subscriber.isTerminatedComplete()).isTrue();
    }

    @Test
    void aFailureCancelsTheWorkAndTheStopSignal() {
        start();
        scoped.fail(new IllegalStateException("fatal"));
        work.assertCancelled();
        stop.assertCancelled();
        letTheWorkStop();
        assertThat(subscriber.expectTerminalError()).hasMessage("fatal");
    }

    @Test
    void aResultStandsIfDroppingTheHoldEndsTheLease() {
        scoped.open(stop.mono());
        scoped.run(work.flux(), () -> stop.error(new IllegalStateException("lost")));
        work.emit("result");
        stopped.complete();
        assertThat(subscriber.isTerminatedComplete()).isTrue();
    }

    /** Cancelling the stop signal cannot recall a signal that another thread is already delivering. */
    @Test
    void aResultStandsIfTheStopSignalArrivesDespiteItsCancellation() {
        TestPublisher<Void> late = TestPublisher.createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION);
        scoped.open(Mono.fromDirect(late));
        scoped.run(work.flux(), hold);
        work.emit("result");
        late.error(new IllegalStateException("lost"));
        letTheWorkStop();
        assertThat(subscriber.isTerminatedComplete()).isTrue();
    }

    @Test
    void workIsCancelledWithoutDemandIfTheStopSignalCameFirst() {
        scoped.open(Mono.empty());
        scoped.run(work.flux(), hold);
        work.assertCancelled().assertWasNotRequested();
        letTheWorkStop();
        assertThat(subscriber.isTerminatedComplete()).isTrue();
    }

    @Test
    void theHoldOutlastsTheCancellationOfTheWork() {
        boolean[] held = new boolean[1];
        scoped.open(stop.mono());
        scoped.run(Flux.<String>never().doOnCancel(() -> held[0] = !hold.isDisposed()), hold);
        subscriber.cancel();
        assertThat(held[0]).isTrue();
        assertThat(hold.isDisposed()).isTrue();
        stop.assertCancelled();
    }

    @Test
    void workWhoseCancellationThrowsKeepsTheHoldUntilItEnds() {
        startWorkWhoseCancellationThrows();
        subscriber.cancel();
        assertThat(hold.isDisposed()).isFalse();
        work.complete();
        assertThat(hold.isDisposed()).isTrue();
    }

    @Test
    void aFailureIsSignalledAlthoughTheCancellationThrows() {
        startWorkWhoseCancellationThrows();
        assertThatThrownBy(() -> stop.error(new IllegalStateException("lost")))
                .isInstanceOf(NoClassDefFoundError.class);
        stopped.complete();
        assertThat(subscriber.expectTerminalError()).hasMessage("lost");
    }

    @Test
    void cancelledWorkThatGoesOnGivesNoResult() {
        TestPublisher<String> late = TestPublisher.createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION);
        scoped.open(stop.mono());
        scoped.run(late.flux(), hold);
        scoped.cancelWork();
        late.emit("too late");
        stop.error(new IllegalStateException("lost"));
        letTheWorkStop();
        assertThat(subscriber.getReceivedOnNext()).isEmpty();
        assertThat(subscriber.expectTerminalError()).hasMessage("lost");
    }

    @Test
    void theOutcomeWaitsUntilTheSubscriberHasHandledAValue() {
        List<String> signals = new ArrayList<>();
        Flux.<String>from(actual -> {
                    ScopedWork<String> stopsAtOnce =
                            new ScopedWork<>(Operators.toCoreSubscriber(actual), Context.empty(), Mono.empty());
                    stopsAtOnce.open(stop.mono());
                    stopsAtOnce.run(work.flux(), hold);
                })
                .subscribe(
                        value -> {
                            stop.complete();
                            signals.add(value);
                        },
                        failure -> signals.add("failed"),
                        () -> signals.add("completed"));
        work.next("value");
        assertThat(signals).containsExactly("value", "completed");
    }

    @Test
    void cancellationEndsTheWaitForTheWorkToStop() {
        start();
        work.complete();
        subscriber.cancel();
        stopped.assertCancelled();
    }
}
