package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.RecipeException;
import org.jspecify.annotations.Nullable;

/**
 * The lock is no longer held, or is about to be lost. Work running under it was cancelled. A write that fails with this
 * exception was not applied.
 */
public final class LeaseLostException extends RecipeException {
    private static final long serialVersionUID = 1L;

    LeaseLostException(String description, @Nullable Throwable cause) {
        super(description + " is lost", cause);
    }
}
