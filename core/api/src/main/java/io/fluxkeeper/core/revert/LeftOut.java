package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.znode.ZnodePath;

/**
 * A path at or below which a revert does not restore something. If neither option is needed, no option restores it.
 *
 * @param needsOverwrite whether restoring it takes {@link RevertOptions#overwrite}
 * @param needsReopen whether restoring it takes {@link RevertOptions#reopen}
 */
public record LeftOut(ZnodePath path, String reason, boolean needsOverwrite, boolean needsReopen) {
    /** The reason for a znode that another client wrote between the preview and the revert. */
    public static final String CHANGED = "it has changed since the preview";

    public LeftOut(ZnodePath path, String reason) {
        this(path, reason, false, false);
    }

    /** Combines two findings about one path. */
    LeftOut and(LeftOut other) {
        return new LeftOut(
                path,
                reason.contains(other.reason) ? reason : reason + "; " + other.reason,
                needsOverwrite || other.needsOverwrite,
                needsReopen || other.needsReopen);
    }
}
