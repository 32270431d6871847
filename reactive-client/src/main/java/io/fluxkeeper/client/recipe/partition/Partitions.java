package io.fluxkeeper.client.recipe.partition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.recipe.leader.Elections;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.support.Chance;
import io.fluxkeeper.client.recipe.support.Children;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.client.recipe.support.Overrun;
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
 * Partitions 0 to n - 1 of something, spread over the workers that there are: each partition is with one worker at most, and as
 * few as possible are moved when workers come and go.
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

    /** How often each partition may come and go while none gets its turn; after that the work fails. */
    private static final int WAITING_ROUNDS_MAX = 10;

    private static final ObjectMapper JSON = new ObjectMapper();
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
     * So many partitions, which are known by a path. What is missing of it is created.
     *
     * @param count 1 to 100,000; the same for all who use the path
     * @throws IllegalArgumentException that says what is wrong
     */
    public static Partitions of(String path, int count) {
        if (count < 1 || count > PARTITIONS_MAX) {
            throw new IllegalArgumentException("partitions are 1.." + PARTITIONS_MAX + ", not " + count);
        }
        return new Partitions(ZnodePath.of(path), count);
    }

    /**
     * Subscribes to the work on each partition that this worker gets, and cancels it when another worker is to have it, or may
     * soon have it because the service cannot be reached; {@link Worker#grace} gives it time to end by itself. The partition
     * passes on once that has happened. Work that completes earlier leaves the partition where it is, at rest; work that fails
     * ends all of this with its error.
     *
     * <p>With a lasting client this goes on in the next session. When somebody deletes the path it is made again, with all that
     * belongs to it. Cancelling hands over everything.
     *
     * @param work on the client's event loop, where it must not block
     */
    public <T> Flux<T> work(
            FluxkeeperClient client, Worker worker, Function<Holding, ? extends Publisher<? extends T>> work) {
        return join(client, worker)
                .doOnNext(Partitions::handOverWhatWaits)
                .ofType(PartitionEvent.Gained.class)
                .onBackpressureBuffer(WAITING_ROUNDS_MAX * count)
                .flatMap(gained -> whileHeld(gained.holding(), worker, work), Math.min(count, worker.concurrency()));
    }

    private static void handOverWhatWaits(PartitionEvent event) {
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
        return Overrun.<T>noticed(holding.toString(), () -> work.apply(holding))
                .takeUntilOther(Mono.firstWithSignal(holding.over(), leave))
                .doFinally(end -> holding.release());
    }

    /**
     * The same as a stream of gains and losses, for those who start and stop the work themselves: they have to
     * {@link Holding#release} each partition that they lose. A partition is gained again only after that. Cancelling says that
     * all work has stopped.
     */
    public Flux<PartitionEvent> join(FluxkeeperClient client, Worker worker) {
        if (client.sessionTimeout().isZero()) {
            return Flux.error(new IllegalArgumentException("a worker needs a session; this client has none"));
        }
        Mono<Void> directory = prepare(client);
        return directory.retryWhen(Outlasting.of(this)).thenMany(Flux.create(sink -> {
            Enrolment enrolment = new Enrolment(client, workers, directory, count, worker, sink);
            Disposable candidacy = candidacy(client, worker).subscribe();
            sink.onDispose(candidacy);
            sink.onCancel(enrolment::cancel);
            enrolment.start();
        }));
    }

    /** One of the workers leads. Whatever ends its term, it is a candidate again as long as it is a worker. */
    private Flux<Void> candidacy(FluxkeeperClient client, Worker worker) {
        LockSpec office = LockSpec.exclusive(path.child("leader").value()).heldBy(worker.name());
        return Flux.defer(() -> Elections.of(client)
                        .lead(office, term -> new Assigner(client, workers, count, term.fence()).lead()))
                .retryWhen(Chance.backoff(Long.MAX_VALUE, CANDIDACY_RETRY_MIN)
                        .maxBackoff(CANDIDACY_RETRY_MAX)
                        .transientErrors(true)
                        .doBeforeRetry(again -> LOG.info(
                                "a worker of {} stands again for its leader: {}",
                                path,
                                String.valueOf(again.failure())))
                        .filter(failure -> !(failure instanceof ClientClosedException)))
                .onErrorComplete(ClientClosedException.class);
    }

    /** Who has what, now and after each change; a slow subscriber gets the latest. */
    public Flux<List<Share>> shares(FluxkeeperClient client) {
        return Children.of(client, workers)
                .map(children -> children.stream().flatMap(this::shareOf).toList());
    }

    private Stream<Share> shareOf(Children.Child child) {
        try {
            return Stream.of(share(Entry.of(child.data() == null ? new byte[0] : child.data(), count)));
        } catch (IOException | RuntimeException notOurs) {
            return Stream.empty(); // whoever assigns logs it
        }
    }

    private static Share share(Entry entry) {
        BitSet all = (BitSet) entry.has().clone();
        all.or(entry.leaving());
        Set<Integer> partitions = Collections.unmodifiableSet(
                new LinkedHashSet<>(all.stream().boxed().toList()));
        return new Share(entry.worker(), partitions);
    }

    /** Makes what is missing, also when it was deleted; the first one to come says how many partitions there are. */
    private Mono<Void> prepare(FluxkeeperClient client) {
        byte[] data = ("{\"partitions\":" + count + "}").getBytes(StandardCharsets.UTF_8);
        return Mono.defer(() -> Directories.ensure(client, path))
                .then(Mono.defer(() -> client.create(workers.value(), data)))
                .then()
                .onErrorResume(
                        NodeExistsException.class,
                        there -> client.get(workers.value()).flatMap(read -> checkCount(read.data())));
    }

    private Mono<Void> checkCount(byte @Nullable [] data) {
        int there = 0;
        try {
            JsonNode json = JSON.readTree(data == null ? new byte[0] : data);
            there = json.path("partitions").asInt();
        } catch (IOException notJson) {
            // Then it says no number either.
        }
        return there == count
                ? Mono.empty()
                : Mono.error(new IllegalArgumentException(path + " has " + there + " partitions, not " + count));
    }

    @Override
    public String toString() {
        return "the partitions of " + path;
    }
}
