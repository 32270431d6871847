package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.Acl;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The recipes need only READ and CREATE on their path. */
class RecipesWithoutDeleteTest {
    private static final String PATH = "/team";

    static Stream<Arguments> uses() {
        SharedQueue<Integer> queue = SharedQueue.of(PATH, Integer.class);
        Tasks<Integer, Integer> run = Tasks.of(PATH, Integer.class, Integer.class);
        Map<String, Function<FluxkeeperClient, Publisher<?>>> uses = Map.of(
                "queue",
                        client -> queue.put(client, 1)
                                .thenMany(queue.consume(client, 1, failingOnce())
                                        .retry(1)
                                        .take(1)),
                "tasks",
                        client -> run.submit(client, List.of(1, 2))
                                .then(run.work(client, Worker.named("a"), failingOnce()))
                                .thenMany(run.results(client)),
                "lock",
                        client -> DistributedLock.of(PATH + "/a")
                                .using(client, Mono::just)
                                .repeat(1),
                "election",
                        client -> Election.of(PATH + "/a")
                                .lead(client, Mono::just)
                                .take(1)
                                .repeat(1),
                "barrier", Barrier.of(PATH, 1)::pass,
                "latch", client -> Latch.of(PATH + "/a", 2).countDown(client).repeat(1),
                "setting",
                        client -> Setting.of(PATH + "/a", Long.class)
                                .set(client, 1L)
                                .repeat(1),
                "group", client -> Group.of(PATH).join(client, "a", null).flatMap(member -> member.update("new")),
                "services",
                        client -> ServiceDirectory.of(PATH)
                                .register(client, ServiceInstance.of("a", "1", "host", 1))
                                .flatMap(member -> member.leave())
                                .repeat(1),
                "partitions",
                        client -> Partitions.of(PATH, 2)
                                .work(client, Worker.named("a"), Mono::just)
                                .take(2)
                                .repeat(1));
        return new TreeMap<>(uses).entrySet().stream().map(use -> Arguments.of(use.getKey(), use.getValue()));
    }

    private static <T> Function<T, Mono<Integer>> failingOnce() {
        AtomicBoolean failed = new AtomicBoolean();
        return input -> failed.getAndSet(true) ? Mono.just(1) : Mono.error(new IllegalStateException("once"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("uses")
    void readAndCreateAreEnough(String name, Function<FluxkeeperClient, Publisher<?>> use) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.runFor(Duration.ofSeconds(2));
            List<Acl> acl = List.of(new Acl(Acl.READ | Acl.CREATE, Acl.OPEN.identity()));
            ensemble.await(client.at(PATH).create("", spec -> spec.acl(acl)));
            assertThatThrownBy(() -> ensemble.await(client.at(PATH).set("x"))).hasMessageContaining("NO_AUTH");

            ensemble.await(Flux.from(use.apply(client)).then());
        });
    }
}
