package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.RecipeException;

/** Work that runs under a lock has asked for the same lock, and would have waited for itself. See {@link LockSpec#reentrant}. */
public final class LockReentryException extends RecipeException {
    private static final long serialVersionUID = 1L;

    LockReentryException(String message) {
        super(message, null);
    }
}
