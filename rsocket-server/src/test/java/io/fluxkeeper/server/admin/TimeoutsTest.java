package io.fluxkeeper.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

class TimeoutsTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void errorThatRacesWithACancellationIsNotReportedAsDropped() {
        TestPublisher<String> late = TestPublisher.createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION);
        Mono<String> limited = late.mono().transform(Timeouts.after(LIMIT, Mono.just("fallback")));
        StepVerifier.create(Mono.fromRunnable(() -> {
                    limited.subscribe(value -> {}, failure -> {}).dispose();
                    assertThat(late.subscribeCount()).isOne();
                    late.error(new IllegalStateException("rejected"));
                }))
                .expectComplete()
                .verifyThenAssertThat()
                .hasNotDroppedErrors();
    }

    @Test
    void timelyOutcomesPassUnchanged() {
        StepVerifier.create(Mono.just("a").transform(Timeouts.after(LIMIT)))
                .expectNext("a")
                .verifyComplete();
        StepVerifier.create(Mono.empty().transform(Timeouts.after(LIMIT))).verifyComplete();
        StepVerifier.create(Mono.error(new IllegalStateException("rejected")).transform(Timeouts.after(LIMIT)))
                .verifyErrorMessage("rejected");
    }

    @Test
    void silentSourceEndsWithTheFallbackOrATimeout() {
        StepVerifier.withVirtualTime(() -> Mono.<String>never().transform(Timeouts.after(LIMIT, Mono.just("fallback"))))
                .thenAwait(LIMIT)
                .expectNext("fallback")
                .verifyComplete();
        StepVerifier.withVirtualTime(() -> Mono.never().transform(Timeouts.after(LIMIT)))
                .thenAwait(LIMIT)
                .verifyError(TimeoutException.class);
    }
}
