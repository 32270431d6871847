package io.fluxkeeper.core;

/** Precondition checks for arguments. */
public final class Require {
    private Require() {}

    /** @throws IllegalArgumentException with the formatted message, if {@code condition} is false */
    public static void that(boolean condition, String message, Object... values) {
        if (!condition) {
            throw new IllegalArgumentException(String.format(message, values));
        }
    }
}
