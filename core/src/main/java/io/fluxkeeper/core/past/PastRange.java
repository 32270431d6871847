package io.fluxkeeper.core.past;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The paths that one page of a subtree's past may have: those within the depth that follow the previous page. */
public final class PastRange {
    private final ZnodePath top;
    private final int topDepth;
    private final int depth;

    /** The last path of the previous page; null on the first page. */
    private final @Nullable ZnodePath last;

    /** Whether the descendants of {@link #last} are skipped, because the client may not read it. */
    private final boolean skipsBelowLast;

    /** The exclusive lower bound of the keys. */
    private final String start;

    PastRange(ClientRequest.GetPast request) {
        String after = request.after();
        top = request.path();
        topDepth = Labels.depthOf(top.value());
        depth = Objects.requireNonNullElse(request.depth(), Integer.MAX_VALUE);
        last = after == null ? null : ClientRequest.GetPast.lastPathOf(after);
        skipsBelowLast = last != null && !last.value().equals(after);
        start = last == null ? "" : skipsBelowLast ? endOf(last.value()) : Labels.keyOf(last.value());
    }

    /** Returns a key that follows those of the subtree, and precedes every other later key. */
    static String endOf(String path) {
        return (path.length() == 1 ? "" : Labels.keyOf(path)) + (char) (Labels.SLASH + 1);
    }

    /** The deepest path for which {@link #isAboveStart} holds; null on the first page. */
    @Nullable ZnodePath deepestAboveStart() {
        return last != null && skipsBelowLast ? last.parent() : last;
    }

    int depth() {
        return depth;
    }

    boolean contains(String path) {
        return isAtOrBelow(path, top.value()) && (depth == Integer.MAX_VALUE || levelOf(path) <= depth);
    }

    private int levelOf(String path) {
        return Labels.depthOf(path) - topDepth;
    }

    public static boolean isAtOrBelow(String path, String ancestor) {
        int length = ancestor.length();
        return length == 1 || path.startsWith(ancestor) && (path.length() == length || path.charAt(length) == '/');
    }

    boolean isAfterStart(String key) {
        return key.compareTo(start) > 0;
    }

    /** Whether this path was on an earlier page, and has descendants that may be on this one. */
    boolean isAboveStart(String path) {
        return last != null && isAtOrBelow(last.value(), path) && !(skipsBelowLast && path.equals(last.value()));
    }

    /** Whether no key with this prefix matters to the page, not even as an ancestor. */
    boolean startsAfter(String prefix) {
        return prefix.compareTo(start) < 0 && !start.startsWith(prefix);
    }

    /** Whether the client may currently read every znode for which {@link #isAboveStart} holds. */
    boolean mayContinue(ZnodeTree tree, PastReader reader) {
        ZnodePath deepest = deepestAboveStart();
        return deepest == null || reader.mayReadAlong(tree, top.value(), deepest.value());
    }

    /** The first current znode of the page; null if there is none. */
    @Nullable String firstIn(ZnodeTree tree) {
        return last == null ? tree.next(top.value(), null, depth) : nextIn(tree, last.value(), skipsBelowLast);
    }

    /** The current znode that follows a path, which need not exist; null at the end of the subtree. */
    @Nullable String nextIn(ZnodeTree tree, String path, boolean skipDescendants) {
        String next = tree.next(top.value(), path, skipDescendants ? levelOf(path) : depth);
        return next == null || contains(next) ? next : null;
    }
}
