package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.SessionExpiredException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.Delivery;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Task;
import io.fluxkeeper.client.recipe.task.TaskOutcome;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Runs all recipes at once in three processes, whose work fails, hangs, blocks and is cancelled at random, while replies are
 * lost, sessions expire and leaders change. Meanwhile, processes shut down, a job crashes them, one of them has older classes,
 * and quotas and ACLs apply. It then lets the work finish, makes new work hang to see that every worker
 * is busy, and finally stops the recipes while their sessions live on.
 */
public final class RecipeChaos {
    static final String NOTHING_LOST = "nothing lost";
    static final String NOTHING_LEFT = "nothing left behind";
    static final String NO_IDLE_WORKER = "no idle worker beside waiting work";

    private static final String NOTHING_OPEN = "nothing open below a closed path";
    private static final List<String> CLOSED = List.of("/queue", "/squares", "/parts");
    private static final String CRASHING = "crashing element";
    private static final String OVER_QUOTA = "element over its quota";
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int SLOTS = 2;
    private static final int ALL_SLOTS = SLOTS * NAMES.size();
    private static final int TASKS = 24;
    private static final int PARTITIONS = 4;
    private static final int WHOLE = OwnerChecks.WHOLE;
    private static final Duration TROUBLE = ofSeconds(10);
    private static final Duration PATIENCE = ofSeconds(60);

    private enum Phase {
        TROUBLE,
        FINISH,
        HANG
    }

    private static final class WorkFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** @param factor always 1, unless a process with the older class has dropped it */
    private record Input(int number, int factor) {}

    private record OlderInput(int number) {}

    private final SimulatedEnsemble ensemble;
    private final OwnerChecks owners;
    private final FluxkeeperClient observer;
    private final Map<String, SimulatedProcess> processes = new TreeMap<>();
    private final SharedQueue<String> queue =
            SharedQueue.of("/queue", String.class).attempts(3).retryDelay(ofMillis(100));
    private final Tasks<Input, Integer> squares = Tasks.of("/squares", Input.class, Integer.class)
            .retryDelay(ofMillis(100))
            .attempts(2)
            .timeLimit(ofSeconds(2));

    /** The processes that have crashed or shut down, and wait for their restart. */
    private final Set<String> down = new TreeSet<>();

    private final Counter counter = Counter.of("/counter");
    private final Setting<Integer> level = Setting.of("/level", Integer.class);
    private final Set<String> acknowledgedPuts = new TreeSet<>();
    private final List<Long> counted = new ArrayList<>();
    private final List<Integer> levels = new ArrayList<>();
    private final Set<String> met = new TreeSet<>();
    private int puts;
    private Phase phase = Phase.TROUBLE;
    private boolean stopped;

    private RecipeChaos(SimulatedEnsemble ensemble) {
        this.ensemble = ensemble;
        this.owners = new OwnerChecks(ensemble);
        this.observer = ensemble.await(authenticated(FluxkeeperClient.builder().addresses(ensemble.addresses()))
                .connect());
    }

    private static FluxkeeperClientBuilder authenticated(FluxkeeperClientBuilder options) {
        return options.authenticate("digest", "team:secret");
    }

    static void run(int seeds) {
        Long replayed = Long.getLong(Simulation.SEED_PROPERTY);
        (replayed == null ? LongStream.rangeClosed(1, seeds) : LongStream.of(replayed)).forEach(RecipeChaos::runSeed);
    }

    /** Odd seeds use Zab, and even ones Multi-Paxos. */
    public static void runSeed(long seed) {
        Simulation.peers(3)
                .consensus(seed % 2 == 1 ? Algorithm.ZAB : Algorithm.MULTI_PAXOS)
                .seed(seed)
                .run(ensemble -> new RecipeChaos(ensemble).play());
    }

    private static Tasks<Integer, Integer> run(String path) {
        return Tasks.of(path, Integer.class, Integer.class).retryDelay(ofMillis(100));
    }

    private void play() {
        restrict();
        ensemble.await(observer.at("/done")
                .put(null)
                .then(squares.submit(
                        observer,
                        IntStream.range(0, TASKS).mapToObj(n -> new Input(n, 1)).toList())));
        ensemble.await(queue.put(observer, CRASHING)
                .then(queue.put(observer, OVER_QUOTA))
                .then(SharedQueue.of("/queue", OlderInput.class).put(observer, new OlderInput(0))));
        acknowledgedPuts.addAll(List.of(CRASHING, OVER_QUOTA, "{number:0}"));
        NAMES.forEach(name -> processes.put(
                name,
                ensemble.start(name, RecipeChaos::authenticated, client -> new Program(name, client).untilShutdown())));
        once(() -> !down.isEmpty()).repeat().subscribe(due -> {
            down.forEach(name -> processes.get(name).restart());
            down.clear();
        });
        ensemble.troubleFor(TROUBLE);
        phase = Phase.FINISH;
        ensemble.await(observer.admin().deleteQuota("/tenant"));
        ensemble.runFor(ofSeconds(8));
        checkNothingIsLost();
        phase = Phase.HANG;
        checkEveryWorkerIsBusy();
        checkNothingIsOpen();
        stopped = true;
        ensemble.runUntil(() -> processes.values().stream().allMatch(SimulatedProcess::isDone));
        expect(
                NOTHING_LEFT,
                List.of(),
                () -> ensemble.await(observer.at("/")
                        .subtree()
                        .filter(znode -> znode.path().value().startsWith("/locks/")
                                || !znode.stat().ephemeralOwner().equals(SessionId.NONE))
                        .map(Znode::path)
                        .collectList()));
        assertThat(owners.rejectedFences()).isPositive();
        owners.endCalls();
    }

    private void restrict() {
        ensemble.runFor(ofSeconds(2)); // a new ensemble serves shortly before it has its semantics version
        List<Acl> closed = List.of(new Acl(Acl.ALL, new Identity("auth", "")));
        for (String path : List.of("/queue", "/squares", "/parts", "/parts/grants")) {
            ensemble.await(observer.at(path).create(0, spec -> spec.acl(closed)));
        }
        ensemble.await(Jobs.limit(observer, "/tenant", 1));
        // These quotas replace some of the usual behaviour, so only some runs have them.
        if (ensemble.seed() % 3 == 0) {
            ensemble.await(Jobs.limit(observer, "/parts/grants", NAMES.size() + 1));
            ensemble.await(Jobs.limit(observer, "/queue/ready", ALL_SLOTS + 2)
                    .then(Jobs.limit(observer, "/queue/consumers", 1)));
            List.of("/queue/ready", "/queue/consumers")
                    .forEach(path -> ensemble.await(observer.at(path).setAcl(closed)));
        }
    }

    private void checkNothingIsOpen() {
        FluxkeeperClient stranger = ensemble.client();
        expect(
                NOTHING_OPEN,
                List.of(),
                () -> ensemble.await(Flux.fromIterable(CLOSED)
                        .concatMap(path -> observer.at(path).subtree())
                        .map(znode -> znode.path().value())
                        .filterWhen(path -> stranger.raw()
                                .get(path)
                                .onErrorComplete(RefusedException.class)
                                .hasElement())
                        .collectList()));
    }

    private void checkNothingIsLost() {
        expect(NO_IDLE_WORKER, 0, () -> ensemble.await(queue.size(observer)));
        expect(
                NO_IDLE_WORKER,
                true,
                () -> ensemble.await(squares.progress(observer).next()).isOver());
        expect(NO_IDLE_WORKER, NAMES.size(), met::size);
        List<String> ended = new ArrayList<>(
                ensemble.await(observer.at("/done").children().map(Znode::text).collectList()));
        ended.addAll(ensemble.await(queue.failed(observer)
                .map(failed -> failed.text().replace("\"", "").strip())
                .collectList()));
        for (TaskOutcome<Integer> outcome :
                ensemble.await(squares.outcomes(observer).collectList())) {
            if (outcome.failure() == null) {
                assertThat(outcome.result()).as(NOTHING_LOST).isEqualTo(outcome.number() * outcome.number());
            } else {
                assertThat(outcome.failure()).as(NOTHING_LOST).containsAnyOf("WorkFailure", "time limit");
                ended.add("task " + outcome.number());
            }
        }
        assertThat(ended)
                .as(NOTHING_LOST)
                .doesNotHaveDuplicates()
                .containsAll(acknowledgedPuts)
                .containsAll(IntStream.range(0, TASKS)
                        .mapToObj(task -> "task " + task)
                        .toList());
        assertThat(counted).as(NOTHING_LOST).doesNotHaveDuplicates();
        assertThat(levels).as(NOTHING_LOST).doesNotHaveDuplicates();
        assertThat(ensemble.await(counter.get(observer))).as(NOTHING_LOST).isBetween((long) counted.size(), (long)
                puts);
    }

    /**
     * One process loses its connection while its claims are in flight. During the trouble, a cancellation or a crash would soon
     * release a claim that the process has missed. The other processes stay connected, because resuming could repair their streams.
     */
    private void checkEveryWorkerIsBusy() {
        SimulatedProcess disconnected =
                processes.get(NAMES.get(ensemble.random().nextInt(NAMES.size())));
        disconnected.cutOff();
        ensemble.await(Flux.range(0, ALL_SLOTS)
                .concatMap(n -> queue.put(observer, "hanging " + n))
                .then());
        ensemble.await(run("/hanging")
                .submit(observer, IntStream.rangeClosed(0, ALL_SLOTS).boxed().toList()));
        ensemble.await(pause(100));
        disconnected.breakConnections();
        disconnected.reconnect();
        expect(NO_IDLE_WORKER, ALL_SLOTS * WHOLE, () -> owners.weightOn("hanging "));
        // Any earlier, this element would fill the slot of a missed claim.
        ensemble.await(queue.put(observer, "hanging beyond all slots"));
        ensemble.runFor(ofSeconds(1));
        expect(NO_IDLE_WORKER, ALL_SLOTS * WHOLE, () -> owners.weightOn("hanging "));
        expect(NO_IDLE_WORKER, ALL_SLOTS * WHOLE, () -> owners.weightOn("late task "));
        expect(NO_IDLE_WORKER, PARTITIONS * WHOLE, () -> owners.weightOn("partition "));
        expect(NO_IDLE_WORKER, WHOLE, () -> owners.weightOn("the permits"));
        expect(NO_IDLE_WORKER, WHOLE, () -> owners.weightOn("the office"));
        expect(NO_IDLE_WORKER, true, () -> owners.weightOn("the lock") > 0);
        expect(
                NOTHING_LOST,
                NAMES.size(),
                () -> ensemble.await(Group.of("/group").members(observer).next())
                        .size());
        expect(
                NOTHING_LOST,
                NAMES.size(),
                () -> ensemble.await(ServiceDirectory.of("/services")
                                .instances(observer, "shop")
                                .next())
                        .size());
    }

    private <T> void expect(String check, T expected, Supplier<T> actual) {
        owners.verify();
        for (long waited = 0; waited < PATIENCE.toSeconds() && !expected.equals(actual.get()); waited++) {
            ensemble.runFor(ofSeconds(1));
        }
        owners.verify();
        assertThat(actual.get()).as(check).isEqualTo(expected);
    }

    private Mono<Long> pause(int millisMax) {
        return Mono.defer(() -> Mono.delay(ofMillis(ensemble.random().nextInt(millisMax))));
    }

    /** Polls, so that the signal arrives in the subscriber's own process. */
    private Mono<Long> once(BooleanSupplier condition) {
        return Mono.delay(ofMillis(250))
                .repeat()
                .filter(tick -> condition.getAsBoolean())
                .next();
    }

    private Mono<Long> work() {
        return Mono.defer(() -> switch (phase) {
            case HANG -> Mono.never();
            case FINISH -> pause(1_000);
            case TROUBLE ->
                switch (ensemble.random().nextInt(8)) {
                    case 0 -> once(() -> phase != Phase.TROUBLE);
                    case 1, 2 -> pause(300).then(Mono.error(WorkFailure::new));
                    case 3 -> Mono.just(0L);
                    default -> pause(600);
                };
        });
    }

    /** Runs a recipe again whenever it ends, and cancels it at a random moment, often while its first request is in flight. */
    private Flux<?> restlessly(Supplier<Publisher<?>> recipe) {
        Mono<Long> cancellation = Mono.defer(() -> pause(ensemble.random().nextBoolean() ? 20 : 5_000))
                .filter(due -> phase == Phase.TROUBLE)
                .switchIfEmpty(Mono.never());
        return Flux.defer(() -> Flux.from(recipe.get()))
                .takeUntilOther(cancellation)
                .onErrorComplete(failure -> failure instanceof WorkFailure || failure instanceof LeaseLostException)
                .then(pause(100))
                .repeat();
    }

    private final class Program {
        private final String name;
        private final FluxkeeperClient client;
        private final Worker worker;

        Program(String name, FluxkeeperClient client) {
            this.name = name;
            this.client = client;
            this.worker = Worker.named(name).concurrency(SLOTS);
        }

        /** Some processes close their client while the recipes are running. */
        Mono<Void> untilShutdown() {
            AtomicBoolean closing = new AtomicBoolean();
            pause(20_000)
                    .filter(due -> phase == Phase.TROUBLE)
                    .doOnNext(due -> closing.set(true))
                    .delayUntil(due -> client.close())
                    .subscribe(closed -> down.add(name));
            return all().onErrorComplete(failure -> closing.get() && failure instanceof ClientClosedException);
        }

        private Mono<Void> square() {
            return name.equals("a")
                    ? Tasks.of("/squares", OlderInput.class, Integer.class)
                            .work(
                                    client,
                                    worker,
                                    task -> task(task, task.input().number()))
                    : squares.work(
                            client,
                            worker,
                            task -> task(
                                    task, task.input().number() * task.input().factor()));
        }

        private Mono<Void> all() {
            boolean writer = name.equals("a");
            return Mono.when(
                            restlessly(() -> writer
                                    ? lock(LockSpec.exclusive("/locks/x"), "the lock", WHOLE)
                                    : lock(
                                            LockSpec.shared("/locks/x")
                                                    .and(LockSpec.exclusive("/locks/of/" + name + "/"
                                                            + ensemble.random().nextInt(100))),
                                            "the lock",
                                            1)),
                            restlessly(() -> lock(LockSpec.permits("/locks/permits", 1, 2), "the permits", WHOLE / 2)),
                            restlessly(() -> Election.of("/locks/office")
                                    .lead(client, term -> hold("the office", WHOLE, term.fence()))),
                            restlessly(() -> Partitions.of("/parts", PARTITIONS)
                                    .work(
                                            client,
                                            Worker.named(name),
                                            part -> owners.hold(
                                                    client,
                                                    loop(),
                                                    "partition " + part.partition(),
                                                    WHOLE,
                                                    part.fence(),
                                                    Mono.never()))),
                            restlessly(() -> queue.process(client, SLOTS, this::element)),
                            restlessly(() -> square().then(Mono.never())),
                            run("/hanging")
                                    .work(
                                            client,
                                            worker,
                                            task -> hold("late task " + task.number(), WHOLE, task.fence())
                                                    .thenReturn(0)),
                            restlessly(() -> Flux.usingWhen(
                                    Group.of("/group").join(client, name, null), Membership::over, Membership::leave)),
                            restlessly(() -> Flux.usingWhen(
                                    ServiceDirectory.of("/services")
                                            .register(client, ServiceInstance.of("shop", name, "127.0.0.1", 80)),
                                    Membership::over,
                                    Membership::leave)),
                            restlessly(this::meet),
                            pause(800).then(Mono.defer(this::write)).repeat(() -> phase == Phase.TROUBLE))
                    .takeUntilOther(once(() -> stopped));
        }

        private VirtualLoop loop() {
            return processes.get(name).loop();
        }

        private Mono<Long> hold(String resource, int weight, Fence fence) {
            return phase == Phase.TROUBLE && ensemble.random().nextInt(6) == 0
                    ? owners.holdInBlockingCall(client, loop(), resource, weight, fence)
                    : owners.hold(client, loop(), resource, weight, fence, work());
        }

        private Flux<Long> lock(LockSpec spec, String resource, int weight) {
            return DistributedLock.of(spec).using(client, fence -> hold(resource, weight, fence));
        }

        private Mono<Long> element(Delivery<String> delivery) {
            String element = delivery.value().strip();
            if (element.equals(CRASHING)) {
                down.add(name);
                return Mono.never();
            }
            delivery.onCommit(multi -> {
                if (element.equals(OVER_QUOTA)) {
                    multi.create("/tenant/more", null, CreateMode.PERSISTENT);
                }
                return multi.create("/done/", element, CreateMode.PERSISTENT_SEQUENTIAL);
            });
            return hold(element, WHOLE, delivery.fence());
        }

        private Mono<Integer> task(Task<?> task, int input) {
            task.onCommit(multi -> multi.create("/done/", "task " + task.number(), CreateMode.PERSISTENT_SEQUENTIAL));
            return hold("task " + task.number(), WHOLE, task.fence()).thenReturn(input * input);
        }

        private Mono<?> meet() {
            Latch latch = Latch.of("/latch", NAMES.size());
            return Barrier.of("/barrier", NAMES.size())
                    .pass(client)
                    .then(unlessLost(latch.countDown(client)))
                    .flatMap(left -> latch.opened(client)
                            .doOnSuccess(open -> met.add(name))
                            .then(Mono.never()));
        }

        /** Some elements are delayed, and some are large enough to be blobs. */
        private Mono<Void> write() {
            String element = "element " + ++puts;
            return Mono.when(
                    unlessLost(queue.put(
                                    client,
                                    element + " ".repeat(puts % 3 * 400),
                                    puts % 2,
                                    ofMillis(puts % 4 == 0 ? 700 : 0))
                            .doOnSuccess(put -> acknowledgedPuts.add(element))
                            .onErrorComplete(failure -> failure instanceof RefusedException refused
                                    && refused.code() == ErrorCode.QUOTA_EXCEEDED)),
                    unlessLost(counter.add(client, 1).doOnNext(counted::add)),
                    unlessLost(level.update(client, 0, before -> before + 1).doOnNext(levels::add)));
        }

        private <T> Mono<T> unlessLost(Mono<T> write) {
            return write.onErrorComplete(failure ->
                    failure instanceof SessionExpiredException || failure instanceof OutcomeUnknownException);
        }
    }
}
