package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.Contender;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.member.Choice;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.member.ServicePicker;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Runs every recipe below one path, and checks that each still works. Each recipe is subscribed to only once, so it
 * must recover from an outage on its own.
 */
final class RunningRecipes implements AutoCloseable {
    private static final int MEMBERS = 20;
    private static final int PARTITIONS = 8;
    private static final Duration ASK = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(50);

    /** For each recipe, a check that exercises it once more and completes on success. */
    private final Map<String, Mono<?>> proofs = new LinkedHashMap<>();

    private final Map<String, String> ended = new ConcurrentHashMap<>();
    private final Disposable.Composite working = Disposables.composite();
    private final String root;
    private final FluxkeeperClient one;
    private final FluxkeeperClient two;

    /** A separate client from those that run the recipes under test. */
    private final FluxkeeperClient user;

    RunningRecipes(String root, FluxkeeperClient one, FluxkeeperClient two, FluxkeeperClient user) {
        this.root = root;
        this.one = one;
        this.two = two;
        this.user = user;
        elections();
        locks();
        members();
        services();
        partitions();
        tasks();
        queue();
        barrierAndLatch();
        setting();
    }

    private void start(String recipe, Flux<?> flux) {
        working.add(flux.subscribe(
                each -> {},
                failure -> ended.put(recipe, "it ended with " + failure),
                () -> ended.putIfAbsent(recipe, "it completed")));
    }

    private static Mono<Boolean> is(Mono<Boolean> wanted) {
        return wanted.filter(yes -> yes).repeatWhenEmpty(again -> again.delayElements(PAUSE));
    }

    private void elections() {
        Set<String> leading = ConcurrentHashMap.newKeySet();
        for (FluxkeeperClient client : List.of(one, two)) {
            String name = client == one ? "one" : "two";
            start(
                    "elections",
                    Election.of(root + "/office")
                            .candidate(name)
                            .lead(
                                    client,
                                    term -> Flux.never()
                                            .doOnSubscribe(begins -> leading.add(name))
                                            .doFinally(end -> leading.remove(name))));
        }
        AtomicReference<List<String>> seen = new AtomicReference<>(List.of());
        start("candidates", Election.of(root + "/office").candidates(one).doOnNext(all -> seen.set(names(all))));
        proofs.put(
                "elections",
                is(Election.of(root + "/office")
                        .candidates(user)
                        .next()
                        .map(candidates -> candidates.size() == 2
                                && leading.equals(Set.of(candidates.get(0).name())))));
        proofs.put(
                "candidates",
                is(Election.of(root + "/office")
                        .candidates(user)
                        .next()
                        .map(candidates -> candidates.size() == 2 && seen.get().equals(names(candidates)))));
    }

    private static List<String> names(List<Contender> contenders) {
        return contenders.stream().map(Contender::name).toList();
    }

    /** One client holds a lock until it is told to finish, while the other waits. */
    private void locks() {
        AtomicInteger had = new AtomicInteger();
        Disposable holder = DistributedLock.of(root + "/lock")
                .using(one, fence -> Flux.never())
                .subscribe(each -> {}, lost -> {});
        is(DistributedLock.of(root + "/lock").line(one).next().map(line -> line.size() == 1))
                .block(SOON);
        working.add(DistributedLock.of(root + "/lock")
                .using(two, fence -> Mono.fromRunnable(had::incrementAndGet))
                .subscribe(each -> {}, failure -> ended.put("locks", "it ended with " + failure)));
        proofs.put("locks", is(Mono.fromSupplier(() -> {
            holder.dispose();
            return had.get() > 0;
        })));
    }

    private void members() {
        for (int i = 0; i < MEMBERS; i++) {
            start(
                    "members",
                    Flux.usingWhen(
                            Group.of(root + "/group").join(one, "m" + i, null),
                            joined -> Flux.never(),
                            each -> each.leave()));
        }
        AtomicInteger seen = new AtomicInteger();
        start("members seen", Group.of(root + "/group").members(two).doOnNext(all -> seen.set(all.size())));
        proofs.put("members", is(Group.of(root + "/group").members(user).next().map(all -> all.size() == MEMBERS)));
        proofs.put("members seen", is(Mono.fromSupplier(() -> seen.get() == MEMBERS)));
    }

    private void services() {
        ServiceDirectory services = ServiceDirectory.of(root + "/services");
        start(
                "services",
                services.register(one, ServiceInstance.of("web", "a", "10.0.0.1", 80))
                        .thenMany(Flux.never()));
        ServicePicker picker = ServiceDirectory.of(root + "/services").picker(two, "web", Choice.ROUND_ROBIN);
        working.add(picker);
        AtomicInteger port = new AtomicInteger(1_000);
        proofs.put("services", Mono.defer(() -> {
            int other = port.incrementAndGet();
            return ServiceDirectory.of(root + "/services")
                    .register(user, ServiceInstance.of("web", "b" + other, "10.0.0.2", other))
                    .then(is(Flux.range(0, 3 + other - 1_000)
                            .concatMap(i -> picker.pick())
                            .map(ServiceInstance::port)
                            .collectList()
                            .map(ports -> ports.contains(other) && ports.contains(80))));
        }));
    }

    private void partitions() {
        Partitions partitions = Partitions.of(root + "/partitions", PARTITIONS);
        Map<Integer, String> owners = new ConcurrentHashMap<>();
        for (FluxkeeperClient client : List.of(one, two)) {
            String name = client == one ? "one" : "two";
            start(
                    "partitions",
                    partitions.work(
                            client,
                            Worker.named(name),
                            holding -> Flux.never()
                                    .doOnSubscribe(begins -> owners.put(holding.partition(), name))
                                    .doFinally(end -> owners.remove(holding.partition(), name))));
        }
        proofs.put("partitions", is(partitions.shares(user).next().map(shares -> {
            Map<Integer, String> shown = new TreeMap<>();
            shares.forEach(share -> share.partitions().forEach(each -> shown.put(each, share.worker())));
            return shares.size() == 2 && shown.size() == PARTITIONS && shown.equals(new TreeMap<>(owners));
        })));
    }

    private void tasks() {
        Tasks<Integer, Integer> tasks = Tasks.of(root + "/run", Integer.class, Integer.class);
        working.add(tasks.work(one, Worker.named("one"), task -> Mono.just(task.input() + 1))
                .subscribe(each -> {}, failure -> ended.put("tasks", "it ended with " + failure)));
        proofs.put(
                "tasks",
                Mono.defer(() -> tasks.submit(user, List.of(1, 2, 3)))
                        .then(is(tasks.results(user).reduce(Integer::sum).map(sum -> sum == 9))));
    }

    private void queue() {
        SharedQueue<String> queue = SharedQueue.of(root + "/queue", String.class);
        Set<String> taken = ConcurrentHashMap.newKeySet();
        start("queue", queue.consume(one, 2, Mono::just).doOnNext(taken::add));
        AtomicInteger number = new AtomicInteger();
        proofs.put("queue", Mono.defer(() -> {
            String next = "e" + number.incrementAndGet();
            return queue.put(user, next).then(is(Mono.fromSupplier(() -> taken.contains(next))));
        }));
    }

    private void barrierAndLatch() {
        Set<String> passed = ConcurrentHashMap.newKeySet();
        Barrier barrier = Barrier.of(root + "/barrier", 2);
        working.add(barrier.pass(one)
                .subscribe(
                        each -> {},
                        failure -> ended.put("barrier", "it ended with " + failure),
                        () -> passed.add("barrier")));
        Latch latch = Latch.of(root + "/latch", 1);
        working.add(latch.opened(one)
                .subscribe(
                        each -> {},
                        failure -> ended.put("latch", "it ended with " + failure),
                        () -> passed.add("latch")));
        proofs.put("barrier", barrier.pass(user).then(is(Mono.fromSupplier(() -> passed.contains("barrier")))));
        proofs.put("latch", latch.countDown(user).then(is(Mono.fromSupplier(() -> passed.contains("latch")))));
    }

    private void setting() {
        Setting<String> setting = Setting.of(root + "/setting", String.class);
        Set<String> seen = ConcurrentHashMap.newKeySet();
        start("setting", setting.values(one).doOnNext(seen::add));
        AtomicInteger number = new AtomicInteger();
        proofs.put("setting", Mono.defer(() -> {
            String next = "v" + number.incrementAndGet();
            return setting.set(user, next).then(is(Mono.fromSupplier(() -> seen.contains(next))));
        }));
    }

    /** Waits until every long-running recipe has reached its steady state, before a fault is injected. */
    void awaitBegun() {
        for (String recipe :
                List.of("elections", "candidates", "members", "members seen", "partitions", "queue", "setting")) {
            proof(recipe, SOON).block(SOON.plus(ASK));
        }
    }

    /** Returns the recipes that no longer work, each with the reason. */
    Map<String, String> broken(Duration patience) {
        Map<String, String> broken = new TreeMap<>(ended);
        Flux.fromIterable(proofs.keySet())
                .flatMap(
                        recipe -> proof(recipe, patience)
                                .then(Mono.<String>empty())
                                .onErrorResume(failure -> {
                                    broken.putIfAbsent(recipe, "it did not work again: " + failure);
                                    return Mono.empty();
                                }),
                        proofs.size())
                .blockLast(patience.plus(SOON));
        broken.putAll(ended);
        return broken;
    }

    /** Returns the recipe's check, which retries a one-off request that gets no response. */
    private Mono<?> proof(String recipe, Duration patience) {
        Mono<?> proof = proofs.get(recipe);
        return proof.retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PAUSE)).timeout(patience);
    }

    @Override
    public void close() {
        working.dispose();
    }
}
