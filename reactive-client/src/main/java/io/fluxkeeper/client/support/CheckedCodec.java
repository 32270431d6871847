package io.fluxkeeper.client.support;

import io.fluxkeeper.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** A JSON codec that refuses a value unless it can read it back equal. */
public interface CheckedCodec extends Codec {
    /** Converts a value without the check. */
    byte[] serialize(Object value, Type type) throws IOException;

    /** Whether every value of this type is known to come back equal, so that the check can be skipped. */
    default boolean isExactFor(Type type) {
        return false;
    }

    /** Returns the class from which this codec takes further annotations for a type, or null. */
    default @Nullable Class<?> mixInFor(Class<?> type) {
        return null;
    }

    /** A value's own class may stand for a type that the caller does not know. */
    @Override
    default byte[] encode(Object value, Type type) throws IOException {
        return type.equals(value.getClass())
                ? new RoundTrip(this).untyped(value)
                : new RoundTrip(this).typed(value, type);
    }
}
