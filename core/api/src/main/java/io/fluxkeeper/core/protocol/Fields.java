package io.fluxkeeper.core.protocol;

import org.jspecify.annotations.Nullable;

/** Validates the fields of decoded requests. */
final class Fields {
    private Fields() {}

    static void require(@Nullable Object value, String field) {
        if (value == null) {
            throw new IllegalArgumentException("required field '" + field + "' is missing");
        }
    }
}
