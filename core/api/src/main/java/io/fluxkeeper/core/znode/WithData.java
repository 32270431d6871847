package io.fluxkeeper.core.znode;

import com.fasterxml.jackson.core.type.TypeReference;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Something that may have the data of a znode. */
public interface WithData {
    /** Null and empty differ. */
    byte @Nullable [] data();

    /** The data as UTF-8; empty if there are none. */
    default String text() {
        byte[] data = data();
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    /**
     * The data as JSON of that type; unknown fields are ignored.
     *
     * @throws IllegalArgumentException that says why it is not, also for missing data and JSON's {@code null}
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
            throw new IllegalArgumentException("the data is no " + typeName + ": it is null");
        }
        return value;
    }
}
