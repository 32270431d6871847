package io.fluxkeeper.client;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.support.Jackson2Codec;
import io.fluxkeeper.client.support.JsonCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * Converts objects to and from znode data. An implementation must be thread-safe and must not block. It need not handle
 * null values, which the client itself stores as the text {@code null}.
 */
public interface Codec {
    /**
     * Converts a value to znode data.
     *
     * @param type the declared type if it is known, otherwise the value's class
     */
    byte[] encode(Object value, Type type) throws IOException;

    /** Converts znode data to an instance of the type. If this method throws, the data is treated as invalid. */
    @Nullable Object decode(byte[] data, Type type) throws IOException;

    /**
     * The default codec: JSON with the Jackson modules on the class path. It ignores unknown fields, and refuses to write a value that
     * it would not read back equal.
     */
    static Codec json() {
        return JsonCodec.INSTANCE;
    }

    /** Returns a codec that uses the application's Jackson 2 mapper, and refuses values as {@link #json} does. */
    static Codec jackson(ObjectMapper mapper) {
        return new Jackson2Codec(mapper);
    }
}
