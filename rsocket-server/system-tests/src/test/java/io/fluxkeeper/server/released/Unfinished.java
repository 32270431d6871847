package io.fluxkeeper.server.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.PastTree;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * State that programs leave in an ensemble for others to continue with: changed settings, containers, recipe
 * znodes and the past. {@code write-data} in core's resources creates it with a released version's classes, and records how that
 * version continues. This version must continue in the same way. Because it runs against both, this class may use only
 * the client's public API.
 */
public final class Unfinished {
    /** The kinds of unfinished work, in the order in which to resume them. */
    public static final List<String> ALL = List.of(
            "settings",
            "containers",
            "counter",
            "value",
            "latch",
            "permits",
            "service",
            "queue",
            "tasks",
            "failures",
            "past",
            "versions",
            "resets");

    /** The busy znodes that {@code WriteData} resets: one for the state file, and one for the tail of the journal. */
    public static final List<String> BUSY = List.of("/unfinished/busy/stored", "/unfinished/busy/journaled");

    private static final Duration SOON = Duration.ofSeconds(60);

    private static final Counter COUNTER = Counter.of("/unfinished/counter");
    private static final Setting<Map<String, Integer>> VALUE =
            Setting.of("/unfinished/value", new TypeReference<Map<String, Integer>>() {});
    private static final Latch LATCH = Latch.of("/unfinished/latch", 2);
    private static final LockSpec PERMIT =
            LockSpec.permits("/unfinished/permits", 1, 3).heldBy("a holder");
    private static final String SERVICES = "/unfinished/services";
    private static final SharedQueue<String> QUEUE = SharedQueue.of("/unfinished/queue", String.class);
    private static final Tasks<String, Integer> TASKS = Tasks.of("/unfinished/tasks", String.class, Integer.class);
    private static final SharedQueue<String> FAILING = SharedQueue.of("/unfinished/failing", String.class);
    private static final String CONTAINER = "/unfinished/container";
    private static final String UNUSED = "/unfinished/unused";
    private static final String PAST = "/unfinished/past";
    private static final String VERSIONED = "/unfinished/versioned";

    private Unfinished() {}

    /** @param client a client with a session, which may end afterwards */
    public static void leave(FluxkeeperClient client) {
        client.admin()
                .changeSettings(Map.of("ephemeralsMax", 20_000L, "containerCheckMillis", 100L))
                .block(SOON);
        COUNTER.add(client, 7).block(SOON);
        client.raw().create(UNUSED, null, CreateMode.CONTAINER).block(SOON);
        client.raw().create(CONTAINER, null, CreateMode.CONTAINER).block(SOON);
        client.raw().create(CONTAINER + "/child", null).block(SOON);
        VALUE.set(client, Map.of("requests", 100)).block(SOON);
        LATCH.countDown(client).block(SOON);
        DistributedLock.of(PERMIT).acquire(client).flatMap(Lease::release).block(SOON);
        QUEUE.put(client, "first").block(SOON);
        QUEUE.put(client, "delayed", SharedQueue.USUAL_PRIORITY, Duration.ofMillis(1))
                .block(SOON);
        QUEUE.put(client, "second").block(SOON);
        QUEUE.put(client, "urgent", 1, Duration.ZERO).block(SOON);
        TASKS.submit(client, List.of("one", "three", "fifteen")).block(SOON);
        Disposable worker = TASKS.work(
                        client,
                        Worker.named("a worker that leaves"),
                        task -> task.input().equals("three") ? Mono.just(5) : Mono.never())
                .subscribe();
        TASKS.progress(client).filter(progress -> progress.done() == 1).next().block(SOON);
        worker.dispose();
        failOnce(client, FAILING.attempts(1), "dead letter");
        failOnce(client, FAILING, "awaits its retry");
        leaveAnAccident(client);
        client.raw().create(CreateSpec.of(VERSIONED + "/deleted").withParents()).block(SOON);
        Flux.range(0, 3)
                .concatMap(i -> client.raw().set(VERSIONED + "/deleted", null))
                .blockLast(SOON);
        client.raw().create(VERSIONED + "/before", null).block(SOON);
        client.raw().delete(VERSIONED + "/deleted").block(SOON);
    }

    /** Leaves enough replaced versions to seal blocks of the undo log, including blobs, and a purged subtree. */
    private static void leaveAnAccident(FluxkeeperClient client) {
        Flux.range(0, 200)
                .concatMap(i -> client.raw()
                        .create(CreateSpec.of(PAST + "/deleted/" + i)
                                .data("old ".repeat(i).getBytes(UTF_8))
                                .withParents()))
                .blockLast(SOON);
        client.raw()
                .multi(List.of(new RecipeOperation.Sequence(ZnodePath.of(PAST + "/deleted"), 1_000)))
                .block(SOON);
        client.raw().create(PAST + "/secret", "leaked".getBytes(UTF_8)).block(SOON);
        client.raw().create(PAST + "/before", null).block(SOON);
        client.raw().deleteSubtree(PAST + "/deleted", true).block(SOON);
        client.raw().delete(PAST + "/secret").block(SOON);
        client.admin().purge(PAST + "/secret").block(SOON);
    }

    /** Reverts the accident, and tries to read the purged secret. */
    private static String past(FluxkeeperClient client) {
        PastTree before =
                client.asOf(client.raw().exists(PAST + "/before").block(SOON).czxid());
        before.previewRevert(PAST + "/deleted").flatMap(Revert::apply).block(SOON);
        long restored = Flux.range(0, 200)
                .filterWhen(i -> client.raw()
                        .get(PAST + "/deleted/" + i)
                        .map(znode -> new String(znode.data(), UTF_8).equals("old ".repeat(i))))
                .count()
                .block(SOON);
        Object next = client.raw()
                .create(PAST + "/deleted/", null, CreateMode.PERSISTENT_SEQUENTIAL)
                .block(SOON)
                .path();
        String secret = before.get(PAST + "/secret")
                .map(znode -> "readable")
                .onErrorResume(
                        RefusedException.class,
                        refused -> Mono.just(refused.code().name()))
                .block(SOON);
        return restored + " restored, next " + next + ", secret " + secret;
    }

    /** Restores a deleted znode, and returns its version. */
    private static int versions(FluxkeeperClient client) {
        client.asOf(client.raw().exists(VERSIONED + "/before").block(SOON).czxid())
                .previewRevert(VERSIONED)
                .flatMap(Revert::apply)
                .block(SOON);
        return client.raw().exists(VERSIONED + "/deleted").block(SOON).version();
    }

    /** Returns a busy znode's value before its reset, and the clients that its timeline names. */
    private static String reset(FluxkeeperClient client, String path) {
        PastTree before =
                client.asOf(client.raw().exists(path + "-before").block(SOON).czxid());
        return before.get(path).block(SOON).text() + " by "
                + client.timeline(path).block(SOON).stream()
                        .map(PastEvent::by)
                        .distinct()
                        .sorted()
                        .toList();
    }

    private static void failOnce(FluxkeeperClient client, SharedQueue<String> queue, String element) {
        queue.put(client, element)
                .thenMany(queue.consume(client, 1, taken -> Mono.error(new ArithmeticException("failed on purpose"))))
                .onErrorComplete(ArithmeticException.class)
                .blockLast(SOON);
    }

    /**
     * Leaves more unfinished work, for the tail of the journal.
     *
     * @param client a client whose session is still alive when others resume the work
     */
    public static void leaveLast(FluxkeeperClient client) {
        client.admin()
                .changeSettings(Map.of("sessionTimeoutMillisMax", 120_000L))
                .block(SOON);
        client.raw().create("/unfinished/brief", null, CreateMode.CONTAINER).block(SOON);
        client.raw().create("/unfinished/brief/child", null).block(SOON);
        deleteLastChild(client, "/unfinished/brief");
        ServiceDirectory.of(SERVICES)
                .register(client, ServiceInstance.of("billing", "billing-1", "10.0.0.1", 8080))
                .block(SOON);
    }

    /**
     * Resumes one kind of work and completes it.
     *
     * @param what an element of {@link #ALL}; each may be used once
     * @param client a client with a session
     * @return a one-line description of the result
     */
    public static String goOn(String what, FluxkeeperClient client) {
        Object result = switch (what) {
            case "settings" -> settings(client);
            case "containers" -> containers(client);
            case "counter" -> COUNTER.add(client, 1).block(SOON);
            case "value" -> VALUE.get(client).block(SOON);
            case "latch" ->
                LATCH.countDown(client)
                        .then(LATCH.opened(client))
                        .thenReturn("open")
                        .block(SOON);
            case "permits" -> permits(client);
            case "service" ->
                ServiceDirectory.of(SERVICES).instances(client, "billing").blockFirst(SOON).stream()
                        .map(instance -> instance.id() + " at " + instance.address() + ":" + instance.port())
                        .toList();
            case "queue" ->
                QUEUE.consume(client, 1, Mono::just).take(4).collectList().block(SOON);
            case "tasks" -> tasks(client);
            case "failures" -> failures(client);
            case "past" -> past(client);
            case "versions" -> versions(client);
            case "resets" -> BUSY.stream().map(path -> reset(client, path)).toList();
            default -> throw new IllegalArgumentException(what);
        };
        return what + " " + result;
    }

    private static Map<String, Long> settings(FluxkeeperClient client) {
        Map<String, Long> values = new TreeMap<>();
        for (ServerReply.SettingValue setting :
                client.admin().settings().block(SOON).settings()) {
            values.put(setting.name(), setting.value());
        }
        return values;
    }

    private static String containers(FluxkeeperClient client) {
        deleteLastChild(client, CONTAINER);
        return client.raw()
                .exists(UNUSED)
                .map(stat -> "deleted, but not the one that was never used")
                .block(SOON);
    }

    /** Completes when the ensemble has deleted the container. */
    private static void deleteLastChild(FluxkeeperClient client, String container) {
        client.raw().delete(container + "/child").block(SOON);
        client.raw()
                .existence(container, Freshness.local())
                .filter(now -> now.stat() == null)
                .repeatWhenEmpty(looks -> looks.delayElements(Duration.ofMillis(20)))
                .block(SOON);
    }

    private static Object permits(FluxkeeperClient client) {
        Lease lease = DistributedLock.of(PERMIT).acquire(client).block(SOON);
        Object line = DistributedLock.of("/unfinished/permits").line(client).blockFirst(SOON).stream()
                .map(contender -> contender.name())
                .toList();
        lease.release().block(SOON);
        return line;
    }

    /** Lists the dead letter, requeues it, and consumes it along with the element that awaits its retry. */
    private static String failures(FluxkeeperClient client) {
        List<String> reasons = FAILING.failed(client)
                .map(failed -> failed.reason())
                .collectList()
                .block(SOON);
        FAILING.retryFailed(client).block(SOON);
        return reasons + " "
                + FAILING.consume(client, 1, Mono::just)
                        .take(2)
                        .collectSortedList()
                        .block(SOON);
    }

    /** The interrupted task is restarted, and the existing result is reused. */
    private static List<Integer> tasks(FluxkeeperClient client) {
        TASKS.work(
                        client,
                        Worker.named("another one"),
                        task -> Mono.just(task.input().length()))
                .block(SOON);
        return TASKS.results(client).collectList().block(SOON);
    }
}
