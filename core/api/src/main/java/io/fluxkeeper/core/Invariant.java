package io.fluxkeeper.core;

import org.jspecify.annotations.Nullable;

/** Assertions that also run in production. A peer that violates an invariant stops and restarts from its log. */
public final class Invariant {
    private Invariant() {}

    /**
     * Checks an invariant.
     *
     * @throws Broken with the formatted message, if {@code condition} is false
     */
    public static void check(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new Broken(String.format(message, values));
        }
    }

    /**
     * Returns the value, which must not be null.
     *
     * @throws Broken with the formatted message, if the value is null
     */
    public static <T> T present(@Nullable T value, String message, Object... values) {
        if (value == null) {
            throw new Broken(String.format(message, values));
        }
        return value;
    }

    /** A protocol invariant was violated. The peer must not continue with its in-memory state. */
    public static final class Broken extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        public Broken(String message) {
            super(message);
        }
    }
}
