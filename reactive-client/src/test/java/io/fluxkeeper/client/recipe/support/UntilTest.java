package io.fluxkeeper.client.recipe.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;
import reactor.test.publisher.TestPublisher;
import reactor.test.subscriber.TestSubscriber;

class UntilTest {
    private final TestPublisher<String> work = TestPublisher.create();
    private final TestPublisher<Void> signal = TestPublisher.create();
    private final TestSubscriber<String> subscriber =
            TestSubscriber.builder().initialRequest(1).build();

    private void subscribe(Until.Then then) {
        new Until<>(work.flux(), signal.mono(), then).subscribe(subscriber);
    }

    @Test
    void workThatEndsCancelsTheSignal() {
        subscribe(Until.Then.STAY_OPEN);
        work.assertMaxRequested(1).emit("result");

        assertThat(subscriber.getReceivedOnNext()).containsExactly("result");
        assertThat(subscriber.isTerminatedComplete()).isTrue();
        signal.assertCancelled();
    }

    @Test
    void aFailedSignalCancelsTheWorkAndFailsTheStream() {
        subscribe(Until.Then.STAY_OPEN);
        signal.error(new IllegalStateException("lost"));

        work.assertCancelled();
        assertThat(subscriber.expectTerminalError()).hasMessage("lost");
    }

    @ParameterizedTest
    @EnumSource
    void aCompletedSignalCancelsTheWork(Until.Then then) {
        subscribe(then);
        signal.complete();

        work.assertCancelled();
        assertThat(subscriber.isTerminated()).isEqualTo(then == Until.Then.COMPLETE);
    }

    @Test
    void workIsCancelledWithoutDemandIfTheSignalCameFirst() {
        new Until<>(work.flux(), Mono.empty(), Until.Then.COMPLETE).subscribe(subscriber);

        work.assertCancelled().assertWasNotRequested();
        assertThat(subscriber.isTerminatedComplete()).isTrue();
    }

    @Test
    void cancellationReachesBoth() {
        subscribe(Until.Then.COMPLETE);
        subscriber.cancel();

        work.assertCancelled();
        signal.assertCancelled();
    }
}
