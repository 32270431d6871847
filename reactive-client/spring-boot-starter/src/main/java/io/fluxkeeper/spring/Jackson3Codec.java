package io.fluxkeeper.spring;

import com.fasterxml.jackson.core.TreeNode;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.support.CheckedCodec;
import io.fluxkeeper.client.support.JsonCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A codec that uses the application's Jackson 3 mapper, but keeps the zone and offset of a time. That mapper cannot handle Jackson 2
 * tree nodes, so they are passed to the default codec instead.
 */
record Jackson3Codec(JsonMapper mapper) implements CheckedCodec {
    static Optional<Codec> find(BeanFactory beans) {
        return Optional.ofNullable(beans.getBeanProvider(JsonMapper.class).getIfUnique())
                .map(Jackson3Codec::new);
    }

    @Override
    public byte[] serialize(Object value, Type type) throws IOException {
        if (value instanceof TreeNode) {
            return JsonCodec.INSTANCE.serialize(value, type);
        }
        JavaType declared = mapper.constructType(type);
        try {
            // Serialize a collection, map or array with its declared type. Otherwise Jackson omits the type ids of
            // polymorphic elements.
            return (declared.isContainerType() ? mapper.writerFor(declared) : mapper.writer())
                    .with(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                    .without(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
                    .writeValueAsBytes(value);
        } catch (JacksonException wrong) {
            throw new IOException(wrong.getMessage(), wrong);
        }
    }

    @Override
    public @Nullable Class<?> mixInFor(Class<?> type) {
        return mapper.serializationConfig().findMixInClassFor(type);
    }

    @Override
    public @Nullable Object decode(byte[] data, Type type) throws IOException {
        JavaType wanted = mapper.constructType(type);
        try {
            return wanted.isTypeOrSubTypeOf(TreeNode.class)
                    ? Codec.json().decode(data, type)
                    : mapper.readerFor(wanted)
                            .without(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                            .readValue(data);
        } catch (JacksonException wrong) {
            throw new IOException(wrong.getMessage(), wrong);
        }
    }
}
