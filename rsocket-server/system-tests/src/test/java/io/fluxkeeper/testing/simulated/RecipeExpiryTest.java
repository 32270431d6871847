package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.PeerId;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** Expires the session at each step of a recipe. With a lasting client, the recipe must continue. */
@Tag("slow")
class RecipeExpiryTest {
    private static final int CALLS_MAX = 100;
    private static final Duration LONG_PAUSE = SimulatedEnsemble.SESSION_TIMEOUT.plusMillis(500);

    /** A program that completes once the recipe has worked. */
    interface Recipe {
        /** @param other a client whose session does not expire */
        Publisher<?> run(FluxkeeperClient client, String path, FluxkeeperClient other);
    }

    static Stream<Named<Recipe>> recipes() {
        return Stream.of(
                Named.of(
                        "election",
                        (client, path, other) -> Election.of(path)
                                .lead(client, term -> Mono.just(1))
                                .next()),
                Named.of("group", (client, path, other) -> Group.of(path).join(client, "a", null)),
                Named.of("barrier", (client, path, other) -> Barrier.of(path, 1).pass(client)),
                Named.of("partitions", (client, path, other) -> firstPartition(client, path)),
                Named.of(
                        "deleted partitions",
                        (client, path, other) -> Partitions.of(path, 1)
                                .work(client, Worker.named("a"), holding -> Mono.just(1))
                                .index()
                                .concatMap(gain ->
                                        gain.getT1() == 0 ? other.at(path).deleteSubtree() : Mono.just(0L))
                                .take(2)),
                Named.of("deleted queue", RecipeExpiryTest::elementOfARecreatedQueue),
                Named.of("queue", RecipeExpiryTest::elementBehindAnUnreadableOne));
    }

    private static Mono<Integer> firstPartition(FluxkeeperClient client, String path) {
        return Partitions.of(path, 1)
                .work(client, Worker.named("a"), holding -> Mono.just(holding.partition()))
                .next();
    }

    private static Publisher<?> elementOfARecreatedQueue(FluxkeeperClient client, String path, FluxkeeperClient other) {
        SharedQueue<Integer> queue = SharedQueue.of(path, Integer.class);
        Mono<Long> pause = Mono.delay(Duration.ofSeconds(1));
        return Mono.when(
                queue.consume(client, 1, Mono::just).next(),
                pause.then(other.at(path).deleteSubtree()).then(pause).then(queue.put(other, 1)));
    }

    /** The producer starts late, so that the consumer creates the queue. */
    private static Publisher<?> elementBehindAnUnreadableOne(
            FluxkeeperClient client, String path, FluxkeeperClient other) {
        SharedQueue<Integer> queue = SharedQueue.of(path, Integer.class);
        return Mono.when(
                queue.consume(client, 1, Mono::just).next(),
                Mono.delay(Duration.ofSeconds(1))
                        .then(SharedQueue.of(path, String.class).put(other, "not a number"))
                        .then(queue.put(other, 1)));
    }

    /** The client fails over when it wakes up, so the outcome of its next write is unknown. */
    @ParameterizedTest
    @MethodSource("recipes")
    void recipeSurvivesAnExpiryDuringAnyCall(Recipe recipe) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient other = ensemble.client();
            for (int call = 1; call <= CALLS_MAX; call++) {
                String name = "call" + call;
                NthCall nth = new NthCall(call);
                SimulatedProcess process = ensemble.start(
                        name,
                        options -> options.observationRegistry(nth.registry()),
                        client -> recipe.run(client, "/" + name, other));
                nth.action = () -> process.pause(LONG_PAUSE);
                ensemble.runUntil(process::isDone);
                process.kill();
                if (nth.calls < call) {
                    assertThat(nth.calls).isPositive();
                    return;
                }
            }
            throw new AssertionError("the recipe made more than " + CALLS_MAX + " calls");
        });
    }

    /**
     * A slow connect uses up most of the session timeout. The client's follower then briefly loses touch with the
     * leader, so it still serves reads while the leader expires the session. The first write is refused.
     */
    @ParameterizedTest
    @MethodSource("recipes")
    void recipeSurvivesARefusedFirstWrite(Recipe recipe) {
        Simulation.peers(3).seed(1).run(ensemble -> {
            FluxkeeperClient other = ensemble.client();
            PeerId leader = ensemble.leader();
            int index = ensemble.peers().get(0).equals(leader) ? 1 : 0;
            String address = List.of(ensemble.addresses().split(",")).get(index);
            NthCall first = new NthCall(1);
            first.action = () -> ensemble.cutLink(leader, ensemble.peers().get(index));
            SimulatedProcess process = ensemble.start(
                    "a",
                    defaults -> FluxkeeperClient.builder()
                            .addresses(address)
                            .sessionTimeout(SimulatedEnsemble.SESSION_TIMEOUT)
                            .connectTimeout(Duration.ofMinutes(1))
                            .observationRegistry(first.registry()),
                    client -> recipe.run(client, "/recipe", other));
            Duration roundTrip = SimulatedEnsemble.SESSION_TIMEOUT.minusMillis(50);
            while (first.calls == 0) {
                process.pause(roundTrip);
                ensemble.runFor(roundTrip.plusNanos(1));
            }
            ensemble.runUntil(() -> ensemble.history().stream().anyMatch(line -> line.endsWith("expires")));
            ensemble.heal();

            ensemble.runUntil(process::isDone);

            assertThat(ensemble.history()).anyMatch(line -> line.contains("a has lost"));
        });
    }

    @Test
    void recipeFailsIfTheClientHasASingleSession() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            NthCall first = new NthCall(1);
            List<Throwable> failures = new ArrayList<>();
            SimulatedProcess process = ensemble.start(
                    "a",
                    lasting -> FluxkeeperClient.builder()
                            .addresses(ensemble.addresses())
                            .sessionTimeout(SimulatedEnsemble.SESSION_TIMEOUT)
                            .singleSession()
                            .observationRegistry(first.registry())
                            .connect()
                            .flatMap(client -> firstPartition(client, "/parts"))
                            .doOnError(failures::add)
                            .onErrorComplete());
            first.action = () -> process.pause(LONG_PAUSE);
            ensemble.runUntil(process::isDone);

            assertThat(failures).singleElement().isInstanceOf(SessionExpiredException.class);
        });
    }

    @Test
    void partitionWorkerCompletesIfItsClientIsClosedBetweenTwoSessions() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            List<Integer> held = new ArrayList<>();
            List<Throwable> failures = new ArrayList<>();
            SimulatedProcess process = ensemble.start(
                    "a",
                    client -> Mono.when(
                            Partitions.of("/parts", 1)
                                    .work(client, Worker.named("a"), holding -> Mono.just(holding.partition()))
                                    .doOnNext(held::add)
                                    .doOnError(failures::add)
                                    .onErrorComplete(),
                            client.sessionEvents()
                                    .ofType(SessionEvent.Lost.class)
                                    .next()
                                    .then(client.close())));
            ensemble.runUntil(() -> !held.isEmpty());

            process.pause(LONG_PAUSE);
            ensemble.runUntil(process::isDone);

            assertThat(failures).isEmpty();
        });
    }

    @Test
    void expiredConsumerLeavesTheNextConsumersClaimAlone() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            SharedQueue<Integer> queue = SharedQueue.of("/queue", Integer.class);
            List<String> started = new ArrayList<>();
            Function<String, SimulatedProcess> consumer = name -> ensemble.start(
                    name,
                    client -> queue.consume(client, 1, element -> {
                        started.add(name);
                        return Mono.never();
                    }));
            ensemble.start("producer", client -> queue.put(client, 1));
            SimulatedProcess first = consumer.apply("a");
            ensemble.runUntil(() -> started.size() == 1);

            first.pause(LONG_PAUSE.multipliedBy(2));
            SimulatedProcess second = consumer.apply("b");
            ensemble.runUntil(() -> started.size() == 2);
            ensemble.runFor(LONG_PAUSE.multipliedBy(4));

            assertThat(started).containsExactly("a", "b");
            assertThat(second.isDone()).isFalse();
        });
    }

    /** Runs an action when a client begins its nth call. */
    private static final class NthCall implements ObservationHandler<Observation.Context> {
        Runnable action = () -> {};
        int calls;
        private final int n;

        NthCall(int n) {
            this.n = n;
        }

        ObservationRegistry registry() {
            ObservationRegistry registry = ObservationRegistry.create();
            registry.observationConfig().observationHandler(this);
            return registry;
        }

        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            calls++;
            if (calls == n) {
                action.run();
            }
        }
    }
}
