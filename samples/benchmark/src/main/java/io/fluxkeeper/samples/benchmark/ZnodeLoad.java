package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Turns a workload into requests, in the same way for every client library. Owns the connections and the znodes. */
final class ZnodeLoad {
    private static final String LOCK = Keys.ROOT + "/lock";
    private static final byte[] EMPTY = {};

    private final Options options;
    private final byte[] value;
    private final Keys keys;
    private final QueueLoad queue;
    private final List<LoadConnection> clients;

    /** Connects to the servers round-robin, so that the load is spread evenly. */
    ZnodeLoad(Options options, List<String> addresses, Client library) {
        this.options = options;
        clients = IntStream.range(0, options.connections)
                .mapToObj(i -> library.connect(addresses.get(i % addresses.size()), options.ca))
                .toList();
        value = new byte[options.valueBytes];
        keys = new Keys(options);
        queue = new QueueLoad(options.valueBytes);
    }

    /** Creates the znodes, after deleting any that an earlier workload left behind. */
    void fill() {
        clear();
        LoadConnection first = clients.get(0);
        first.create(Keys.ROOT, EMPTY)
                .thenMany(Flux.fromIterable(keys.all())
                        .flatMap(path -> first.create(path, value), LoadConnection.SETUP_IN_FLIGHT))
                // Write once through each connection, to ensure that its server has applied all the creates.
                .thenMany(Flux.fromIterable(clients).flatMap(client -> client.set(Keys.ROOT, EMPTY)))
                .blockLast(LoadConnection.SETUP_TIME);
    }

    /** Deletes the benchmark's znodes. */
    void clear() {
        queue.stopConsumers();
        clients.get(0).clear(Keys.ROOT).block(LoadConnection.SETUP_TIME);
    }

    /** Returns a load that uses all connections. The caller starts it. */
    Load load() {
        Load load = new Load();
        SplittableRandom random = new SplittableRandom(Keys.SEED);
        for (int i = 0; i < clients.size(); i++) {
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
            case ECHO -> throw new IllegalArgumentException("the echo workload does not use znodes");
        };
    }

    void close() {
        queue.stopConsumers();
        clients.forEach(LoadConnection::close);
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
