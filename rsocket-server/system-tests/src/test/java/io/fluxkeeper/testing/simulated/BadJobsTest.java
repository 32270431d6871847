package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.RUN;
import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.limit;
import static io.fluxkeeper.testing.simulated.Jobs.logOf;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.task.TaskOutcome;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One bad job harms no other. */
class BadJobsTest {
    enum OldKind {
        COPY
    }

    record Order(String kind, boolean dryRun) {}

    record OldOrder(OldKind kind) {}

    /** JSON in Base64, which the client cannot split. */
    private static final class Opaque implements Codec {
        @Override
        public byte[] encode(Object value, Type type) throws IOException {
            return Base64.getEncoder().encode(Codec.json().encode(value, type));
        }

        @Override
        public Object decode(byte[] data, Type type) throws IOException {
            return Codec.json().decode(Base64.getDecoder().decode(data), type);
        }
    }

    static Stream<Codec> codecs() {
        return Stream.of(
                Codec.json(),
                Codec.jackson(new ObjectMapper()
                        .enable(SerializationFeature.INDENT_OUTPUT)
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)),
                new Opaque());
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void theFirstWorkersClassDoesNotChangeTheInputs(Codec codec) {
        simulate((ensemble, plain) -> {
            FluxkeeperClient client = plain.withCodec(codec);
            Tasks<Order, Boolean> run = Tasks.of("/run", Order.class, Boolean.class);
            ensemble.await(run.submit(client, Collections.nCopies(50, new Order("COPY", true))));
            ensemble.await(Tasks.of("/run", OldOrder.class, Boolean.class)
                    .work(client, WORKER, task -> Mono.never())
                    .take(ofSeconds(1)));

            ensemble.await(
                    run.work(client, WORKER, task -> Mono.just(task.input().dryRun())));

            assertThat(ensemble.await(run.results(client).collectList()))
                    .hasSize(50)
                    .containsOnly(true);
        });
    }

    @Test
    void anUnreadableInputFailsOnlyItsTask() {
        simulate((ensemble, client) -> {
            ensemble.await(Tasks.of("/run", Order.class, Integer.class)
                    .submit(
                            client,
                            numbers(400).stream()
                                    .map(n -> new Order(n == 7 ? "MOVE" : "COPY", true))
                                    .toList()));

            ensemble.await(Tasks.of("/run", OldOrder.class, Integer.class).work(client, WORKER, task -> Mono.just(1)));

            assertThat(ensemble.await(RUN.outcomes(client)
                                    .filter(outcome -> outcome.failure() != null)
                                    .single())
                            .number())
                    .isEqualTo(7);
        });
    }

    @Test
    void everyKindOfJsonValueSurvivesTheSplitOfItsPage() {
        simulate((ensemble, client) -> {
            List<Object> kinds =
                    Arrays.asList(-12, 1.5e300, "ü\"],", null, true, List.of(List.of(), 1), Map.of("a", "}"));
            List<Object> inputs =
                    numbers(600).stream().map(n -> kinds.get(n % kinds.size())).toList();
            Tasks<Object, Object> run = Tasks.of("/run", Object.class, Object.class);

            ensemble.await(
                    run.submit(client, inputs).then(run.work(client, WORKER, task -> Mono.justOrEmpty(task.input()))));

            assertThat(ensemble.await(run.outcomes(client).collectList()))
                    .extracting(TaskOutcome::result)
                    .isEqualTo(inputs);
        });
    }

    @Test
    void onlyTheElementsThatCrashTheirConsumersAreSetAside() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 12));
            List<Integer> crashes = new ArrayList<>();
            List<Integer> done = new ArrayList<>();
            SimulatedProcess consumer = ensemble.start(
                    "a",
                    own -> QUEUE.attempts(3)
                            .consume(
                                    own,
                                    4,
                                    n -> n == 1 || n == 5
                                            ? Mono.delay(ofMillis(100))
                                                    .doOnNext(now -> crashes.add(n))
                                                    .then(Mono.<Integer>never())
                                            : Mono.delay(ofSeconds(1)).thenReturn(n))
                            .doOnNext(done::add));

            for (int restarts = 0; restarts <= 12; restarts++) {
                int before = crashes.size();
                Instant calm = ensemble.clock().instant().plusSeconds(30);
                ensemble.runUntil(() ->
                        crashes.size() > before || ensemble.clock().instant().isAfter(calm));
                consumer.kill();
                ensemble.runFor(ofSeconds(4));
                consumer.restart();
            }

            assertThat(done).hasSize(10);
            assertThat(crashes).hasSizeLessThanOrEqualTo(12);
            assertThat(ensemble.await(QUEUE.failed(client).collectList()))
                    .hasSize(2)
                    .allMatch(failed -> failed.reason().contains("started 6 times"));
            assertThat(ensemble.await(client.at("/queue/starts").childNames().count()))
                    .isZero();
        });
    }

    @Test
    void givingAnElementBackIsNoCrash() {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 1));
            for (int restarts = 0; restarts < 25; restarts++) {
                FluxkeeperClient own = ensemble.client();
                ensemble.await(QUEUE.attempts(1)
                        .consume(own, 1, n -> Mono.never())
                        .take(ofSeconds(1))
                        .then(own.close()));
            }

            assertThat(ensemble.await(
                            QUEUE.attempts(1).consume(client, 1, Mono::just).next()))
                    .isZero();
        });
    }

    @Test
    void commitWritesOverAQuotaOrWithAnErrorKeepNoSlot() {
        simulate((ensemble, client) -> {
            ensemble.await(limit(client, "/tenant", 1).then(fill(client, 10)));
            Flux<Integer> results = QUEUE.attempts(1).process(client, 4, taken -> {
                taken.onCommit(multi -> {
                    if (taken.value() == 4) {
                        throw new NoClassDefFoundError("Invoice");
                    }
                    return multi.create(taken.value() < 4 ? "/tenant/a" : "/a", null, CreateMode.PERSISTENT_SEQUENTIAL);
                });
                return Mono.just(taken.value());
            });

            assertThat(ensemble.await(results.take(ofSeconds(5)).count())).isEqualTo(5);
            assertThat(ensemble.await(QUEUE.failed(client).single()).reason()).contains("NoClassDefFoundError");
            assertThat(ensemble.await(QUEUE.size(client))).isEqualTo(4);
        });
    }

    @Test
    void aConsumerPassesTheElementsThatItAvoids() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 121));
                    ensemble.start("busy", own -> QUEUE.consume(own, 1, n -> Mono.never()));
                    ensemble.runFor(ofSeconds(1));
                    List<Integer> done = new ArrayList<>();
                    ensemble.start(
                            "idle",
                            own -> QUEUE.attempts(2)
                                    .retryDelay(ofSeconds(10))
                                    .process(own, 4, taken -> Mono.just(1 / Math.min(0, taken.value())))
                                    .doOnNext(done::add));
                    ensemble.runFor(ofSeconds(30));

                    ensemble.await(QUEUE.put(client, -1).repeat(19).then());

                    ensemble.runUntil(() -> done.size() == 20, ofSeconds(5));
                }));
    }

    @Test
    void retryFailedRequeuesEachElementOnce() {
        logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    AtomicInteger starts = new AtomicInteger();
                    ensemble.await(fill(client, 2_500));
                    ensemble.start(
                            "a",
                            own -> QUEUE.attempts(1)
                                    .process(
                                            own,
                                            50,
                                            taken -> Mono.error(
                                                    new IllegalStateException("start " + starts.incrementAndGet()))));
                    ensemble.runUntil(() -> starts.get() == 2_500);
                    ensemble.runFor(ofSeconds(1));

                    var requeued = QUEUE.retryFailed(client).toFuture();
                    ensemble.runUntil(() -> requeued.isDone() || starts.get() > 5_000);

                    assertThat(requeued).isCompletedWithValue(2_500L);
                }));
    }

    @ParameterizedTest
    @CsvSource({"7,20", "40,120", "100000,310"})
    void consumeReportsAFailureBesideSlowWork(int workSeconds, int reportSeconds) {
        simulate((ensemble, client) -> {
            ensemble.await(fill(client, 200));
            Flux<Object> results = QUEUE.consume(
                    client,
                    4,
                    n -> Mono.delay(ofSeconds(n == 0 ? 1 : workSeconds + n % 4 * 3L))
                            .then(Mono.error(new IllegalStateException("broken"))));

            assertThatThrownBy(() -> ensemble.await(results.then(), ofSeconds(reportSeconds + 10L)))
                    .hasMessage("broken");
        });
    }

    @Test
    void theLogAndTheDeadLetterHaveTheRootCause() {
        Exception failure = new IllegalStateException(
                "long ".repeat(300), new RuntimeException("wrapped", new IOException("no disk")));
        List<String> log = logOf(
                QueueConsumer.class,
                () -> simulate((ensemble, client) -> {
                    ensemble.await(fill(client, 1));
                    ensemble.await(QUEUE.attempts(1)
                            .process(client, 1, taken -> Mono.error(failure))
                            .take(ofSeconds(1))
                            .then());

                    assertThat(ensemble.await(QUEUE.failed(client).single()).reason())
                            .endsWith("caused by java.io.IOException: no disk");
                }));

        assertThat(log).singleElement().asString().contains("no disk");
    }
}
