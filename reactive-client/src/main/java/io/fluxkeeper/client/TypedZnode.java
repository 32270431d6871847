package io.fluxkeeper.client;

import io.fluxkeeper.client.support.Conflicts;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.client.support.PlainValues;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.client.support.UnknownFields;
import io.fluxkeeper.client.support.ValueFormat;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodeNames;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads, writes and follows a znode, or its children, as values of one type. Text and bytes are stored as they are, and other values
 * with the client's {@link Codec}. Data that does not match the type is reported as an {@link IllegalArgumentException} that names the
 * znode. Immutable.
 *
 * <pre>{@code
 * TypedZnode<Limits> limits = client.at("/config/limits").as(Limits.class);
 * limits.values().map(stored -> stored.orElse(Limits.DEFAULT)).subscribe(server::apply);
 * limits.put(new Limits(100, 10)).subscribe();
 * }</pre>
 */
public final class TypedZnode<T> {
    private static final Logger LOG = LoggerFactory.getLogger(TypedZnode.class);

    private final FluxkeeperClient client;
    private final ZnodeHandle znode;
    private final ValueFormat<T> format;
    private final Consumer<IllegalArgumentException> onInvalid;

    TypedZnode(FluxkeeperClient client, ZnodeHandle znode, Type type) {
        this(client, znode, new PlainValues<>(new TypedCodec<>(client.codec(), type)));
    }

    TypedZnode(FluxkeeperClient client, ZnodeHandle znode, ValueFormat<T> format) {
        this(
                client,
                znode,
                format,
                invalid -> LOG.warn("{}; keeping its last valid value, if any", invalid.getMessage()));
    }

    private TypedZnode(
            FluxkeeperClient client,
            ZnodeHandle znode,
            ValueFormat<T> format,
            Consumer<IllegalArgumentException> onInvalid) {
        this.client = client;
        this.znode = znode;
        this.format = format;
        this.onInvalid = onInvalid;
    }

    /**
     * Returns a handle of the same type for the named child.
     *
     * @throws IllegalArgumentException unless the name is one valid segment; {@link ZnodeNames#encode} makes one of any key
     */
    public TypedZnode<T> child(String name) {
        return new TypedZnode<>(client, znode.child(name), format, onInvalid);
    }

    /** Returns a handle whose streams report invalid data to the callback, which must not block. The default logs a warning. */
    public TypedZnode<T> whenInvalid(Consumer<IllegalArgumentException> callback) {
        return new TypedZnode<>(client, znode, format, callback);
    }

    /** Reads the value; empty if the znode does not exist. */
    public Mono<T> get() {
        return znode.get().map(stored -> format.read(znode.path(), stored.data()));
    }

    /** Replaces the value, or creates the znode and its parents. */
    public Mono<Stat> put(T value) {
        return Mono.fromSupplier(() -> write(value))
                .onErrorMap(IllegalArgumentException.class, ErrorResponses::badArguments)
                .flatMap(znode::put);
    }

    /**
     * Changes the value atomically and emits the result. The function is called again after a concurrent change, so no update is lost.
     * Stored JSON fields that {@code T} does not declare are preserved. Fails with {@link NoNodeException} if the znode does not exist.
     * After an {@link OutcomeUnknownException}, the update may have been applied.
     */
    public Mono<T> update(UnaryOperator<T> change) {
        return client.raw()
                .get(znode.path().value())
                .flatMap(stored -> {
                    T changed = change.apply(format.read(znode.path(), stored.data()));
                    byte[] data = UnknownFields.preserve(
                            stored.data(), write(changed), old -> format.reencode(znode.path(), old));
                    return znode.set(data, stored.stat().version()).thenReturn(changed);
                })
                .retryWhen(Conflicts.retry(BadVersionException.class::isInstance));
    }

    /**
     * Like {@link #update(UnaryOperator)}, but creates a missing znode and its parents.
     *
     * @param initial the function's input if the znode does not exist
     */
    public Mono<T> update(T initial, UnaryOperator<T> change) {
        return update(change)
                .onErrorResume(NoNodeException.class, missing -> create(change.apply(initial)))
                .retryWhen(Conflicts.retry(NodeExistsException.class::isInstance));
    }

    private Mono<T> create(T value) {
        return client.raw()
                .create(CreateSpec.of(znode.path().value()).data(write(value)).withParents())
                .thenReturn(value);
    }

    /**
     * Streams the current value, and then every different one in order. An empty {@code Optional} means that the znode does not exist.
     * A slow subscriber misses nothing, unless it falls behind the service's change log, or requests nothing for the peer's
     * {@code subscriberStallTime}. It then continues with the current state.
     *
     * <p>The stream fails if the data is invalid at the start, or if the client may not read the znode. Later invalid data is
     * {@linkplain #whenInvalid reported} and skipped.
     */
    public Flux<Optional<T>> values() {
        return streams().values();
    }

    /**
     * Streams the values of all children by name, in sorted and unmodifiable maps: the current one, and then a new one after each
     * change. The map is empty if the znode does not exist. It never shows part of a transaction, and a slow subscriber gets the latest.
     *
     * <p>A child with invalid data is {@linkplain #whenInvalid reported}, and keeps its last valid value or is left out. A child that
     * the client may not read is left out, and the stream fails if that applies to the znode itself. Maps of 100 or more children are
     * emitted on a worker thread.
     */
    public Flux<Map<String, T>> childValues() {
        return streams().childValues();
    }

    private ValueStreams<T> streams() {
        return new ValueStreams<>(client, znode.path(), format::read, onInvalid);
    }

    private byte[] write(@Nullable T value) {
        if (value == null) {
            throw new IllegalArgumentException("the value of " + znode + " must not be null; delete the znode instead");
        }
        return format.write(value);
    }

    @Override
    public String toString() {
        return znode.toString();
    }
}
