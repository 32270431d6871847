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
 */
public record RevertOptions(boolean reopen, boolean partial, List<ZnodePath> except, LongConsumer progress) {
    public RevertOptions {
        except = List.copyOf(except);
    }

    public RevertOptions(boolean reopen, boolean partial, List<ZnodePath> except) {
        this(reopen, partial, except, znodes -> {});
    }
}
