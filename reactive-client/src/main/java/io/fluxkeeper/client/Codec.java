package io.fluxkeeper.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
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

    /** The default codec: JSON with the Jackson modules on the class path. It ignores unknown fields. */
    static Codec json() {
        return JsonCodec.INSTANCE;
    }

    /** Returns a codec that uses the application's Jackson 2 mapper. */
    static Codec jackson(ObjectMapper mapper) {
        return new Codec() {
            @Override
            public byte[] encode(Object value, Type type) throws IOException {
                JavaType declared = mapper.constructType(type);
                // Write a collection or map with its declared type, or Jackson omits the type ids of polymorphic
                // elements.
                return (declared.isContainerType() ? mapper.writerFor(declared) : mapper.writer())
                        .writeValueAsBytes(value);
            }

            @Override
            public @Nullable Object decode(byte[] data, Type type) throws IOException {
                return mapper.readerFor(mapper.constructType(type))
                        .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                        .readValue(data);
            }
        };
    }
}
