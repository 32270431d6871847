package io.fluxkeeper.client.support;

import io.fluxkeeper.client.Codec;
import io.fluxkeeper.core.znode.Json;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** The default codec, which uses JSON. Its error messages name the type and the field, so callers need not add them. */
public enum JsonCodec implements Codec {
    INSTANCE;

    @Override
    public byte[] encode(Object value, Type type) {
        return Json.of(type).write(value);
    }

    @Override
    public @Nullable Object decode(byte[] data, Type type) {
        return Json.of(type).read(data);
    }
}
