package io.fluxkeeper.client;

import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * Specifies what to observe.
 *
 * @param path the root of the subtree; it need not exist
 * @param depth the number of levels below the root: 0 for the root only, null for all
 * @param withData whether events carry the data
 * @param endsAtExact whether the stream completes after the initial state
 */
public record ObserveSpec(ZnodePath path, @Nullable Integer depth, boolean withData, boolean endsAtExact) {
    /** Creates a spec that continues with changes after the initial state. */
    public ObserveSpec(ZnodePath path, @Nullable Integer depth, boolean withData) {
        this(path, depth, withData, false);
    }

    public ObserveSpec {
        if (depth != null && depth < 0) {
            throw new IllegalArgumentException("observation depth must be 0 or more, not " + depth);
        }
    }

    /**
     * Observes a single znode.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static ObserveSpec znode(String path) {
        return new ObserveSpec(ZnodePath.of(path), 0, false);
    }

    /**
     * Observes a znode and all its descendants.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    public static ObserveSpec subtree(String path) {
        return new ObserveSpec(ZnodePath.of(path), null, false);
    }

    /** Returns a copy limited to the given number of levels below the path. */
    public ObserveSpec downTo(int levels) {
        return new ObserveSpec(path, levels, withData, endsAtExact);
    }

    /** Returns a copy whose events include the data. */
    public ObserveSpec includingData() {
        return new ObserveSpec(path, depth, true, endsAtExact);
    }

    /**
     * Returns a copy that completes after {@link TreeEvent.Exact}, so it emits only the current state. If the client is
     * closed first, the stream fails with {@link ClientClosedException}, so partial state is never mistaken for the
     * complete state.
     */
    public ObserveSpec untilExact() {
        return new ObserveSpec(path, depth, withData, true);
    }
}
