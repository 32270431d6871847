package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Member;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Runs each recipe in three processes. Its guarantee must hold during random faults, and it must make progress after
 * them.
 */
final class RecipeScenarios {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<Integer> SIX = List.of(0, 1, 2, 3, 4, 5);
    private static final Duration TROUBLE = ofSeconds(Integer.getInteger("simulated.troubleSeconds", 6));

    private final SimulatedEnsemble ensemble;
    private final Map<String, SimulatedProcess> processes = new TreeMap<>();
    private final List<Hold> holds = new ArrayList<>();
    private final Set<String> turns = new TreeSet<>();

    /** Work in progress on a resource with a total capacity of two. */
    private record Hold(String what, int weight, VirtualLoop process) {}

    private RecipeScenarios(SimulatedEnsemble ensemble) {
        this.ensemble = ensemble;
    }

    static Stream<Named<Simulation.Scenario>> all() {
        return Stream.of(
                named("locks", RecipeScenarios::locks),
                named("permits", RecipeScenarios::permits),
                named("elections", RecipeScenarios::elections),
                named("groups", RecipeScenarios::groups),
                named("services", RecipeScenarios::services),
                named("partitions", RecipeScenarios::partitions),
                named("tasks", RecipeScenarios::tasks),
                named("settings", RecipeScenarios::settings),
                named("counters", RecipeScenarios::counters),
                named("barriers", RecipeScenarios::barriers),
                named("latches", RecipeScenarios::latches),
                named("queues", RecipeScenarios::queues));
    }

    private static Named<Simulation.Scenario> named(String name, Consumer<RecipeScenarios> scenario) {
        return Named.of(name, ensemble -> scenario.accept(new RecipeScenarios(ensemble)));
    }

    private void locks() {
        inTrouble((name, client) -> switch (name) {
            case "a" -> again(name, client, LockSpec.exclusive("/x"), 2);
            case "b" -> again(name, client, LockSpec.shared("/x").and(LockSpec.exclusive("/y")), 1);
            default -> again(name, client, LockSpec.shared("/x"), 1);
        });
        eachGetsATurn();
    }

    private void permits() {
        inTrouble((name, client) -> again(name, client, LockSpec.permits("/permits", 1, 2), 1));
        eachGetsATurn();
    }

    private Flux<?> again(String name, FluxkeeperClient client, LockSpec spec, int weight) {
        return DistributedLock.of(spec)
                .using(client, fence -> hold(name, "the lock", weight, longWork()))
                .onErrorComplete(LeaseLostException.class)
                .repeat();
    }

    private void elections() {
        inTrouble((name, client) -> Election.of("/office")
                .lead(
                        client,
                        term -> hold(
                                name,
                                "the office",
                                2,
                                longWork().then(term.resign()).then(Mono.never()))));
        eachGetsATurn();
    }

    private void groups() {
        Map<String, List<String>> seen = new TreeMap<>();
        inTrouble((name, client) -> Group.of("/group")
                .join(client, name, null)
                .thenMany(Group.of("/group").members(client))
                .doOnNext(all ->
                        seen.put(name, all.stream().map(Member::name).sorted().toList())));
        survivorsSeeEachOther(seen);
    }

    private void services() {
        Map<String, List<String>> seen = new TreeMap<>();
        inTrouble((name, client) -> ServiceDirectory.of("/services")
                .register(client, ServiceInstance.of("billing", name, "127.0.0.1", 80))
                .thenMany(ServiceDirectory.of("/services").instances(client, "billing"))
                .doOnNext(all -> seen.put(
                        name, all.stream().map(ServiceInstance::id).sorted().toList())));
        survivorsSeeEachOther(seen);
    }

    private void survivorsSeeEachOther(Map<String, List<String>> seen) {
        ensemble.runUntil(() -> Collections.frequency(seen.values(), NAMES) == 3);
        processes.get("c").kill();
        List<String> survivors = List.of("a", "b");
        ensemble.runUntil(() -> survivors.equals(seen.get("a")) && survivors.equals(seen.get("b")));
    }

    private void partitions() {
        inTrouble((name, client) -> Partitions.of("/parts", 6)
                .work(
                        client,
                        Worker.named(name),
                        part -> hold(name, "partition " + part.partition(), 2, Mono.never())));
        ensemble.runUntil(() -> processes.values().stream()
                .allMatch(process -> holds.stream()
                                .filter(hold -> hold.process() == process.loop())
                                .count()
                        == 2));
    }

    private void tasks() {
        Tasks<Integer, Integer> squares = Tasks.of("/squares", Integer.class, Integer.class);
        FluxkeeperClient owner = ensemble.client();
        ensemble.await(squares.submit(owner, SIX));
        inTrouble((name, client) -> squares.work(
                client, Worker.named(name), task -> work().then(work()).thenReturn(task.input() * task.input())));
        assertThat(ensemble.await(squares.results(owner).collectList())).containsExactlyInAnyOrder(0, 1, 4, 9, 16, 25);
    }

    private void settings() {
        Setting<Integer> level = Setting.of("/level", Integer.class);
        Map<String, Integer> seen = new TreeMap<>();
        inTrouble((name, client) -> level.values(client)
                .scan((before, now) -> {
                    assertThat(now).isGreaterThanOrEqualTo(before);
                    return now;
                })
                .doOnNext(now -> seen.put(name, now))
                .mergeWith(work().then(unlessLost(level.update(client, 0, now -> Math.min(now + 1, 1_000))))
                        .repeat(2)));
        ensemble.await(untilDone(level.set(ensemble.client(), 1_000)));
        ensemble.runUntil(() -> Collections.frequency(seen.values(), 1_000) == 3);
    }

    private void counters() {
        Counter counter = Counter.of("/counter");
        AtomicLong begun = new AtomicLong();
        List<Long> numbers = new ArrayList<>();
        inTrouble((name, client) -> work().doOnNext(any -> begun.incrementAndGet())
                .then(unlessLost(counter.add(client, 1)))
                .doOnNext(numbers::add)
                .repeat(3));
        allFinish();
        assertThat(numbers).isNotEmpty().doesNotHaveDuplicates();
        assertThat(ensemble.await(counter.get(ensemble.client()))).isBetween((long) numbers.size(), begun.get());
    }

    private void barriers() {
        meet((client, arrival) -> arrival.then(Barrier.of("/barrier", 3).pass(client)));
    }

    private void latches() {
        Latch latch = Latch.of("/latch", 3);
        meet((client, arrival) ->
                untilDone(arrival.then(latch.countDown(client))).then(latch.opened(client)));
    }

    /** A restarted process enters the barrier again. */
    private void meet(BiFunction<FluxkeeperClient, Mono<Void>, Mono<Void>> meeting) {
        AtomicLong arrivals = new AtomicLong();
        Mono<Void> arrival = work().repeat(2).then(Mono.fromRunnable(arrivals::incrementAndGet));
        inTrouble((name, client) -> meeting.apply(client, arrival)
                .doOnSuccess(passed -> assertThat(arrivals).hasValueGreaterThanOrEqualTo(3)));
        allFinish();
    }

    private void queues() {
        SharedQueue<Integer> queue = SharedQueue.of("/queue", Integer.class);
        FluxkeeperClient producer = ensemble.client();
        long begin = ensemble.clock().millis();
        SIX.forEach(n -> ensemble.await(queue.put(producer, n, SharedQueue.USUAL_PRIORITY, ofSeconds(n / 4 * 3L))));
        Map<Integer, Long> doneAfter = new TreeMap<>();
        inTrouble((name, client) -> queue.consume(
                client,
                1,
                n -> work().doOnNext(done ->
                        doneAfter.putIfAbsent(n, ensemble.clock().millis() - begin))));
        ensemble.await(queue.size(producer)
                .filter(size -> size == 0)
                .repeatWhenEmpty(looks -> looks.delayElements(ofSeconds(1))));
        assertThat(doneAfter).containsOnlyKeys(SIX);
        assertThat(doneAfter.get(4)).isGreaterThanOrEqualTo(3_000);
    }

    private void inTrouble(BiFunction<String, FluxkeeperClient, Publisher<?>> program) {
        NAMES.forEach(name -> processes.put(name, ensemble.start(name, client -> program.apply(name, client))));
        ensemble.troubleFor(TROUBLE);
    }

    private Mono<Long> work() {
        return Mono.defer(() -> Mono.delay(ofMillis(ensemble.random().nextInt(2_000))));
    }

    /** Outlasts a session, so only its cancellation keeps it from overlapping with the next holder's. */
    private Mono<Long> longWork() {
        return work().delaySubscription(SimulatedEnsemble.SESSION_TIMEOUT);
    }

    /** A process that is paused or dead does no work, so it does not count. */
    private <T> Mono<T> hold(String name, String what, int weight, Mono<T> work) {
        Hold hold = new Hold(what, weight, processes.get(name).loop());
        return Mono.using(() -> enter(name, hold), entered -> work, holds::remove);
    }

    private Hold enter(String name, Hold hold) {
        ensemble.note("holds " + hold.what());
        holds.add(hold);
        turns.add(name);
        int weight = holds.stream()
                .filter(other ->
                        other.what().equals(hold.what()) && other.process().isRunning())
                .mapToInt(Hold::weight)
                .sum();
        assertThat(weight).as("the weight on %s", hold.what()).isLessThanOrEqualTo(2);
        return hold;
    }

    private void eachGetsATurn() {
        turns.clear();
        ensemble.runUntil(() -> turns.size() == NAMES.size());
    }

    private void allFinish() {
        ensemble.runUntil(() -> processes.values().stream().allMatch(SimulatedProcess::isDone));
    }

    private static <T> Mono<T> unlessLost(Mono<T> write) {
        return write.onErrorComplete(RecipeScenarios::isLost);
    }

    private static <T> Mono<T> untilDone(Mono<T> write) {
        return write.retryWhen(Retry.indefinitely().filter(RecipeScenarios::isLost));
    }

    private static boolean isLost(Throwable failure) {
        return failure instanceof SessionExpiredException || failure instanceof OutcomeUnknownException;
    }
}
