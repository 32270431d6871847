package io.fluxkeeper.client.recipe.config;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.recipe.support.Chance;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * A value that all programs share, as an object: a znode with JSON in it. Immutable.
 *
 * <pre>{@code
 * Setting<Limits> limits = Setting.of("/config/limits", Limits.class);
 * limits.values(client).subscribe(server::apply);
 * limits.update(client, Limits.DEFAULT, now -> now.withRequests(100)).subscribe();
 * }</pre>
 */
public final class Setting<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Setting.class);
    private static final Duration RETRY_MIN = Duration.ofMillis(5);
    private static final Duration RETRY_MAX = Duration.ofMillis(500);

    private final Document<T> document;
    private final Consumer<InvalidSettingException> onInvalid;

    private Setting(Document<T> document, Consumer<InvalidSettingException> onInvalid) {
        this.document = document;
        this.onInvalid = onInvalid;
    }

    /** @throws IllegalArgumentException that says what is wrong with the path */
    public static <T> Setting<T> of(String path, Class<T> type) {
        return new Setting<>(Document.of(path, type), Setting::log);
    }

    /** As {@link #of(String, Class)}, for types such as {@code List<String>}. */
    public static <T> Setting<T> of(String path, TypeReference<T> type) {
        return new Setting<>(Document.of(path, type.getType()), Setting::log);
    }

    private static void log(InvalidSettingException invalid) {
        LOG.warn("{}; the last good value stays", invalid.getMessage());
    }

    /** Who is told when {@link #values} or {@link #treeValues} come upon something that is not of the type; the log by default. */
    public Setting<T> whenInvalid(Consumer<InvalidSettingException> told) {
        return new Setting<>(document, told);
    }

    /**
     * The value and each later one. What is not of the type is left out, so the last good value stays; so does it when the znode is
     * deleted. A slow subscriber gets the latest. An equal value comes again only after something that was not of the type: what
     * {@link #whenInvalid} was told is over then.
     */
    public Flux<T> values(FluxkeeperClient client) {
        return values(client, ObserveSpec.znode(document.path().value()), false);
    }

    /**
     * The same of a subtree: an object whose fields are the znodes below the path. A znode with children is an object itself; one
     * without has its data for a value, as JSON if it is that, else as text. Changes of one transaction come together.
     */
    public Flux<T> treeValues(FluxkeeperClient client) {
        return values(client, ObserveSpec.subtree(document.path().value()), true);
    }

    private Flux<T> values(FluxkeeperClient client, ObserveSpec spec, boolean tree) {
        return Flux.defer(() -> {
            Stored stored = new Stored();
            AtomicReference<@Nullable T> last = new AtomicReference<>();
            return Outlasting.observe(client, spec.includingData())
                    .filter(stored::take)
                    .onBackpressureLatest()
                    .mapNotNull(event -> readNews(stored.znodes(), tree, last));
        });
    }

    /** Null when there is nothing to tell. @param last null also after something invalid */
    private @Nullable T readNews(SortedMap<ZnodePath, byte[]> znodes, boolean tree, AtomicReference<@Nullable T> last) {
        if (znodes.isEmpty()) {
            return null;
        }
        try {
            T value = tree ? document.readTree(znodes) : document.read(znodes.get(document.path()));
            return value.equals(last.getAndSet(value)) ? null : value;
        } catch (InvalidSettingException invalid) {
            last.set(null);
            onInvalid.accept(invalid);
            return null;
        }
    }

    /**
     * The value for code that does not wait for it: the latest that is known, as {@link #values} emits it. Use one for the whole
     * program, with a {@linkplain io.fluxkeeper.client.FluxkeeperClientBuilder#lasting lasting} client.
     *
     * @param initial what it is until the first value has come
     */
    public LiveValue<T> live(FluxkeeperClient client, T initial) {
        return new LiveValue<>(initial, values(client));
    }

    /** The value now; empty when there is none, and an {@link InvalidSettingException} when it is not of the type. */
    public Mono<T> get(FluxkeeperClient client) {
        return client.get(document.path().value())
                .map(read -> document.read(read.data()))
                .onErrorComplete(NoNodeException.class);
    }

    /** Replaces the value, whatever it is; creates what is missing of the path. */
    public Mono<Void> set(FluxkeeperClient client, T value) {
        return Mono.defer(() -> {
                    byte[] data = document.write(value);
                    return client.set(document.path().value(), data)
                            .then()
                            .onErrorResume(NoNodeException.class, missing -> create(client, data));
                })
                .retryWhen(whileOthersAreFaster());
    }

    /**
     * Changes the value to what the function makes of it, and emits that. Nobody's change is lost: the function is called again when
     * somebody else was faster. With an {@link io.fluxkeeper.client.OutcomeUnknownException} the change may have been made.
     *
     * @param initial what the function is given when there is no value yet
     */
    public Mono<T> update(FluxkeeperClient client, T initial, UnaryOperator<T> change) {
        String path = document.path().value();
        return Mono.defer(() -> client.get(path)
                        .flatMap(read -> {
                            T changed = change.apply(document.read(read.data()));
                            return client.set(
                                            path,
                                            document.write(changed),
                                            read.stat().version())
                                    .thenReturn(changed);
                        })
                        .onErrorResume(NoNodeException.class, missing -> {
                            T changed = change.apply(initial);
                            return create(client, document.write(changed)).thenReturn(changed);
                        }))
                .retryWhen(whileOthersAreFaster());
    }

    private Mono<Void> create(FluxkeeperClient client, byte[] data) {
        ZnodePath parent = document.path().parent();
        Mono<?> above = parent == null ? Mono.empty() : Directories.ensure(client, parent);
        return above.then(client.create(document.path().value(), data)).then();
    }

    /** Some client always succeeds, so this ends; how soon is up to chance. */
    private static Retry whileOthersAreFaster() {
        return Chance.backoff(Long.MAX_VALUE, RETRY_MIN)
                .maxBackoff(RETRY_MAX)
                .filter(failure -> failure instanceof BadVersionException
                        || failure instanceof NodeExistsException
                        || failure instanceof NoNodeException);
    }
}
