package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.numbers;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.InvalidSettingException;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A recipe that exceeds a limit of the service fails at once, and names the limit. */
class RecipeLimitsTest {
    private static final String LONG = "/" + "p".repeat(2_048);

    interface Use extends Function<FluxkeeperClient, Publisher<?>> {}

    private static Named<Use> use(String name, Use use) {
        return Named.of(name, use);
    }

    static Stream<Named<Use>> usesOfALongPath() {
        SharedQueue<Integer> queue = SharedQueue.of(LONG, Integer.class);
        Tasks<Integer, Integer> run = Tasks.of(LONG, Integer.class, Integer.class);
        return Stream.of(
                use("lock", DistributedLock.of(LONG)::acquire),
                use("try-lock", DistributedLock.of(LockSpec.exclusive(LONG).waitAtMost(Duration.ZERO))::acquire),
                use("election", client -> Election.of(LONG).lead(client, Mono::just)),
                use("producer", client -> queue.put(client, 1)),
                use("consumer", client -> queue.consume(client, 1, Mono::just)),
                use("counter", client -> Counter.of(LONG).add(client, 1)),
                use(
                        "tasks",
                        client -> run.submit(client, numbers(1)).then(run.work(client, WORKER, task -> Mono.just(1)))),
                use("partitions", client -> Partitions.of(LONG, 2).work(client, WORKER, Mono::just)));
    }

    @ParameterizedTest
    @MethodSource("usesOfALongPath")
    void aLongPathIsRejected(Use use) {
        assertRejected(use, "at most 2048 characters");
    }

    @Test
    void putReachesEveryPathThatCreateDoes() {
        simulate((ensemble, client) -> {
            for (String path : List.of(LONG, "/zookeeper/mine")) {
                ensemble.await(client.at(path).put("created"));
                assertThat(ensemble.await(client.at(path).put("replaced")).version())
                        .isEqualTo(1);
                assertThat(ensemble.await(client.at(path).value(String.class))).isEqualTo("replaced");
            }
        });
    }

    @Test
    void aLongNameOfAHolderIsRejected() {
        assertRejected(
                DistributedLock.of(LockSpec.exclusive("/lock").heldBy("n".repeat(4_096)))::acquire,
                "at most 4096 bytes");
    }

    private static void assertRejected(Use use, String limit) {
        simulate((ensemble, client) -> {
            assertThatThrownBy(() ->
                            ensemble.await(Flux.from(use.apply(client)).then().timeout(ofSeconds(1))))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining(limit);
            ensemble.await(DistributedLock.of("/short").withLock(client, Mono::just));
        });
    }

    @Test
    void aCounterRejectsTextAndOverflow() {
        simulate((ensemble, client) -> {
            Counter counter = Counter.of("/count");
            ensemble.await(client.at("/count").put("many"));
            assertThatThrownBy(() -> ensemble.await(counter.add(client, 1)))
                    .isInstanceOf(InvalidSettingException.class);

            ensemble.await(client.at("/count").put(Long.MAX_VALUE));
            assertThatThrownBy(() -> ensemble.await(counter.add(client, 1))).isInstanceOf(ArithmeticException.class);
            assertThat(ensemble.await(counter.get(client))).isEqualTo(Long.MAX_VALUE);
        });
    }
}
