package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.support.PlainValues;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts between znode data and objects of one type. */
record SettingCodec<T>(ZnodePath path, TypedCodec<T> codec) {

    byte[] write(T value) {
        if (value == null) {
            throw new IllegalArgumentException("the value of the setting " + path + " must not be null");
        }
        return codec.write(value); // also for text, because settings of older releases read only the codec's form
    }

    /** Encodes the changed value, preserving any stored JSON fields that {@code T} does not declare. */
    byte[] rewrite(byte @Nullable [] stored, T changed) {
        byte[] plain = write(changed);
        byte[] before = write(read(stored));
        for (boolean dropsAliases : List.of(false, true)) {
            byte[] merged = stored == null ? null : new UnknownFields(dropsAliases).merge(stored, before, plain);
            if (merged != null && decodeToSameValue(merged, plain)) {
                return merged;
            }
        }
        return plain;
    }

    /**
     * Whether the JSON with preserved unknown fields ({@code merged}) decodes to the same value as the JSON without
     * them ({@code plain}). The values can differ if a preserved field is an alias of a declared field, because the
     * alias would override the update.
     */
    private boolean decodeToSameValue(byte[] merged, byte[] plain) {
        try {
            return Arrays.equals(write(read(merged)), write(read(plain)));
        } catch (InvalidSettingException conflicting) {
            return false;
        }
    }

    /** @throws InvalidSettingException if the data does not match the type */
    T read(byte @Nullable [] data) {
        return checked(() -> new PlainValues<>(codec).read(data));
    }

    /**
     * Reads a subtree as an object whose fields are the child znodes.
     *
     * @throws InvalidSettingException if the subtree does not match the type
     */
    T readTree(SortedMap<ZnodePath, byte[]> znodes) {
        return checked(() -> codec.read(SubtreeJson.of(path, znodes, codec.type())));
    }

    private T checked(Supplier<@Nullable T> reading) {
        T value;
        try {
            value = reading.get();
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(path.value(), String.valueOf(invalid.getMessage()), invalid);
        }
        if (value == null) {
            throw new InvalidSettingException(path.value(), "is null", null);
        }
        return value;
    }
}
