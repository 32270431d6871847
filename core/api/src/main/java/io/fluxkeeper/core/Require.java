package io.fluxkeeper.core;

/** Precondition checks for arguments. */
public final class Require {
    private Require() {}

    /** @throws IllegalArgumentException with the formatted message, if {@code holds} is false */
    public static void that(boolean holds, String sentence, Object... values) {
        if (!holds) {
            throw new IllegalArgumentException(String.format(sentence, values));
        }
    }
}
