package io.fluxkeeper.client;

import org.jspecify.annotations.Nullable;

/** Base class of the recipes' own failures, such as a lost lock or a full queue. */
public abstract non-sealed class RecipeException extends FluxkeeperException {
    private static final long serialVersionUID = 1L;

    protected RecipeException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
