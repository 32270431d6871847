package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.recipe.task.Tasks;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** A worker warns if its default concurrency keeps tasks from starting. */
class BusySlotsTest {
    @ParameterizedTest
    @CsvSource({"32,1", "8,0"})
    void aDefaultWorkerRunsEightSlowTasksAndWarnsOnceIfOthersWait(int tasks, int warnings) {
        List<String> log = logOf(
                Tasks.class,
                () -> simulate((ensemble, client) -> {
                    AtomicInteger started = new AtomicInteger();
                    ensemble.await(RUN.submit(client, numbers(tasks)));
                    RUN.work(client, WORKER, task -> Mono.<Integer>never().doFirst(started::incrementAndGet))
                            .subscribe();
                    ensemble.runFor(ofSeconds(90));

                    assertThat(started).hasValue(8);
                }));

        assertThat(log).hasSize(warnings).allMatch(line -> line.contains("Worker.concurrency"));
    }

    @Test
    void aBusyWorkerThatFinishesTasksDoesNotWarn() {
        assertThat(logOf(
                        Tasks.class,
                        () -> simulate((ensemble, client) -> ensemble.await(RUN.submit(client, numbers(64))
                                .then(RUN.work(
                                        client,
                                        WORKER,
                                        task -> Mono.delay(ofSeconds(5)).thenReturn(1)))))))
                .isEmpty();
    }
}
