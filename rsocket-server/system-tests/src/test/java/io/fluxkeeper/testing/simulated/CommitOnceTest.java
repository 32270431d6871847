package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import io.fluxkeeper.client.recipe.queue.Delivery;
import io.fluxkeeper.client.recipe.task.TaskFailedException;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** An attempt may call {@code onCommit} once. A second call writes nothing, and sets the job aside at once. */
class CommitOnceTest {
    private static final String REMEDY = "Call it once with all writes";

    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger calls = new AtomicInteger();

    enum Repetition {
        RETRY,
        ENDLESS_RETRY,
        DELAYED_RETRY,
        LOOP,
        SWALLOWED,
        SWALLOWED_AND_ENDLESS,
        REPLACED_BY_ANOTHER_ERROR
    }

    private static UnaryOperator<MultiBuilder> invoice(String text) {
        return multi -> multi.create("/invoices/no-", text, CreateMode.PERSISTENT_SEQUENTIAL);
    }

    private static Mono<List<String>> invoices(FluxkeeperClient client) {
        return client.at("/invoices").children().map(Znode::text).collectList();
    }

    /** Job 0 repeats its call, and job 1 is healthy. */
    private Mono<Integer> work(Repetition how, int job, Consumer<UnaryOperator<MultiBuilder>> onCommit) {
        if (job == 1) {
            onCommit.accept(multi -> invoice("second").apply(invoice("first").apply(multi)));
            return Mono.just(job);
        }
        attempts.incrementAndGet();
        Mono<Integer> call = Mono.fromRunnable(() -> onCommit.accept(invoice("try " + calls.incrementAndGet())));
        Mono<Integer> flaky =
                call.then(Mono.defer(() -> calls.get() < 4 ? Mono.error(new Exception()) : Mono.just(job)));
        return switch (how) {
            case RETRY -> flaky.retry(3);
            case ENDLESS_RETRY -> flaky.retry();
            case DELAYED_RETRY -> flaky.retryWhen(Retry.fixedDelay(3, ofMillis(100)));
            case LOOP -> Flux.range(0, 4).concatMap(line -> call).then(Mono.just(job));
            case SWALLOWED -> call.then(call).onErrorReturn(job);
            case SWALLOWED_AND_ENDLESS -> call.then(call).onErrorResume(failure -> Mono.never());
            case REPLACED_BY_ANOTHER_ERROR -> call.then(call).onErrorMap(failure -> new Exception("no cause"));
        };
    }

    @ParameterizedTest
    @EnumSource
    void anElementIsSetAsideWithoutAWrite(Repetition how) {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 2).then(client.at("/invoices").put(null)));
            QUEUE.process(client, 1, order -> work(how, order.value(), order::onCommit))
                    .subscribe();
            ensemble.runFor(ofMinutes(1));

            assertThat(ensemble.await(invoices(client))).containsExactly("first", "second");
            assertThat(ensemble.await(QUEUE.failed(client).single()).reason()).contains(REMEDY);
            assertThat(attempts).hasValue(1);
            assertThat(calls).hasValue(2);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aTaskFailsWithoutAWrite(Repetition how) {
        simulate((ensemble, client) -> {
            ensemble.await(
                    RUN.submit(client, numbers(2)).then(client.at("/invoices").put(null)));
            ensemble.await(RUN.work(client, WORKER, task -> work(how, task.input(), task::onCommit)));

            assertThat(ensemble.await(invoices(client))).containsExactly("first", "second");
            assertThatThrownBy(() -> ensemble.await(RUN.results(client).then()))
                    .isInstanceOf(TaskFailedException.class)
                    .hasMessageContaining(REMEDY);
            assertThat(attempts).hasValue(1);
        });
    }

    @Test
    void aTestDeliveryFollowsTheSameRule() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/invoices").put(null));
            Delivery<Integer> order = Delivery.of(0);
            ensemble.await(work(Repetition.SWALLOWED, 0, order::onCommit));

            assertThatThrownBy(() -> ensemble.await(order.commitForTest(client)))
                    .isInstanceOf(DoNotRetryException.class);
            assertThat(ensemble.await(invoices(client))).isEmpty();
        });
    }
}
