package io.fluxkeeper.client.support;

import io.fluxkeeper.client.Codec;
import io.fluxkeeper.core.znode.ZnodeData;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A codec bound to one type. Every failure is an {@link IllegalArgumentException}. */
public record TypedCodec<T>(Codec codec, Type type) {
    static final byte[] NULL = ZnodeData.text("null");

    /** Converts a value that will be read as this type. */
    public byte[] write(@Nullable T value) {
        return convert(value, (checked, given) -> new RoundTrip(checked).typed(given, type));
    }

    /** Converts a value whose declared type is unknown, so that this type is only its class. */
    public byte[] writeUntyped(T value) {
        return convert(value, (checked, given) -> checked.encode(given, type));
    }

    /** Converts a value that was read from stored data, which needs no check. */
    public byte[] rewrite(@Nullable T value) {
        return convert(value, (checked, given) -> checked.serialize(given, type));
    }

    private interface Conversion {
        byte[] apply(CheckedCodec codec, Object value) throws IOException;
    }

    private byte[] convert(@Nullable T value, Conversion conversion) {
        if (value == null) {
            return NULL.clone();
        }
        try {
            return codec instanceof CheckedCodec checked ? conversion.apply(checked, value) : codec.encode(value, type);
        } catch (IOException | RuntimeException failure) {
            throw invalid("cannot serialize ", failure);
        }
    }

    @SuppressWarnings("unchecked") // the codec returns an instance of the type
    public @Nullable T read(byte @Nullable [] data) {
        try {
            return Arrays.equals(data, NULL) ? null : (T) codec.decode(data == null ? new byte[0] : data, type);
        } catch (IOException | RuntimeException failure) {
            throw invalid("is not a valid ", failure);
        }
    }

    private IllegalArgumentException invalid(String problem, Exception failure) {
        return codec instanceof JsonCodec && failure instanceof IllegalArgumentException described
                ? described
                : new IllegalArgumentException(problem + type.getTypeName() + ": " + failure.getMessage(), failure);
    }

    /** Returns the codec for lists of this type. */
    public TypedCodec<List<T>> list() {
        return new TypedCodec<>(codec, new GenericType(List.class, List.of(type)));
    }
}
