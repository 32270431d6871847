package io.fluxkeeper.spring;

import com.fasterxml.jackson.core.TreeNode;
import io.fluxkeeper.client.Codec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/**
 * A codec that uses the application's Jackson 3 mapper. That mapper cannot handle Jackson 2 tree nodes, so they are
 * passed to the default codec instead.
 */
record Jackson3Codec(JsonMapper mapper) implements Codec {
    static Optional<Codec> find(BeanFactory beans) {
        return Optional.ofNullable(beans.getBeanProvider(JsonMapper.class).getIfUnique())
                .map(Jackson3Codec::new);
    }

    @Override
    public byte[] encode(Object value, Type type) throws IOException {
        if (value instanceof TreeNode) {
            return Codec.json().encode(value, type);
        }
        JavaType declared = mapper.constructType(type);
        try {
            // Serialize a collection, map or array with its declared type. Otherwise Jackson omits the type ids of
            // polymorphic elements.
            return (declared.isContainerType() ? mapper.writerFor(declared) : mapper.writer()).writeValueAsBytes(value);
        } catch (JacksonException wrong) {
            throw new IOException(wrong.getMessage(), wrong);
        }
    }

    @Override
    public @Nullable Object decode(byte[] data, Type type) throws IOException {
        JavaType wanted = mapper.constructType(type);
        try {
            return wanted.isTypeOrSubTypeOf(TreeNode.class)
                    ? Codec.json().decode(data, type)
                    : mapper.readValue(data, wanted);
        } catch (JacksonException wrong) {
            throw new IOException(wrong.getMessage(), wrong);
        }
    }
}
