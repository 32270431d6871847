package io.fluxkeeper.client;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.call.Values;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeNames;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads and writes the znode at one path, with the guarantees of {@link FluxkeeperClient}. Every write takes bytes,
 * text or an object for the client's {@link Codec}. Immutable.
 *
 * <pre>{@code
 * ZnodeHandle limits = client.at("/config/limits");
 * limits.put(new Limits(100, 10)).then(limits.value(Limits.class))
 * }</pre>
 */
public final class ZnodeHandle {

    private static final int REVISIONS_DEFAULT = 100;

    private final FluxkeeperClient client;
    private final ZnodePath path;
    private final Freshness freshness;

    ZnodeHandle(FluxkeeperClient client, ZnodePath path, Freshness freshness) {
        this.client = client;
        this.path = path;
        this.freshness = freshness;
    }

    public ZnodePath path() {
        return path;
    }

    /**
     * Returns a handle for the named child.
     *
     * @throws IllegalArgumentException unless the name is one valid segment; {@link ZnodeNames#encode} makes one of any key
     */
    public ZnodeHandle child(String name) {
        return new ZnodeHandle(client, path.child(name), freshness);
    }

    /** Returns a handle that reads, writes and follows this znode or its children as values of the type. */
    public <T> TypedZnode<T> as(Class<T> type) {
        return new TypedZnode<>(client, this, type);
    }

    /** Like {@link #as(Class)}, for types such as {@code List<String>}. */
    public <T> TypedZnode<T> as(TypeReference<T> type) {
        return new TypedZnode<>(client, this, type.getType());
    }

    /** Returns a handle whose reads are at least this fresh. */
    public ZnodeHandle freshness(Freshness wanted) {
        return new ZnodeHandle(client, path, wanted);
    }

    /** Reads the stat; empty if the znode does not exist. */
    public Mono<Stat> stat() {
        return client.raw().existence(path.value(), freshness).mapNotNull(ServerReply.Existence::stat);
    }

    public Mono<Boolean> exists() {
        return stat().hasElement();
    }

    /**
     * Gives this handle's freshness to a read that has no freshness parameter. If the peer may have to catch up, the stat
     * is read first. The read is then at least as fresh, because a client's reads are monotonic.
     */
    private <T> Mono<T> withFreshness(Function<FluxkeeperClient, Mono<T>> read) {
        return freshness instanceof Freshness.Local || freshness instanceof Freshness.AllowStale
                ? ClientInternals.orStale(client, freshness, read)
                : stat().then(read.apply(client));
    }

    /** Reads the znode; empty if it does not exist. */
    public Mono<Znode> get() {
        return client.raw()
                .get(path.value(), freshness)
                .map(read -> new Znode(path, read.stat(), read.data()))
                .onErrorComplete(NoNodeException.class);
    }

    /**
     * Reads the value that the znode had at the given zxid; empty if the znode had been deleted by then. Fails with
     * {@link BadRequestException} if the zxid is in the future, or if the {@link #history()} has no revision at or
     * before it.
     */
    public Mono<Znode> getAt(Zxid zxid) {
        return client.raw()
                .getAt(path.value(), zxid)
                .map(read -> new Znode(path, read.stat(), read.data()))
                .onErrorComplete(NoNodeException.class);
    }

    /**
     * Lists the znode's newest 100 revisions, even if it has been deleted.
     */
    public Mono<ZnodeHistory> history() {
        return history(null, REVISIONS_DEFAULT);
    }

    /**
     * Like {@link #history()}, from a given zxid backwards.
     *
     * @param at the newest transaction to include, such as {@link ZnodeHistory#next}; null for now
     * @param limit the maximum number of revisions, 1 to 1,000
     */
    public Mono<ZnodeHistory> history(@Nullable Zxid at, int limit) {
        return client.raw().history(path, at, limit, freshness);
    }

    /** Reads the data as UTF-8; empty if the znode does not exist. */
    public Mono<String> text() {
        return get().map(Znode::text);
    }

    /**
     * Reads the data with the client's codec; empty if the znode does not exist. Fails with
     * {@link IllegalArgumentException} if the data does not match the type.
     */
    public <T> Mono<T> value(Class<T> type) {
        return decoded(znode -> client.decode(znode, type));
    }

    /** Like {@link #value(Class)}, for types such as {@code List<String>}. */
    public <T> Mono<T> value(TypeReference<T> type) {
        return decoded(znode -> client.decode(znode, type));
    }

    /**
     * Streams large data in chunks of at most {@code bytesMax} bytes. Fails with {@link NoNodeException} if the znode
     * does not exist, and with {@link ValueChangedException} if the data is replaced meanwhile.
     */
    public Flux<byte[]> getInParts(int bytesMax) {
        return client.raw().getInParts(path.value(), bytesMax, freshness).mapNotNull(ServerReply.Data::data);
    }

    private <T> Mono<T> decoded(Function<Znode, T> decoder) {
        return get().map(decoder)
                .onErrorMap(
                        IllegalArgumentException.class,
                        invalid -> new IllegalArgumentException(path + ": " + invalid.getMessage(), invalid));
    }

    /** Streams the sorted names of any number of children, page by page; empty if the znode does not exist. */
    public Flux<String> childNames() {
        return childNames(spec -> spec);
    }

    /** Like {@link #childNames()}, with options such as {@link ChildrenSpec#asOfOneMoment}. */
    public Flux<String> childNames(UnaryOperator<ChildrenSpec> options) {
        return client.raw()
                .childNames(options.apply(ChildrenSpec.of(path.value()).as(freshness)))
                .onErrorComplete(NoNodeException.class);
    }

    /**
     * Reads all children at one point in time, sorted by name; empty if the znode does not exist. Holds them all in
     * memory. Like {@link #get}, it fails if this znode is unreadable or a value is damaged on all peers. Unreadable
     * children are left out.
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
        return withFreshness(either -> Mono.using(
                                () -> either.cache(spec.includingData().untilExact()),
                                ZnodeCache::ready,
                                ZnodeCache::close)
                        // A stream shows an unreadable znode as missing, so only a read can tell the two apart.
                        .delayUntil(
                                cache -> cache.znodes().isEmpty() ? either.raw().exists(path.value()) : Mono.empty()))
                .flatMapIterable(cache -> cache.znodes().values())
                .map(ZnodeHandle::withData);
    }

    /** A stream omits a lost value. Passing that on as null would let a copy or an update store it. */
    private static Znode withData(ZnodeCache.Cached cached) {
        if (cached.data() == null && cached.stat().dataLength() > 0) {
            throw new RefusedException(ServerReply.Refused.at(
                    cached.stat().mzxid(),
                    ErrorCode.SYSTEM_ERROR,
                    cached.path().value(),
                    "the data of " + cached.path() + " is damaged, and no reachable peer has a copy"));
        }
        return new Znode(cached.path(), cached.stat(), cached.data());
    }

    /**
     * Creates a persistent znode. Fails with {@link NodeExistsException} if it already exists, or with
     * {@link NoNodeException} if the parent is missing.
     */
    public Mono<Znode> create(byte @Nullable [] data) {
        return create(data, CreateMode.PERSISTENT);
    }

    /** Like {@link #create(byte[])}. In a sequential mode, the resulting path includes the sequence number. */
    public Mono<Znode> create(byte @Nullable [] data, CreateMode mode) {
        return client.raw()
                .create(path.value(), data, mode)
                .map(created -> new Znode(created.path(), created.stat(), data));
    }

    /**
     * Like {@link #create(byte[])}, with text or a typed value. Given a {@link CreateMode}, creates a znode of that mode
     * without data.
     */
    public Mono<Znode> create(Object value) {
        // An overload for the mode would make create(null) ambiguous.
        return value instanceof CreateMode mode ? create(null, mode) : create(value, CreateMode.PERSISTENT);
    }

    /** Like {@link #create(byte[], CreateMode)}, with text or a typed value. */
    public Mono<Znode> create(Object value, CreateMode mode) {
        return encoded(value).flatMap(spec -> create(spec.data(), mode));
    }

    /**
     * Creates the znode with options: {@code create("up", spec -> spec.withParents().timeToLive(ttl))}. If
     * {@link CreateSpec#orGet} finds an existing znode, the result is that of {@link #get}.
     */
    public Mono<Znode> create(Object value, UnaryOperator<CreateSpec> options) {
        return encoded(value)
                .map(options)
                .flatMap(spec -> client.raw()
                        .create(spec)
                        .flatMap(created -> created.stat().czxid().equals(created.zxid())
                                ? Mono.just(new Znode(created.path(), created.stat(), spec.data()))
                                : get()));
    }

    private Mono<CreateSpec> encoded(Object value) {
        return Mono.fromSupplier(() -> CreateSpec.of(path.value()).data(Values.encode(client.codec(), value)))
                .onErrorMap(IllegalArgumentException.class, ErrorResponses::badArguments);
    }

    /** Replaces the data. Fails with {@link NoNodeException} if the znode does not exist. */
    public Mono<Stat> set(byte @Nullable [] data) {
        return set(data, Operation.ANY_VERSION);
    }

    /** Replaces the data if the znode has this version; otherwise fails with {@link BadVersionException}. */
    public Mono<Stat> set(byte @Nullable [] data, int version) {
        return client.raw().set(path.value(), data, version, false).map(ServerReply.DataSet::stat);
    }

    /** Like {@link #set(byte[])}, with text or a typed value. */
    public Mono<Stat> set(Object value) {
        return set(value, Operation.ANY_VERSION);
    }

    /** Like {@link #set(byte[], int)}, with text or a typed value. */
    public Mono<Stat> set(Object value, int version) {
        return encoded(value).flatMap(spec -> set(spec.data(), version));
    }

    /** Like {@link #put(byte[])}, with text or a typed value. */
    public Mono<Stat> put(Object value) {
        return encoded(value).flatMap(spec -> put(spec.data()));
    }

    /**
     * Replaces the data, or creates the znode and its parents if the znode does not exist. The put keeps its place
     * among this client's writes and later reads. It is one transaction. The path must lie outside {@code /zookeeper}, and have at
     * most 2,048 characters.
     */
    public Mono<Stat> put(byte @Nullable [] data) {
        return client.raw().put(path, data);
    }

    /** Deletes the znode and emits whether it existed. Fails with {@link NotEmptyException} if it has children. */
    public Mono<Boolean> delete() {
        return delete(Operation.ANY_VERSION);
    }

    /** Like {@link #delete()}, but fails with {@link BadVersionException} unless the znode has this version. */
    public Mono<Boolean> delete(int version) {
        return client.raw()
                .delete(path.value(), version, false)
                .thenReturn(true)
                .onErrorReturn(NoNodeException.class, false);
    }

    /** Deletes the znode and its descendants, up to 1,000 per transaction, and emits how many were deleted. */
    public Mono<Long> deleteSubtree() {
        return client.raw()
                .deleteSubtree(path.value())
                .onErrorComplete(NoNodeException.class)
                .reduce(0L, (sum, batch) -> sum + batch.deleted());
    }

    /**
     * Moves the znode and its descendants in one transaction, with their ACLs and kinds, and emits how many were moved. The destination must
     * not exist, and its parent must. Fails with {@link RefusedException} if the subtree has ephemeral znodes, or more than 500 znodes or 896 KiB.
     */
    public Mono<Integer> moveTo(String destination) {
        return client.raw().move(path, destination);
    }

    /**
     * Reads the ACL; empty if the znode does not exist. Digests are hidden from clients that may not change the ACL.
     */
    public Mono<ZnodeAcl> acl() {
        return withFreshness(either -> either.raw().acl(path.value()))
                .map(read -> new ZnodeAcl(
                        Objects.requireNonNullElse(read.acl(), List.of(Acl.OPEN)),
                        read.stat().aversion()))
                .onErrorComplete(NoNodeException.class);
    }

    /** Replaces the ACL. Fails with {@link NoNodeException} if the znode does not exist. */
    public Mono<Stat> setAcl(List<Acl> acl) {
        return setAcl(acl, Operation.ANY_VERSION);
    }

    /** Replaces the ACL if it has this {@link ZnodeAcl#version}; otherwise fails with {@link BadVersionException}. */
    public Mono<Stat> setAcl(List<Acl> acl, int version) {
        return client.raw().setAcl(path.value(), acl, version).map(ServerReply.AclSet::stat);
    }

    @Override
    public String toString() {
        return path.value();
    }
}
