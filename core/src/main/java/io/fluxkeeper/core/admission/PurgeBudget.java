package io.fluxkeeper.core.admission;

import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import java.util.List;

/**
 * Bounds the purges of long paths. The undo log remembers purged paths in one row, which it rewrites with every purge.
 * It limits their number, which is enough for paths of ordinary length.
 */
final class PurgeBudget {
    static final int CHARACTERS_MAX = 512 << 10;

    static final Verdict.Rejection EXCEEDED = new Verdict.Rejection(
            ErrorCode.LIMIT_REACHED,
            "",
            "too many long paths have been purged; purge an ancestor whose path has at most "
                    + RecipeOperation.PATH_CHARACTERS_MAX + " characters instead");

    private PurgeBudget() {}

    /** The characters that purges of long paths add to the row, which names each path and its descendants separately. */
    static int costOf(List<Operation> operations) {
        int characters = 0;
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i) instanceof RecipeOperation.Purge purge
                    && purge.target().length() > RecipeOperation.PATH_CHARACTERS_MAX) {
                characters += 2 * purge.target().length();
            }
        }
        return characters;
    }
}
