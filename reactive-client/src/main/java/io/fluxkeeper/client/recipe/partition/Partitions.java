package io.fluxkeeper.client.recipe.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Distributes partitions 0 to n - 1 over the live workers. Each partition has at most one owner, and as few partitions
 * as possible move when workers join or leave.
 *
 * <pre>{@code
 * Partitions.of("/crawler", 1000)
 *         .work(client, Worker.named("host-7"), holding -> crawl(holding.partition()))
 *         .subscribe();
 * }</pre>
 */
public final class Partitions {
    private static final Logger LOG = LoggerFactory.getLogger(Partitions.class);
    private static final int PARTITIONS_MAX = 100_000;

    /**
     * Newly assigned partitions wait in a buffer until their work starts. The buffer's capacity is the partition count
     * times this number. If the buffer overflows, the stream returned by {@link #work} fails.
     */
    private static final int WAITING_ROUNDS_MAX = 10;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration ELECTION_CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final Duration CANDIDACY_RETRY_MIN = Duration.ofMillis(100);
    private static final Duration CANDIDACY_RETRY_MAX = Duration.ofSeconds(5);

    private final ZnodePath path;
    private final ZnodePath workers;
    private final int count;

    private Partitions(ZnodePath path, int count) {
        this.path = path;
        this.workers = path.child("workers");
        this.count = count;
    }

    /**
     * Returns the set of partitions identified by the path, which is created if missing.
     *
     * @param count 1 to 100,000; all users of the path must pass the same value
     * @throws IllegalArgumentException if an argument is invalid
     */
    public static Partitions of(String path, int count) {
        if (count < 1 || count > PARTITIONS_MAX) {
            throw new IllegalArgumentException("the partition count must be 1.." + PARTITIONS_MAX + ", not " + count);
        }
        return new Partitions(ZnodePath.of(path), count);
    }

    /**
     * Subscribes to the work for each partition that this worker gains. The work is cancelled when the partition is
     * reassigned, or when the session lease is about to run out. On reassignment, {@link Worker#grace} gives the work
     * time to finish, and the partition moves only once the work has ended. If the work completes earlier, the
     * partition stays with this worker, idle. If the work fails, the returned stream fails with the same error.
     *
     * <p>A lasting client continues in its next session. If this recipe's znodes are deleted, the workers recreate
     * them. Cancelling releases all partitions.
     *
     * @param work runs on the client's event loop and must not block there; see {@link Work}
     */
    public <T> Flux<T> work(
            FluxkeeperClient client, Worker worker, Function<Holding, ? extends Publisher<? extends T>> work) {
        return events(client, worker, false)
                .doOnNext(Partitions::releaseIfNotStarted)
                .ofType(PartitionEvent.Gained.class)
                .onBackpressureBuffer(WAITING_ROUNDS_MAX * count)
                .flatMap(gained -> whileHeld(gained.holding(), worker, work), Math.min(count, worker.concurrency()))
                .as(FatalErrors::isolate);
    }

    private static void releaseIfNotStarted(PartitionEvent event) {
        if (event instanceof PartitionEvent.Lost lost && lost.holding().begin()) {
            lost.holding().release();
        }
    }

    private static <T> Flux<T> whileHeld(
            Holding holding, Worker worker, Function<Holding, ? extends Publisher<? extends T>> work) {
        if (!holding.begin()) {
            return Flux.empty();
        }
        Mono<Void> leave = worker.grace().isZero()
                ? holding.leaving()
                : holding.leaving().then(Mono.delay(worker.grace())).then();
        return holding.scope()
                .<T>run(() -> work.apply(holding), Mono.firstWithSignal(holding.over(), leave))
                .doFinally(end -> holding.scope().stopped().subscribe(null, null, holding::release));
    }

    /**
     * Like {@link #work}, but emits gains and losses for callers that start and stop the work themselves. The caller
     * must {@link Holding#release} each lost partition before that partition can be assigned again, also when the client closes. Cancelling the
     * stream gives up all partitions, so the caller must stop all work first.
     */
    public Flux<PartitionEvent> join(FluxkeeperClient client, Worker worker) {
        return events(client, worker, true);
    }

    private Flux<PartitionEvent> events(FluxkeeperClient client, Worker worker, boolean manual) {
        if (client.sessionTimeout().isZero()) {
            return Flux.error(new IllegalArgumentException(
                    "a partition worker needs a session, but this client was built withoutSession()"));
        }

        // Each directory gets the ACL of a recipe's root, so a client with CREATE can also delete its children.
        FluxkeeperClient recipe = ClientInternals.forRecipe(client, workers);
        return RetryPolicy.acrossSessions(
                        recipe, this, (session, id) -> prepare(session).retryWhen(QuotaWait.of(this)))
                .thenMany(Flux.create(sink -> {
                    PartitionWorkerRunner runner =
                            new PartitionWorkerRunner(recipe, workers, this::prepare, count, worker, sink);
                    Disposable candidacy = candidacy(recipe, worker)
                            .mergeWith(requireRoomForElection(recipe))
                            .subscribe(null, runner::fail);
                    sink.onDispose(candidacy);
                    sink.onCancel(runner::cancel);
                    runner.start(manual);
                }));
    }

    /**
     * Enters this worker in the leader election; the elected worker assigns the partitions. After a failure that is not
     * permanent, the worker rejoins the election.
     */
    private Flux<Void> candidacy(FluxkeeperClient client, Worker worker) {
        return Election.of(path.child("leader").value())
                .candidate(worker.name())
                .lead(client, term -> new Assigner(client, workers, count, term.fence()).lead())
                .retryWhen(RandomSource.backoff(Long.MAX_VALUE, CANDIDACY_RETRY_MIN)
                        .maxBackoff(CANDIDACY_RETRY_MAX)
                        .transientErrors(true)
                        .doBeforeRetry(again -> LOG.info(
                                "a partition worker for {} is rejoining its leader election after an error: {}",
                                path,
                                String.valueOf(again.failure())))
                        .filter(failure -> !isPermanent(failure)))
                .onErrorComplete(ClientClosedException.class);
    }

    /** An election waits for room indefinitely. This fails if it has no candidate, and a quota has no room for one. */
    private Flux<Void> requireRoomForElection(FluxkeeperClient client) {
        String probe = path.child("room").value();
        Mono<?> check = client.at(path.child("leader").value())
                .stat()
                .filter(election -> election.numChildren() > 0)
                .hasElement()
                .filter(elected -> !elected)
                .flatMap(leaderless -> client.multi()
                        .create(probe, null, CreateMode.PERSISTENT)
                        .create(probe + "/candidate", OwnerData.newFor(null), CreateMode.PERSISTENT)
                        .deleteSubtree(probe, true)
                        .run())
                .onErrorComplete(failure -> !QuotaWait.isExceeded(failure))
                .retryWhen(QuotaWait.of("the election for " + this));
        return Mono.delay(ELECTION_CHECK_INTERVAL).then(check).then().repeat();
    }

    private static boolean isPermanent(Throwable failure) {
        return failure instanceof ClientClosedException
                || failure instanceof QuotaWait.NoRoomException
                || failure instanceof BadRequestException
                || failure instanceof RefusedException && !Retries.isTransient(failure);
    }

    /**
     * Streams the assignment of partitions to workers: the current one, then every change. A slow subscriber gets the
     * latest.
     */
    public Flux<List<Share>> shares(FluxkeeperClient client) {
        return Children.of(client, workers)
                .map(children -> children.stream().flatMap(this::shareOf).toList());
    }

    private Stream<Share> shareOf(Children.Child child) {
        try {
            return Stream.of(share(WorkerAssignment.of(child.data() == null ? new byte[0] : child.data(), count)));
        } catch (IOException | RuntimeException notOurs) {
            // Skip the invalid worker znode; the elected worker logs a warning about it.
            return Stream.empty();
        }
    }

    private static Share share(WorkerAssignment entry) {
        BitSet all = (BitSet) entry.has().clone();
        all.or(entry.leaving());
        Set<Integer> partitions = Collections.unmodifiableSet(
                new LinkedHashSet<>(all.stream().boxed().toList()));
        return new Share(entry.worker(), partitions);
    }

    /** Creates any missing znodes. The first worker stores the partition count, and later workers verify it. */
    private Mono<Void> prepare(FluxkeeperClient client) {
        byte[] data = ("{\"partitions\":" + count + "}").getBytes(StandardCharsets.UTF_8);
        return Mono.defer(() -> Directories.ensure(client, path))
                .then(Mono.defer(() -> client.raw().create(workers.value(), data)))
                .then()
                .onErrorResume(
                        NodeExistsException.class,
                        alreadyExists -> client.raw().get(workers.value()).flatMap(read -> checkCount(read.data())));
    }

    private Mono<Void> checkCount(byte @Nullable [] data) {
        int storedCount = 0;
        try {
            JsonNode json = JSON.readTree(data == null ? new byte[0] : data);
            storedCount = json.path("partitions").asInt();
        } catch (IOException notJson) {
            // Reported below as a count mismatch.
        }
        return storedCount == count
                ? Mono.empty()
                : Mono.error(new IllegalArgumentException(path + " has " + storedCount + " partitions, not " + count
                        + "; all workers must use the same partition count"));
    }

    @Override
    public String toString() {
        return "the partitions of " + path;
    }
}
