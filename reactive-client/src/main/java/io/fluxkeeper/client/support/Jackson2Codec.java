package io.fluxkeeper.client.support;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** A codec that uses the application's Jackson 2 mapper, but keeps the zone and offset of a time. */
public record Jackson2Codec(ObjectMapper mapper) implements CheckedCodec {
    @Override
    public byte[] serialize(Object value, Type type) throws IOException {
        JavaType declared = mapper.constructType(type);
        // Write a collection or map with its declared type, or Jackson omits the type ids of polymorphic elements.
        return (declared.isContainerType() ? mapper.writerFor(declared) : mapper.writer())
                .with(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .without(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                .writeValueAsBytes(value);
    }

    @Override
    public @Nullable Class<?> mixInFor(Class<?> type) {
        return mapper.findMixInClassFor(type);
    }

    @Override
    public @Nullable Object decode(byte[] data, Type type) throws IOException {
        return mapper.readerFor(mapper.constructType(type))
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .without(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .readValue(data);
    }
}
