package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.core.protocol.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Generates load with Fluxkeeper's native client: owns the clients, the znodes and each slot's requests. */
final class ZnodeLoad implements ZnodeSource {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The number of requests in flight while creating the znodes. Well below every server limit. */
    private static final int FILLING = 256;

    private final Options options;
    private final byte[] value;
    private final Keys keys;
    private final List<FluxkeeperClient> clients = new ArrayList<>();

    ZnodeLoad(Options options) {
        this.options = options;
        value = new byte[options.valueBytes];
        keys = new Keys(options);
    }

    @Override
    public void connect(List<String> addresses) {
        for (int i = 0; i < options.connections; i++) {
            FluxkeeperClientBuilder builder = FluxkeeperClient.builder()
                    .addresses(addresses.get(i % addresses.size()))
                    .sessionTimeout(Duration.ofSeconds(30));
            if (options.ca != null) { // the first release has no TLS
                builder.tls(options.ca);
            }
            FluxkeeperClient client = builder.connect().block(PATIENCE);
            if (client == null) {
                throw new IllegalStateException("could not connect a Fluxkeeper client");
            }
            clients.add(client);
        }
    }

    /** Creates the znodes, reusing any that an earlier run left behind. */
    @Override
    public void fill() {
        FluxkeeperClient client = clients.get(0);
        client.raw()
                .create(Keys.ROOT, null)
                .onErrorComplete(NodeExistsException.class)
                .thenMany(Flux.fromIterable(keys.all())
                        .flatMap(
                                path -> client.raw()
                                        .create(path, value)
                                        .then()
                                        .onErrorResume(
                                                NodeExistsException.class,
                                                there -> client.raw()
                                                        .set(path, value)
                                                        .then()),
                                FILLING))
                .then()
                .block(PATIENCE);
    }

    /** Deletes the benchmark's znodes. */
    void clear() {
        FluxkeeperClient client = clients.get(0);
        client.raw()
                .children(Keys.ROOT)
                .flatMapIterable(reply -> reply.names())
                .map(name -> Keys.ROOT + "/" + name)
                .flatMap(path -> client.raw().delete(path).then().onErrorComplete(NoNodeException.class), FILLING)
                .then(client.raw().delete(Keys.ROOT))
                .block(PATIENCE);
    }

    @Override
    public Load load() {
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

    private OperationSource operations(FluxkeeperClient client, String own, SplittableRandom random) {
        return switch (options.workload) {
            case GET -> () -> client.raw().get(keys.any(random));
            case SET -> () -> client.raw().set(keys.any(random), value, Operation.ANY_VERSION);
            case MIXED ->
                () -> Keys.isRead(random)
                        ? client.raw().get(keys.any(random))
                        : client.raw().set(keys.any(random), value, Operation.ANY_VERSION);
            case CREATE -> new CreateAndDelete(client, own, value);
            case ECHO -> throw new IllegalArgumentException("the echo workload does not use znodes");
        };
    }

    void close() {
        Mono.when(clients.stream().map(FluxkeeperClient::close).toList()).block(PATIENCE);
    }

    /** Alternates between creating and deleting one znode. */
    private static final class CreateAndDelete implements OperationSource {
        private final FluxkeeperClient client;
        private final String path;
        private final byte[] value;
        private boolean exists;

        CreateAndDelete(FluxkeeperClient client, String path, byte[] value) {
            this.client = client;
            this.path = path;
            this.value = value;
        }

        @Override
        public Mono<?> next() {
            exists = !exists;
            return exists ? client.raw().create(path, value) : client.raw().delete(path);
        }
    }
}
