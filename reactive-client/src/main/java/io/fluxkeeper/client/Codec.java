package io.fluxkeeper.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.support.JsonCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * Converts objects to and from znode data. An implementation must be thread-safe and must not block. It never sees a
 * null value: the four bytes {@code null} are reserved for that.
 */
public interface Codec {
    /** @param type the declared type if it is known, otherwise the value's class */
    byte[] encode(Object value, Type type) throws IOException;

    /** Returns an instance of the type. Any exception marks the data as invalid. */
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
                // Polymorphic elements get their type ids only from the container's declared type.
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
