package io.fluxkeeper.client.recipe.config;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts between znode data and objects of one type. */
record SettingCodec<T>(ZnodePath path, Json<T> json) {
    static <T> SettingCodec<T> of(String path, Type type) {
        return new SettingCodec<>(ZnodePath.of(path), Json.of(type));
    }

    byte[] write(T value) {
        return json.write(value);
    }

    /** @throws InvalidSettingException if the data does not match the type */
    T read(byte @Nullable [] data) {
        return checked(() -> json.read(data));
    }

    /**
     * Reads a subtree as an object whose fields are the child znodes. A leaf's data is parsed as JSON if possible, and
     * otherwise used as text.
     *
     * @throws InvalidSettingException if the subtree does not match the type
     */
    T readTree(SortedMap<ZnodePath, byte[]> znodes) {
        return checked(() -> json.read(node(path, znodes)));
    }

    private static JsonNode node(ZnodePath path, SortedMap<ZnodePath, byte[]> znodes) {
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        for (ZnodePath below : znodes.tailMap(path).keySet()) {
            if (!path.contains(below)) {
                break;
            }
            if (path.equals(below.parent())) {
                fields.set(below.name(), node(below, znodes));
            }
        }
        byte[] data = znodes.getOrDefault(path, new byte[0]);
        return fields.isEmpty() && data.length > 0 ? value(data) : fields;
    }

    private static JsonNode value(byte[] data) {
        JsonNode value = Json.parse(data);
        return value == null ? JsonNodeFactory.instance.textNode(new String(data, StandardCharsets.UTF_8)) : value;
    }

    private T checked(Supplier<@Nullable T> reading) {
        T value;
        try {
            value = reading.get();
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSettingException(path.value(), String.valueOf(invalid.getMessage()), invalid);
        }
        if (value == null) {
            throw new InvalidSettingException(path.value(), "is null", null);
        }
        return value;
    }
}
