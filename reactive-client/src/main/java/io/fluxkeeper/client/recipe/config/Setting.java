package io.fluxkeeper.client.recipe.config;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.TypedZnode;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.CopyState;
import io.fluxkeeper.client.support.ObservedData;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.client.support.ValueComparison;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A shared, typed configuration value, stored in a znode with the client's codec. Immutable.
 *
 * <pre>{@code
 * Setting<Limits> limits = Setting.of("/config/limits", Limits.class);
 * limits.values(client).subscribe(server::apply);
 * limits.update(client, Limits.DEFAULT, now -> now.withRequests(100)).subscribe();
 * }</pre>
 */
public final class Setting<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Setting.class);

    private final ZnodePath path;
    private final Type type;
    private final Consumer<InvalidSettingException> onInvalid;

    private Setting(ZnodePath path, Type type, Consumer<InvalidSettingException> onInvalid) {
        this.path = path;
        this.type = type;
        this.onInvalid = onInvalid;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static <T> Setting<T> of(String path, Class<T> type) {
        return new Setting<>(ZnodePath.of(path), type, Setting::log);
    }

    /** As {@link #of(String, Class)}, for types such as {@code List<String>}. */
    public static <T> Setting<T> of(String path, TypeReference<T> type) {
        return new Setting<>(ZnodePath.of(path), type.getType(), Setting::log);
    }

    private static void log(InvalidSettingException invalid) {
        LOG.warn("{}; keeping the last valid value", invalid.getMessage());
    }

    /**
     * Sets the callback for invalid data found by {@link #values} or {@link #treeValues}. The default logs a warning.
     */
    public Setting<T> whenInvalid(Consumer<InvalidSettingException> callback) {
        return new Setting<>(path, type, callback);
    }

    /**
     * Streams the current value and every later one. Invalid data and deletions are skipped, so the last valid value
     * stays in effect. A slow subscriber gets the latest value. A value equal to the previous one is normally skipped.
     * After invalid data, however, the next valid value is always emitted, so the subscriber learns that the problem
     * reported to {@link #whenInvalid} is resolved.
     */
    public Flux<T> values(FluxkeeperClient client) {
        return updates(client, false).mapNotNull(update -> update.orElse(null));
    }

    /**
     * Like {@link #values}, but maps a subtree to an object whose fields are the child znodes. A znode with children
     * becomes a nested object. A leaf's data is treated as text if it is not valid JSON or its field is a
     * {@code String}, and as JSON otherwise. The changes of one transaction are emitted together. The codec must read
     * JSON. A subtree of more than 100 znodes is decoded and emitted on a worker thread, and the transactions that
     * arrive meanwhile are emitted together. An invalid entry of a map is reported, and keeps its last valid value or is left
     * out, while the other entries change.
     */
    public Flux<T> treeValues(FluxkeeperClient client) {
        return updates(client, true).mapNotNull(update -> update.orElse(null));
    }

    private SettingCodec<T> codec(FluxkeeperClient client) {
        return new SettingCodec<>(path, new TypedCodec<>(client.codec(), type));
    }

    /**
     * Emits after the initial read and after each transaction that writes to the setting's znodes. Each item holds the
     * decoded value. The item is empty if the data is missing, is invalid, or decodes to the same value as before.
     */
    private Flux<Optional<T>> updates(FluxkeeperClient client, boolean tree) {
        ObserveSpec spec = tree ? ObserveSpec.subtree(path.value()) : ObserveSpec.znode(path.value());
        return Flux.defer(() -> {
            SettingCodec<T> codec = codec(client);
            AtomicReference<@Nullable T> last = new AtomicReference<>();
            HiddenChildren hidden = new HiddenChildren(client, path, type);
            MapEntries<T> entries = new MapEntries<>(codec, onInvalid);
            Flux<TreeEvent> events = RetryPolicy.observe(client, spec.includingData());
            return (tree
                            ? ObservedData.latest(events.doOnNext(hidden::onEvent), hidden::mark)
                            : ObservedData.latest(events))
                    .map(znodes -> {
                        if (!entries.isComplete()) {
                            last.set(null);
                        }
                        return znodes.isEmpty()
                                ? Optional.empty()
                                : readIfChanged(() -> tree ? entries.read(znodes) : codec.readObserved(znodes), last);
                    });
        });
    }

    /** @param last the last value emitted; this method resets it to null if the stored data is invalid */
    private Optional<T> readIfChanged(Supplier<T> reading, AtomicReference<@Nullable T> last) {
        try {
            T value = reading.get();
            return ValueComparison.isUnchanged(value, last.getAndSet(value)) ? Optional.empty() : Optional.of(value);
        } catch (InvalidSettingException invalid) {
            last.set(null);
            onInvalid.accept(invalid);
            return Optional.empty();
        }
    }

    /**
     * Returns a holder of the latest value emitted by {@link #values}, for synchronous code. Share one instance across
     * the program.
     *
     * @param initial the value to use until a valid one has been read
     */
    public LiveValue<T> live(FluxkeeperClient client, T initial) {
        CopyState state = new CopyState("the setting " + path, ClientInternals.access(client));
        return new LiveValue<>(initial, state, updates(client, false));
    }

    /**
     * Reads the current value; empty if there is none. Fails with {@link InvalidSettingException} if the data does not
     * match the type.
     */
    public Mono<T> get(FluxkeeperClient client) {
        return znode(client).get();
    }

    /** Replaces the value unconditionally, creating the znode and its parents if needed. */
    public Mono<Void> set(FluxkeeperClient client, T value) {
        return znode(client).put(value).then();
    }

    /**
     * Updates the value atomically and emits the result. The function is called again after a concurrent change, so no
     * update is lost. After an {@link io.fluxkeeper.client.OutcomeUnknownException}, the update may have been applied.
     * Stored JSON fields that {@code T} does not declare are preserved.
     *
     * @param initial the function's input if there is no value yet
     */
    public Mono<T> update(FluxkeeperClient client, T initial, UnaryOperator<T> change) {
        return znode(client).update(initial, change);
    }

    private TypedZnode<T> znode(FluxkeeperClient client) {
        return ClientInternals.typed(ClientInternals.forRecipe(client, path), path, codec(client));
    }
}
