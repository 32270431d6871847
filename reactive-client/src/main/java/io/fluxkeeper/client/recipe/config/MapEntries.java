package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads the states of a subtree for one subscriber. The entries of a map do not depend on each other, so an invalid one keeps its
 * last valid data or is left out, while the others change.
 */
final class MapEntries<T> {
    private final SettingCodec<T> codec;
    private final Consumer<InvalidSettingException> onInvalid;
    private SortedMap<ZnodePath, byte[]> lastValid = Collections.emptySortedMap();
    private boolean complete = true;

    MapEntries(SettingCodec<T> codec, Consumer<InvalidSettingException> onInvalid) {
        this.codec = codec;
        this.onInvalid = onInvalid;
    }

    /** @throws InvalidSettingException if the subtree is invalid for another reason than its maps' entries */
    T read(SortedMap<ZnodePath, byte[]> znodes) {
        try {
            complete = true;
            return accept(znodes);
        } catch (InvalidSettingException invalid) {
            complete = false;
            return accept(withValidEntries(znodes));
        }
    }

    /** Whether the last value had the current data of all entries. */
    boolean isComplete() {
        return complete;
    }

    private T accept(SortedMap<ZnodePath, byte[]> znodes) {
        T value = codec.readTree(znodes);
        lastValid = znodes;
        return value;
    }

    private SortedMap<ZnodePath, byte[]> withValidEntries(SortedMap<ZnodePath, byte[]> znodes) {
        NavigableMap<ZnodePath, byte[]> valid = new TreeMap<>(znodes);
        SubtreeJson.forEachMapEntry(codec.path(), znodes, codec.codec().type(), (entry, type) -> {
            SortedMap<ZnodePath, byte[]> own = subtree(valid, entry);
            ZnodePath map = Objects.requireNonNull(entry.parent());
            try {
                new SettingCodec<>(map, new TypedCodec<>(codec.codec().codec(), type)).readTree(own);
            } catch (InvalidSettingException invalid) {
                onInvalid.accept(new InvalidSettingException(
                        codec.path().value(), "has the invalid entry " + entry + ": " + invalid.getMessage(), invalid));
                own.keySet().forEach(valid::remove);
                valid.putAll(subtree(lastValid, entry));
                // A map's own data would count once it has no entry.
                valid.put(map, new byte[0]);
            }
        });
        return valid;
    }

    private static SortedMap<ZnodePath, byte[]> subtree(SortedMap<ZnodePath, byte[]> znodes, ZnodePath top) {
        NavigableMap<ZnodePath, byte[]> below = new TreeMap<>();
        znodes.tailMap(top).entrySet().stream()
                .takeWhile(znode -> top.contains(znode.getKey()))
                .forEach(znode -> below.put(znode.getKey(), znode.getValue()));
        return below;
    }
}
