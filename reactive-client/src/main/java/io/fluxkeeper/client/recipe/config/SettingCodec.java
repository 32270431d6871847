package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.support.ObservedData;
import io.fluxkeeper.client.support.PlainValues;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.client.support.ValueFormat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts between znode data and objects of one type. */
record SettingCodec<T>(ZnodePath path, TypedCodec<T> codec) implements ValueFormat<T> {

    /** Text too is stored in the codec's form, unlike in a {@code TypedZnode}. */
    @Override
    public byte[] write(T value) {
        return codec.write(value);
    }

    @Override
    public byte[] reencode(ZnodePath znode, byte[] data) {
        return codec.rewrite(new PlainValues<>(codec).read(data));
    }

    /** @throws InvalidSettingException if the data does not match the type */
    @Override
    public T read(ZnodePath znode, byte @Nullable [] data) {
        return checked(() -> new PlainValues<>(codec).read(data));
    }

    /**
     * Reads a subtree as an object whose fields are the child znodes.
     *
     * @throws InvalidSettingException if the subtree does not match the type
     */
    T readTree(SortedMap<ZnodePath, byte[]> znodes) {
        znodes.forEach(this::requireIntact);
        return checked(() -> codec.read(SubtreeJson.of(path, znodes, codec.type())));
    }

    /** Reads the data of the znode itself from an observed copy. */
    @SuppressWarnings("ReferenceEquality")
    T readObserved(SortedMap<ZnodePath, byte[]> znodes) {
        znodes.forEach(this::requireIntact);
        byte[] data = znodes.get(path);
        return read(path, data == ObservedData.NO_DATA ? null : data);
    }

    @SuppressWarnings("ReferenceEquality")
    private void requireIntact(ZnodePath znode, byte[] data) {
        if (data == ObservedData.DAMAGED) {
            throw new InvalidSettingException(path.value(), "has damaged data at " + znode, null);
        }
        if (data == ObservedData.HIDDEN) {
            throw new InvalidSettingException(
                    path.value(), "is incomplete, because the ACL of " + znode + " does not grant READ", null);
        }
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
