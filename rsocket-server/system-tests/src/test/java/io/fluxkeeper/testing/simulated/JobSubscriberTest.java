package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.task.Progress;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** What a subscriber adds downstream never changes a job's outcome. */
class JobSubscriberTest {
    private static Flux<Integer> failOnZero(int number) {
        return Flux.just(number).hide().map(divisor -> 1 / divisor);
    }

    @Test
    void onErrorContinueDoesNotRemoveAFailedElement() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 2));

            ensemble.await(QUEUE.attempts(1)
                    .process(client, 1, taken -> failOnZero(taken.value()))
                    .onErrorContinue((failure, value) -> {})
                    .take(ofMinutes(1))
                    .then());

            assertThat(ensemble.await(QUEUE.failed(client).count())).isOne();
        });
    }

    @Test
    void onErrorContinueDoesNotFinishAFailedTask() {
        simulate((ensemble, client) -> {
            ensemble.await(RUN.submit(client, numbers(2)));

            ensemble.await(
                    RUN.work(client, WORKER, task -> failOnZero(task.input())).onErrorContinue((failure, value) -> {}));

            assertThat(ensemble.await(RUN.progress(client).next())).isEqualTo(new Progress(2, 1, 1));
        });
    }

    @Test
    void aJobsOwnOnErrorContinueApplies() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 2));

            ensemble.await(QUEUE.attempts(1)
                    .process(client, 1, taken -> failOnZero(taken.value()).onErrorContinue((failure, value) -> {}))
                    .next());

            assertThat(ensemble.await(QUEUE.failed(client).count())).isZero();
        });
    }
}
