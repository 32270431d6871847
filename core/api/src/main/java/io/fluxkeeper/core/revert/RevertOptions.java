package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * How to plan a revert.
 *
 * @param reopen whether to restore every ACL exactly, even if that grants permissions that were taken away since
 * @param partial whether to leave out the znodes whose past is missing or closed, or that change after the preview, instead of failing
 * @param except the subtrees to leave as they are
 * @param progress receives the number of znodes that the preview has read so far
 * @param overwrite whether undeleting also replaces the znodes that were created again. A revert to a point always does
 * @param only if not empty, the single znodes to restore. No other znode is written, not even a descendant of these
 */
public record RevertOptions(
        boolean reopen,
        boolean partial,
        List<ZnodePath> except,
        LongConsumer progress,
        boolean overwrite,
        List<ZnodePath> only) {
    public RevertOptions {
        except = List.copyOf(except);
        only = List.copyOf(only);
    }

    public RevertOptions(
            boolean reopen, boolean partial, List<ZnodePath> except, LongConsumer progress, boolean overwrite) {
        this(reopen, partial, except, progress, overwrite, List.of());
    }

    public RevertOptions(boolean reopen, boolean partial, List<ZnodePath> except) {
        this(reopen, partial, except, znodes -> {});
    }

    public RevertOptions(boolean reopen, boolean partial, List<ZnodePath> except, LongConsumer progress) {
        this(reopen, partial, except, progress, false);
    }

    /** Returns a copy with another value for {@link #overwrite}. */
    public RevertOptions withOverwrite(boolean overwrites) {
        return new RevertOptions(reopen, partial, except, progress, overwrites, only);
    }
}
