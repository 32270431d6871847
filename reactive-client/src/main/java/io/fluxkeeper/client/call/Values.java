package io.fluxkeeper.client.call;

import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.support.PlainValues;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts between znode data and bytes, text or typed values. */
public final class Values {
    private Values() {}

    /** Returns null for a znode whose data is null. */
    public static byte @Nullable [] encode(Codec codec, Object value) {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        if (value instanceof CharSequence text) {
            return utf8(text.toString());
        }
        if (value instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return bytes;
        }
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            return encode(codec, optional.get());
        }
        if (value instanceof WithData result && hasData(result)) {
            return result.data();
        }
        NonValues.reject(value);
        return new TypedCodec<>(codec, value.getClass()).writeUntyped(value);
    }

    /** UTF-8 has no form for half of a surrogate pair, and Java writes a question mark instead. */
    private static byte[] utf8(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (text.codePointAt(i) <= Character.MAX_VALUE) {
                    throw new IllegalArgumentException(
                            "the text has half of a surrogate pair at index " + i
                                    + ", which UTF-8 cannot store. Cut text between code points, or write it with as(String.class)");
                }
                i++;
            }
        }
        return ZnodeData.text(text);
    }

    /** In events, listings and caches, null can also mean that the data was not requested. */
    private static boolean hasData(WithData result) {
        return result instanceof Znode
                || result instanceof ServerReply.Data
                || result.data() != null && NonValues.isApiType(result.getClass());
    }

    @SuppressWarnings("unchecked") // each cast follows a check of the type
    public static <T> T decode(TypedCodec<T> codec, WithData source) {
        if (codec.type().equals(String.class)) {
            return (T) source.text();
        }
        T value;
        try {
            value = codec.type().equals(byte[].class)
                    ? (T) source.data()
                    : new PlainValues<>(codec).read(source.data());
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
