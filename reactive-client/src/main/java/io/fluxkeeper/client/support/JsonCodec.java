package io.fluxkeeper.client.support;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.fluxkeeper.core.znode.Json;
import java.lang.reflect.Type;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The default codec, which uses JSON. Its error messages name the type and the field, so callers need not add them. */
public enum JsonCodec implements CheckedCodec {
    INSTANCE;

    private static final Set<Type> EXACT = Set.of(
            String.class,
            byte[].class,
            Boolean.class,
            boolean.class,
            Integer.class,
            int.class,
            Long.class,
            long.class,
            Double.class,
            double.class);

    /** A holder class, because every client refers to this codec, and many never use it. */
    private static final class Mapper {
        static final ObjectMapper INSTANCE = Json.newMapper().enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID);

        static {
            // Other times are written as numbers, which have no room for a zone or an offset.
            JsonFormat.Value text = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);
            INSTANCE.configOverride(ZonedDateTime.class).setFormat(text);
            INSTANCE.configOverride(OffsetDateTime.class).setFormat(text);
        }
    }

    private static Json<Object> json(Type type) {
        return new Json<>(Mapper.INSTANCE, Mapper.INSTANCE.constructType(type));
    }

    @Override
    public boolean isExactFor(Type type) {
        return EXACT.contains(type);
    }

    @Override
    public byte[] serialize(Object value, Type type) {
        return json(type).write(value);
    }

    @Override
    public @Nullable Object decode(byte[] data, Type type) {
        return json(type).read(data);
    }
}
