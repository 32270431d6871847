package io.fluxkeeper.client;

import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import org.reactivestreams.Publisher;

/** Converts between znode data and bytes, text or typed values. */
final class Values {
    private Values() {}

    static byte[] encode(Codec codec, Object value) {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        if (value instanceof CharSequence text) {
            return ZnodeData.text(text.toString());
        }
        if (value == null || value instanceof Publisher) {
            throw new IllegalArgumentException("a znode's value must be bytes, text or a plain object, not " + value);
        }
        return new TypedCodec<>(codec, value.getClass()).write(value);
    }

    @SuppressWarnings("unchecked") // each cast follows a check of the type
    static <T> T decode(TypedCodec<T> codec, WithData source) {
        if (codec.type().equals(String.class)) {
            return (T) source.text();
        }
        T value;
        try {
            value = codec.type().equals(byte[].class) ? (T) source.data() : codec.read(source.data());
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("the data " + invalid.getMessage(), invalid);
        }
        if (value == null) {
            throw new IllegalArgumentException(
                    "the data is not a valid " + codec.type().getTypeName() + ": it is null");
        }
        return value;
    }
}
