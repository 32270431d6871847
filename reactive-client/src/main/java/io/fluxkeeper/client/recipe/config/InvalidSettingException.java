package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.RecipeException;
import org.jspecify.annotations.Nullable;

/** The stored data cannot be converted to the requested type. */
public final class InvalidSettingException extends RecipeException {
    private static final long serialVersionUID = 1L;

    private final String path;

    InvalidSettingException(String path, String why, @Nullable Throwable cause) {
        super(path + " " + why, cause);
        this.path = path;
    }

    /** The path of the znode, or of the subtree's root. */
    public String path() {
        return path;
    }
}
