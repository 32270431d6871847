package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The writes that revert a subtree.
 *
 * @param steps what happens at each path, in path order
 * @param transactions to be applied in order, stopping at the first that fails. Empty if there is nothing to write
 * @param code identifies the plan: a later plan has the same code only if it would make the same changes to the same versions
 * @param leftOut the paths at or below which something is not restored. Each has a step that says why
 * @param warnings what the revert does that can harm running programs
 * @param reasons why each path of {@code leftOut} is left out
 */
public record RevertPlan(
        List<RevertStep> steps,
        List<List<RevertWrite>> transactions,
        String code,
        List<ZnodePath> leftOut,
        List<String> warnings,
        List<LeftOut> reasons) {
    private static final int NAMES_MAX = 20;
    private static final int RECENT_MAX = 3;

    public RevertPlan(
            List<RevertStep> steps,
            List<List<RevertWrite>> transactions,
            String code,
            List<ZnodePath> leftOut,
            List<String> warnings) {
        this(steps, transactions, code, leftOut, warnings, List.of());
    }

    /** Lists paths for a message. */
    public static String names(Collection<ZnodePath> paths) {
        return paths.stream().limit(NAMES_MAX).map(ZnodePath::value).collect(Collectors.joining(", "))
                + (paths.size() > NAMES_MAX ? " and " + (paths.size() - NAMES_MAX) + " more" : "");
    }

    /** The znodes of the plan that were written last, which are the likely reason if its code has changed. */
    public List<ZnodePath> lastWritten() {
        return transactions.stream()
                .flatMap(List::stream)
                .flatMap(write -> Stream.ofNullable(write.condition()))
                .sorted(Comparator.comparing(Condition.Unchanged::mzxid).reversed())
                .limit(RECENT_MAX)
                .map(Condition::path)
                .toList();
    }

    /** Whether an operation's failure means that the tree has changed since the plan was made. */
    public static boolean isConflict(ErrorCode code) {
        return code == ErrorCode.NODE_EXISTS
                || code == ErrorCode.NO_NODE
                || code == ErrorCode.NOT_EMPTY
                || code == ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
    }
}
