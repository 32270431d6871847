package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.CreateMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A connection that uses Fluxkeeper's native client. This class must also work with the client jar of the previous release. */
final class FluxkeeperConnection implements ZoneConnection {
    private final FluxkeeperClient client;

    /** @param tokenFile null for a plaintext connection */
    FluxkeeperConnection(String address, @Nullable Path tokenFile) {
        FluxkeeperClientBuilder builder =
                FluxkeeperClient.builder().addresses(address).sessionTimeout(SESSION_TIMEOUT);
        if (tokenFile != null) {
            builder.tokenFile(tokenFile);
        }
        client = Objects.requireNonNull(builder.connect().block(SETUP_TIME));
    }

    @Override
    public Mono<?> get(String path) {
        return client.raw().get(path);
    }

    @Override
    public Mono<?> set(String path, byte[] value) {
        return client.raw().set(path, value);
    }

    @Override
    public Mono<?> create(String path, byte[] value) {
        return client.raw().create(path, value);
    }

    @Override
    public Mono<?> delete(String path) {
        return client.raw().delete(path);
    }

    @Override
    public Mono<?> transaction(List<Write> writes) {
        MultiBuilder multi = client.multi();
        for (Write write : writes) {
            multi = switch (write.kind()) {
                case CREATE -> multi.create(write.path(), write.value(), CreateMode.PERSISTENT);
                case SET -> multi.set(write.path(), write.value(), Operation.ANY_VERSION);
                case DELETE -> multi.delete(write.path(), Operation.ANY_VERSION);
            };
        }
        return multi.run();
    }

    @Override
    public Mono<Long> countChildren(String path) {
        return client.at(path).childNames().count();
    }

    @Override
    public Flux<Long> changes(String path, boolean subtree, Runnable onStart) {
        return client.watch(subtree ? WatchSpec.subtree(path) : WatchSpec.znode(path), onStart)
                .map(event -> {
                    if (!(event instanceof TreeEvent.Changed)) {
                        throw new IllegalStateException("a watch has missed changes, and received " + event);
                    }
                    return event.zxid().value();
                });
    }

    @Override
    public Mono<?> lockAndUnlock(String path) {
        return DistributedLock.of(path).using(client, fence -> Mono.empty()).then();
    }

    @Override
    public OperationSource locks(Supplier<String> paths) {
        return () -> DistributedLock.of(paths.get())
                .using(client, fence -> Mono.empty())
                .then();
    }

    @Override
    public OpenQueue queue(String path, Consumer<String> work, Consumer<Throwable> onFailure) {
        SharedQueue<String> queue = SharedQueue.of(path, String.class);
        return new OpenQueue(
                element -> queue.put(client, element),
                queue.consume(client, 1, element -> Mono.fromRunnable(() -> work.accept(element)))
                        .subscribe(null, onFailure));
    }

    @Override
    public boolean isAtLeader() {
        ServerReply.Status status =
                Objects.requireNonNull(client.admin().status().block(SETUP_TIME));
        return status.peer().equals(status.leader());
    }

    @Override
    public Mono<?> linearizableGet(String path) {
        return client.at(path).freshness(Freshness.linearizable()).get();
    }

    @Override
    public void watch(String path, Runnable onChange) {
        client.watch(WatchSpec.znode(path)).subscribe(event -> onChange.run());
    }

    @Override
    public Mono<?> clear(String root) {
        return client.at(root).deleteSubtree();
    }

    @Override
    public void close() {
        client.close().block(SETUP_TIME);
    }
}
