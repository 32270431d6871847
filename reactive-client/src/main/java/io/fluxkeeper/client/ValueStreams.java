package io.fluxkeeper.client;

import io.fluxkeeper.client.call.ReadableObservation;
import io.fluxkeeper.client.support.ObservedData;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.client.support.ValueComparison;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The streams of a {@link TypedZnode}.
 *
 * @param decoder throws {@link IllegalArgumentException} for invalid data
 */
record ValueStreams<T>(
        FluxkeeperClient client,
        ZnodePath path,
        BiFunction<ZnodePath, byte[], T> decoder,
        Consumer<IllegalArgumentException> onInvalid) {

    Flux<Optional<T>> values() {
        return Flux.defer(() -> {
            ObservedData stored = new ObservedData();
            AtomicBoolean started = new AtomicBoolean();
            return observe(ObserveSpec.znode(path.value()))
                    .filter(stored::apply)
                    .concatMap(event -> valueOf(stored.znodes().get(path), started.getAndSet(true)), 0)
                    .distinctUntilChanged(
                            value -> value,
                            (last, next) -> ValueComparison.isUnchanged(next.orElse(null), last.orElse(null)));
        });
    }

    private Mono<Optional<T>> valueOf(byte @Nullable [] data, boolean started) {
        if (data == null) {
            // An observation reports a znode as deleted when its ACL hides it, so only a read can tell the two apart.
            return client.raw()
                    .exists(path.value())
                    .onErrorComplete(failure -> !Permissions.isDenied(failure))
                    .thenReturn(Optional.empty());
        }
        return Mono.justOrEmpty(started ? decodeOrReport(path, data) : decode(path, data))
                .map(Optional::of);
    }

    Flux<Map<String, T>> childValues() {
        return Flux.defer(() -> ObservedData.latest(
                        observe(ObserveSpec.subtree(path.value()).downTo(1)))
                .mapNotNull(new Children()::after));
    }

    private Flux<TreeEvent> observe(ObserveSpec spec) {
        return ReadableObservation.of(spec.includingData(), client::observe, client.raw()::exists)
                .retryWhen(Retry.indefinitely().filter(SubscriberStalledException.class::isInstance));
    }

    @SuppressWarnings("ReferenceEquality")
    private T decode(ZnodePath znode, byte[] data) {
        if (data == ObservedData.DAMAGED) {
            throw new IllegalArgumentException(znode + ": the data is damaged, and no reachable peer has a copy");
        }
        return decoder.apply(znode, data);
    }

    private @Nullable T decodeOrReport(ZnodePath znode, byte[] data) {
        try {
            return decode(znode, data);
        } catch (IllegalArgumentException invalid) {
            onInvalid.accept(invalid);
            return null;
        }
    }

    /** The children's values for one subscriber. Only the data of changed children is decoded and reported again. */
    private final class Children {
        private Map<ZnodePath, byte[]> decoded = new HashMap<>();
        private @Nullable Map<String, T> last;

        /** Returns null if no value has changed. */
        @SuppressWarnings("ReferenceEquality")
        @Nullable Map<String, T> after(SortedMap<ZnodePath, byte[]> znodes) {
            Map<String, T> before = last == null ? Map.of() : last;
            Map<String, T> values = new LinkedHashMap<>();
            znodes.forEach((znode, data) -> {
                if (!znode.equals(path)) {
                    T changed = data == decoded.get(znode) ? null : decodeOrReport(znode, data);
                    T value = changed == null ? before.get(znode.name()) : changed;
                    if (value != null) {
                        values.put(znode.name(), value);
                    }
                }
            });
            decoded = znodes;
            if (ValueComparison.isUnchanged(values, last)) {
                return null;
            }
            last = Collections.unmodifiableMap(values);
            return last;
        }
    }
}
