package io.fluxkeeper.client;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The everyday calls for one path, with plain results: a {@link Znode}, text, an object or a {@link Stat}. They have the
 * guarantees of the calls of {@link FluxkeeperClient}, which return the service's whole reply. Immutable.
 *
 * <pre>{@code
 * ZnodeHandle limits = client.at("/config/limits");
 * limits.put(ZnodeData.json(new Limits(100, 10))).then(limits.json(Limits.class))
 * }</pre>
 */
public final class ZnodeHandle {
    /** How often {@link #put} starts over because others create and delete the znode between its steps. */
    private static final int RACES_MAX = 10;

    private final FluxkeeperClient client;
    private final ZnodePath path;

    ZnodeHandle(FluxkeeperClient client, ZnodePath path) {
        this.client = client;
        this.path = path;
    }

    public ZnodePath path() {
        return path;
    }

    /** @throws IllegalArgumentException that says what is wrong with the name */
    public ZnodeHandle child(String name) {
        return new ZnodeHandle(client, path.child(name));
    }

    /** The znode; empty if it does not exist. */
    public Mono<Znode> get() {
        return client.get(path.value())
                .map(read -> new Znode(path, read.stat(), read.data()))
                .onErrorComplete(NoNodeException.class);
    }

    /** Its data as UTF-8; empty if it does not exist. */
    public Mono<String> text() {
        return get().map(Znode::text);
    }

    /** Its data as JSON; empty if it does not exist. Fails with {@link IllegalArgumentException} if it is not of that type. */
    public <T> Mono<T> json(Class<T> type) {
        return decoded(znode -> znode.json(type));
    }

    /** Like {@link #json(Class)}, for types such as {@code List<String>}. */
    public <T> Mono<T> json(TypeReference<T> type) {
        return decoded(znode -> znode.json(type));
    }

    private <T> Mono<T> decoded(Function<Znode, T> decoder) {
        return get().map(decoder)
                .onErrorMap(
                        IllegalArgumentException.class,
                        invalid -> new IllegalArgumentException(path + ": " + invalid.getMessage(), invalid));
    }

    /** Its children as they were at one moment, in order; empty if it does not exist. All are held in memory. */
    public Flux<Znode> children() {
        return state(ObserveSpec.subtree(path.value()).downTo(1))
                .filter(znode -> !znode.path().equals(path));
    }

    /** Like {@link #children}, of the znode itself and everything below it. */
    public Flux<Znode> subtree() {
        return state(ObserveSpec.subtree(path.value()));
    }

    private Flux<Znode> state(ObserveSpec spec) {
        return Mono.using(() -> client.cache(spec.includingData().untilExact()), ZnodeCache::ready, ZnodeCache::close)
                .flatMapIterable(cache -> cache.znodes().values())
                .map(cached -> new Znode(cached.path(), cached.stat(), cached.data()));
    }

    /** Creates it as a persistent znode. Fails with {@link NodeExistsException}, or {@link NoNodeException} without a parent. */
    public Mono<Znode> create(byte @Nullable [] data) {
        return create(data, CreateMode.PERSISTENT);
    }

    /** Like {@link #create(byte[])}. In a sequential mode, the path of the result has the number. */
    public Mono<Znode> create(byte @Nullable [] data, CreateMode mode) {
        return client.create(path.value(), data, mode).map(created -> new Znode(created.path(), created.stat(), data));
    }

    /** Replaces its data; fails with {@link NoNodeException}. */
    public Mono<Stat> set(byte @Nullable [] data) {
        return set(data, Operation.ANY_VERSION);
    }

    /** Replaces its data if it has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<Stat> set(byte @Nullable [] data, int version) {
        return client.set(path.value(), data, version).map(ServerReply.DataSet::stat);
    }

    /**
     * Replaces its data, or creates it with its parents. Creating takes several writes, so wait for the result before a
     * write that must come later.
     */
    public Mono<Stat> put(byte @Nullable [] data) {
        return set(data)
                .onErrorResume(
                        NoNodeException.class,
                        missing -> MissingZnodes.withParents(
                                client, path, create(data).map(Znode::stat)))
                .retryWhen(Retry.max(RACES_MAX)
                        .filter(NodeExistsException.class::isInstance)
                        .onRetryExhaustedThrow((retries, last) -> last.failure()));
    }

    /** Deletes it, and emits whether it existed. Fails with {@link NotEmptyException} if it has children. */
    public Mono<Boolean> delete() {
        return client.delete(path.value()).thenReturn(true).onErrorReturn(NoNodeException.class, false);
    }

    /** Who may do what with it; empty if it does not exist. Who may not change the list does not see the digests in it. */
    public Mono<ZnodeAcl> acl() {
        return client.acl(path.value())
                .map(read -> new ZnodeAcl(
                        Objects.requireNonNullElse(read.acl(), List.of(Acl.OPEN)),
                        read.stat().aversion()))
                .onErrorComplete(NoNodeException.class);
    }

    /** Replaces its access control list; fails with {@link NoNodeException}. */
    public Mono<Stat> setAcl(List<Acl> acl) {
        return setAcl(acl, Operation.ANY_VERSION);
    }

    /** Replaces the list if it has this {@link ZnodeAcl#version}; otherwise fails with {@link BadVersionException}. */
    public Mono<Stat> setAcl(List<Acl> acl, int version) {
        return client.setAcl(path.value(), acl, version).map(ServerReply.AclSet::stat);
    }

    @Override
    public String toString() {
        return path.value();
    }
}
