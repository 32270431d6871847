package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadConnection.Write;
import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Turns a workload into requests, in the same way for every client library. Owns the connections and the znodes. */
final class ZnodeLoad {
    private static final String LOCK = Keys.ROOT + "/lock";
    private static final byte[] EMPTY = {};
    private static final int SETUP_MULTIS_IN_FLIGHT = 16;
    private static final Duration LARGE_TREE_TIME = Duration.ofMinutes(30);

    private final Options options;
    private final byte[] value;
    private final Keys keys;
    private final LargeTree tree;
    private final QueueLoad queue;
    private final WatchLoad watches;
    private final List<LoadConnection> clients;

    /** The connections that write while {@link #clients} watch; empty in a workload without watchers. */
    private final List<LoadConnection> writers;

    /** Connects to the servers round-robin, so that the load is spread evenly. */
    ZnodeLoad(Options options, List<String> addresses, Client library) {
        this.options = options;
        Function<Integer, LoadConnection> connect =
                i -> library.connect(addresses.get(i % addresses.size()), options.tokenFile);
        clients = concurrently(IntStream.range(0, options.connections).boxed(), connect);
        writers = concurrently(
                IntStream.range(0, options.workload.hasWatchers() ? addresses.size() : 0)
                        .boxed(),
                connect);
        value = new byte[options.valueBytes];
        keys = new Keys(options);
        tree = new LargeTree(options.keys);
        queue = new QueueLoad(options.valueBytes);
        watches = new WatchLoad(options, writers);
    }

    /** Opening or closing a connection blocks, which would add up to minutes for a thousand of ZooKeeper's clients. */
    private static <T, R> List<R> concurrently(Stream<T> inputs, Function<T, R> step) {
        Scheduler threads = Schedulers.newBoundedElastic(
                LoadConnection.SETUP_IN_FLIGHT, LoadConnection.SETUP_IN_FLIGHT, "connections");
        try {
            return Objects.requireNonNull(Flux.fromStream(inputs)
                    .flatMapSequential(
                            input -> Mono.fromCallable(() -> step.apply(input)).subscribeOn(threads),
                            LoadConnection.SETUP_IN_FLIGHT)
                    .collectList()
                    .block(LoadConnection.SETUP_TIME));
        } finally {
            threads.dispose();
        }
    }

    /** Creates the znodes, after deleting any that an earlier workload left behind. */
    void fill() {
        clear();
        LoadConnection first = clients.get(0);
        first.create(Keys.ROOT, EMPTY).block(LoadConnection.SETUP_TIME);
        if (options.workload.hasWatchers()) {
            first.create(Keys.WATCHED, EMPTY).block(LoadConnection.SETUP_TIME);
        }
        if (options.workload.hasLargeTree()) {
            createInMultis(tree.parents());
            createInMultis(tree.leaves());
        }
        Flux.fromIterable(keys.all())
                .flatMap(path -> first.create(path, value), LoadConnection.SETUP_IN_FLIGHT)
                // Write once through each connection, to ensure that its server has applied all the creates.
                .thenMany(Flux.fromIterable(clients).flatMap(client -> client.set(Keys.ROOT, EMPTY)))
                .blockLast(LoadConnection.SETUP_TIME);
    }

    private void createInMultis(Flux<String> paths) {
        paths.map(path -> new Write(Write.Kind.CREATE, path, value))
                .buffer(LargeTree.OPERATIONS_PER_MULTI)
                .flatMap(clients.get(0)::transaction, SETUP_MULTIS_IN_FLIGHT)
                .blockLast(LARGE_TREE_TIME);
    }

    /** Deletes the benchmark's znodes. */
    void clear() {
        queue.stopConsumers();
        watches.stopWatchers();
        clients.get(0).clear(Keys.ROOT).block(LoadConnection.SETUP_TIME);
    }

    /** Starts the watchers, if any, and returns a load that uses all connections. The caller starts the load. */
    Load load() {
        if (options.workload.hasWatchers()) {
            watches.watch(clients);
        }
        if (options.workload == Workload.STALLED) {
            watches.stall(clients.get(0));
        }
        Load load = new Load(options.operationsPerRequest());
        SplittableRandom random = new SplittableRandom(Keys.SEED);
        for (int i = 0; i < Math.min(clients.size(), options.slots()); i++) {
            List<OperationSource> operations = new ArrayList<>();
            for (int j = 0; j < options.slotsOf(i); j++) {
                operations.add(operations(clients.get(i), Keys.ROOT + "/slot-" + i + "-" + j, random.split()));
            }
            load.connection(operations);
        }
        return load;
    }

    private OperationSource operations(LoadConnection client, String own, SplittableRandom random) {
        return switch (options.workload) {
            case GET -> () -> client.get(keys.any(random));
            case SET -> () -> client.set(keys.any(random), value);
            case MIXED ->
                () -> Keys.isRead(random) ? client.get(keys.any(random)) : client.set(keys.any(random), value);
            case CREATE -> new CreateAndDelete(client, own, value);
            case SINGLE -> {
                AtomicInteger turn = new AtomicInteger();
                yield () -> clients.get(turn.getAndIncrement() % clients.size()).set(keys.any(random), value);
            }
            case LOCK -> () -> client.lockAndUnlock(LOCK);
            case PATHS -> {
                // A parent for each slot keeps the listings of the clean-up below ZooKeeper's reply limit.
                client.create(own, EMPTY).block(LoadConnection.SETUP_TIME);
                AtomicInteger number = new AtomicInteger();
                yield client.locks(() -> own + "/" + number.incrementAndGet());
            }
            case QUEUE -> queue.producer(client);
            case WATCH, STALLED -> watches.writes(() -> Keys.WATCHED, value);
            case SUBTREE -> watches.writes(() -> keys.any(random), value);
            case LIST -> () -> client.countChildren(Keys.ROOT).doOnNext(this::requireAllKeys);
            case SCATTER -> () -> client.set(tree.any(random), value);
            case MULTI -> () -> client.transaction(tree.sets(random, value));
            case REPLACE -> () -> client.transaction(tree.replacements(random, value));
            case ECHO -> throw new IllegalArgumentException("the echo workload does not use znodes");
        };
    }

    private void requireAllKeys(long listed) {
        if (listed != options.keys) {
            throw new IllegalStateException("a listing has " + listed + " of " + options.keys + " children");
        }
    }

    /**
     * Makes the checks that follow the last round.
     *
     * @return a sentence about their result; empty if the workload has nothing to report
     */
    String verify() {
        return watches.verify();
    }

    void close() {
        queue.stopConsumers();
        watches.stopWatchers();
        concurrently(Stream.concat(clients.stream(), writers.stream()), connection -> {
            connection.close();
            return connection;
        });
    }

    /** Alternates between creating and deleting one znode. */
    private static final class CreateAndDelete implements OperationSource {
        private final LoadConnection client;
        private final String path;
        private final byte[] value;
        private boolean exists;

        CreateAndDelete(LoadConnection client, String path, byte[] value) {
            this.client = client;
            this.path = path;
            this.value = value;
        }

        @Override
        public Mono<?> next() {
            exists = !exists;
            return exists ? client.create(path, value) : client.delete(path);
        }
    }
}
