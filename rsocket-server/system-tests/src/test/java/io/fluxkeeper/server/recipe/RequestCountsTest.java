package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.server.FluxkeeperServer;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Counts the requests that a peer answers for each recipe, apart from heartbeats. */
@Tag("slow")
class RequestCountsTest {

    /** Consumers share this many sessions. */
    private static final int CLIENTS = 10;

    private static final SimpleMeterRegistry METERS = new SimpleMeterRegistry();
    private static FluxkeeperServer server;
    private static List<FluxkeeperClient> clients;

    @BeforeAll
    static void start() {
        server = FluxkeeperServer.builder().meterRegistry(METERS).start().block(SOON);
        server.ready().block(SOON);
        clients = Flux.range(0, CLIENTS)
                .flatMap(i -> FluxkeeperClient.builder()
                        .addresses(server.clientAddress().toString())
                        .givenAddressesOnly()
                        .sessionTimeout(Duration.ofSeconds(60))
                        .requestTimeout(SOON)
                        .connect())
                .collectList()
                .block(SOON);
    }

    @AfterAll
    static void stop() {
        Flux.fromIterable(clients).flatMap(FluxkeeperClient::close).blockLast(SOON);
        server.stop().block(SOON);
    }

    /** A heartbeat or sync is not counted. The syncs wait for the clients' earlier writes. */
    private static long requests() {
        Flux.fromIterable(clients).flatMap(client -> client.raw().sync()).blockLast(SOON);
        return METERS.find("fluxkeeper.client.requests").timers().stream()
                .filter(timer -> !Set.of("session.heartbeat", "znode.sync")
                        .contains(timer.getId().getTag("route")))
                .mapToLong(Timer::count)
                .sum();
    }

    private static long requestsOf(Publisher<?> calls) {
        long before = requests();
        Flux.from(calls).blockLast(SOON);
        return requests() - before;
    }

    static Stream<LockSpec> locks() {
        return Stream.of(
                LockSpec.exclusive("/new/deep/path"),
                LockSpec.shared("/shared").and(LockSpec.exclusive("/other")),
                LockSpec.permits("/permits", 2, 3));
    }

    @ParameterizedTest
    @MethodSource("locks")
    void aLockCostsTwoRequestsWhetherOrNotItWaits(LockSpec spec) {
        Function<FluxkeeperClient, Flux<Long>> use =
                client -> DistributedLock.of(spec).using(client, fence -> Mono.delay(Duration.ofMillis(50)));

        assertThat(requestsOf(use.apply(clients.get(0)))).isEqualTo(2);
        assertThat(requestsOf(Flux.fromIterable(clients).flatMap(use))).isEqualTo(2 * CLIENTS);
    }

    @Test
    void aPutAndAnAdditionCostOneRequestOnANewPath() {
        assertThat(requestsOf(SharedQueue.of("/one/queue", Integer.class).put(clients.get(0), 1)))
                .isOne();
        assertThat(requestsOf(Flux.fromIterable(clients)
                        .flatMap(client -> Counter.of("/one/counter").add(client, 1))))
                .isEqualTo(CLIENTS);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 200})
    void aThousandItemsCostAtMostThreeRequestsEach(int consumers) {
        countItems(consumers, 1_000);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = {2, 200})
    void aHundredThousandItemsCostAtMostThreeRequestsEach(int consumers) {
        countItems(consumers, 100_000);
    }

    private static void countItems(int consumers, int items) {
        FluxkeeperClient owner = clients.get(0);
        Flux<FluxkeeperClient> each = Flux.range(0, consumers).map(i -> clients.get(i % CLIENTS));
        int concurrency = Math.max(1, items / 500 / consumers);
        SharedQueue<Integer> queue = SharedQueue.of("/queue-" + consumers + "-" + items, Integer.class)
                .capacity(items);
        long elements = requestsOf(Mono.when(
                each.flatMap(client -> queue.consume(client, concurrency, Mono::just))
                        .take(items),
                Flux.range(0, items).flatMap(n -> queue.put(owner, n))));

        Tasks<Integer, Integer> run = Tasks.of("/run-" + consumers + "-" + items, Integer.class, Integer.class);
        List<Integer> inputs = IntStream.range(0, items).boxed().toList();
        long tasks = requestsOf(Mono.when(
                each.flatMap(client ->
                        run.work(client, Worker.named("w").concurrency(concurrency), task -> Mono.just(task.input()))),
                run.submit(owner, inputs)
                        .then(run.results(owner).collectList())
                        .doOnNext(results -> assertThat(results).isEqualTo(inputs))));

        System.out.printf(
                "%d consumers, %d items: %d requests for elements, %d for tasks%n", consumers, items, elements, tasks);
        assertThat(elements).isBetween(2L * items, 3L * items);
        assertThat(tasks).isBetween((long) items, 3L * items);
    }
}
