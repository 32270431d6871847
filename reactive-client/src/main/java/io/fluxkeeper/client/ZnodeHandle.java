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
 * A convenience API for one path, with plain results: a {@link Znode}, text, an object or a {@link Stat}. The
 * guarantees are those of {@link FluxkeeperClient}, whose methods return the full response. Immutable.
 *
 * <pre>{@code
 * ZnodeHandle limits = client.at("/config/limits");
 * limits.put(ZnodeData.json(new Limits(100, 10))).then(limits.json(Limits.class))
 * }</pre>
 */
public final class ZnodeHandle {
    /** Maximum number of retries when {@link #put} races with other clients that create and delete the znode. */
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

    /** @throws IllegalArgumentException if the name is invalid */
    public ZnodeHandle child(String name) {
        return new ZnodeHandle(client, path.child(name));
    }

    /** Reads the znode; empty if it does not exist. */
    public Mono<Znode> get() {
        return client.get(path.value())
                .map(read -> new Znode(path, read.stat(), read.data()))
                .onErrorComplete(NoNodeException.class);
    }

    /** Reads the data as UTF-8; empty if the znode does not exist. */
    public Mono<String> text() {
        return get().map(Znode::text);
    }

    /**
     * Reads the data as JSON; empty if the znode does not exist. Fails with {@link IllegalArgumentException} if the
     * data does not match the type.
     */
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

    /**
     * Reads all children at one point in time, sorted by name; empty if the znode does not exist. Holds them all in
     * memory.
     */
    public Flux<Znode> children() {
        return state(ObserveSpec.subtree(path.value()).downTo(1))
                .filter(znode -> !znode.path().equals(path));
    }

    /** Like {@link #children}, but reads the znode itself and all its descendants. */
    public Flux<Znode> subtree() {
        return state(ObserveSpec.subtree(path.value()));
    }

    private Flux<Znode> state(ObserveSpec spec) {
        return Mono.using(() -> client.cache(spec.includingData().untilExact()), ZnodeCache::ready, ZnodeCache::close)
                .flatMapIterable(cache -> cache.znodes().values())
                .map(cached -> new Znode(cached.path(), cached.stat(), cached.data()));
    }

    /**
     * Creates a persistent znode. Fails with {@link NodeExistsException}, or with {@link NoNodeException} if the parent
     * is missing.
     */
    public Mono<Znode> create(byte @Nullable [] data) {
        return create(data, CreateMode.PERSISTENT);
    }

    /** Like {@link #create(byte[])}. In a sequential mode, the resulting path includes the sequence number. */
    public Mono<Znode> create(byte @Nullable [] data, CreateMode mode) {
        return client.create(path.value(), data, mode).map(created -> new Znode(created.path(), created.stat(), data));
    }

    /** Replaces the data. Fails with {@link NoNodeException} if the znode does not exist. */
    public Mono<Stat> set(byte @Nullable [] data) {
        return set(data, Operation.ANY_VERSION);
    }

    /** Replaces the data if the znode has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<Stat> set(byte @Nullable [] data, int version) {
        return client.set(path.value(), data, version).map(ServerReply.DataSet::stat);
    }

    /**
     * Replaces the data, or creates the znode and its parents if the znode does not exist. Creating takes several
     * requests, so a write that you issue in the meantime can overtake this one. If the order matters, wait for the
     * result first.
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

    /** Deletes the znode and emits whether it existed. Fails with {@link NotEmptyException} if it has children. */
    public Mono<Boolean> delete() {
        return client.delete(path.value()).thenReturn(true).onErrorReturn(NoNodeException.class, false);
    }

    /**
     * Reads the ACL; empty if the znode does not exist. Digests are hidden from clients that may not change the ACL.
     */
    public Mono<ZnodeAcl> acl() {
        return client.acl(path.value())
                .map(read -> new ZnodeAcl(
                        Objects.requireNonNullElse(read.acl(), List.of(Acl.OPEN)),
                        read.stat().aversion()))
                .onErrorComplete(NoNodeException.class);
    }

    /** Replaces the ACL. Fails with {@link NoNodeException} if the znode does not exist. */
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
