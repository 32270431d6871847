package io.fluxkeeper.core.znode;

import com.fasterxml.jackson.core.type.TypeReference;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** A result that may carry znode data, with helpers to decode it. */
public interface WithData {
    /** Returns the raw data. Null and an empty array are distinct values. */
    byte @Nullable [] data();

    /** Decodes the data as UTF-8. Returns an empty string if the data is null. */
    default String text() {
        byte[] data = data();
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    /**
     * Parses the data as JSON of the given type. Unknown fields are ignored.
     *
     * @throws IllegalArgumentException if the data is missing, is JSON's {@code null}, or does not match the type
     */
    default <T> T json(Class<T> type) {
        return read(type.getTypeName(), Json.<T>of(type));
    }

    /** Like {@link #json(Class)}, for types such as {@code List<String>}. */
    default <T> T json(TypeReference<T> type) {
        return read(type.getType().getTypeName(), Json.<T>of(type.getType()));
    }

    private <T> T read(String typeName, Json<T> json) {
        T value;
        try {
            value = json.read(data());
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException("the data " + invalid.getMessage(), invalid);
        }
        if (value == null) {
            throw new IllegalArgumentException("the data is not a valid " + typeName + ": it is null");
        }
        return value;
    }
}
