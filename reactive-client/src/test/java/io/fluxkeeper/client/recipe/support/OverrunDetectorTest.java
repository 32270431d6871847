package io.fluxkeeper.client.recipe.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class OverrunDetectorTest {
    @Test
    void workThatEmitsWhileItIsSubscribedToCanBeCancelled() {
        AtomicInteger emitted = new AtomicInteger();
        Flux<Integer> work = Flux.range(1, 1_000).doOnNext(emitted::set);

        StepVerifier.create(OverrunDetector.monitor("a lock", () -> work).takeUntil(number -> number == 2))
                .expectNext(1, 2)
                .verifyComplete();

        assertThat(emitted).hasValue(2);
    }
}
