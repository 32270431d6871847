package io.fluxkeeper.client;

import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/**
 * What to observe.
 *
 * @param path the znode at the top; it need not exist
 * @param depth levels below it, 0 for the znode alone; null for all
 * @param withData whether events carry the data
 * @param endsAtExact whether it completes once the present state has been shown
 */
public record ObserveSpec(ZnodePath path, @Nullable Integer depth, boolean withData, boolean endsAtExact) {
    /** One that continues with the changes. */
    public ObserveSpec(ZnodePath path, @Nullable Integer depth, boolean withData) {
        this(path, depth, withData, false);
    }

    public ObserveSpec {
        if (depth != null && depth < 0) {
            throw new IllegalArgumentException("depth is 0 or more: " + depth);
        }
    }

    /** The znode alone. @throws IllegalArgumentException that says what is wrong with the path */
    public static ObserveSpec znode(String path) {
        return new ObserveSpec(ZnodePath.of(path), 0, false);
    }

    /** The znode and all below it. @throws IllegalArgumentException that says what is wrong with the path */
    public static ObserveSpec subtree(String path) {
        return new ObserveSpec(ZnodePath.of(path), null, false);
    }

    /** The same, limited to so many levels below the path. */
    public ObserveSpec downTo(int levels) {
        return new ObserveSpec(path, levels, withData, endsAtExact);
    }

    /** The same with the data in each event. */
    public ObserveSpec includingData() {
        return new ObserveSpec(path, depth, true, endsAtExact);
    }

    /**
     * The same, completing after {@link TreeEvent.Exact}: the present state, without later changes. It fails with
     * {@link ClientClosedException} if the client is closed before, so that a part is never taken for the whole.
     */
    public ObserveSpec untilExact() {
        return new ObserveSpec(path, depth, withData, true);
    }
}
