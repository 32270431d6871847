package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.lock.Locks;
import io.fluxkeeper.core.protocol.Operation;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A connection that uses Fluxkeeper's native client. This class must also work with the client jars of earlier
 * releases.
 */
@SuppressWarnings("deprecation") // earlier releases have only the deprecated methods
final class FluxkeeperConnection implements LoadConnection {
    private final FluxkeeperClient client;

    /** @param ca the CA certificate file, or null for a plaintext connection */
    FluxkeeperConnection(String address, @Nullable Path ca) {
        FluxkeeperClientBuilder builder =
                FluxkeeperClient.builder().addresses(address).sessionTimeout(SESSION_TIMEOUT);
        if (ca != null) { // the client of Fluxkeeper's first release has no tls() method
            builder.tls(ca);
        }
        client = Objects.requireNonNull(builder.connect().block(SETUP_TIME));
    }

    @Override
    public Mono<?> get(String path) {
        return client.get(path);
    }

    @Override
    public Mono<?> set(String path, byte[] value) {
        return client.set(path, value, Operation.ANY_VERSION);
    }

    @Override
    public Mono<?> create(String path, byte[] value) {
        return client.create(path, value);
    }

    @Override
    public Mono<?> delete(String path) {
        return client.delete(path);
    }

    @Override
    public Mono<?> lockAndUnlock(String path) {
        return Locks.of(client).usingLock(path, fence -> Mono.empty()).then();
    }

    @Override
    public Mono<?> clear(String root) {
        return client.children(root)
                .flatMapIterable(reply -> reply.names())
                .flatMap(name -> delete(root + "/" + name).onErrorComplete(NoNodeException.class), SETUP_IN_FLIGHT)
                .then(delete(root))
                .onErrorComplete(NoNodeException.class);
    }

    @Override
    public void close() {
        client.close().block(SETUP_TIME);
    }
}
