package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** A copy of znode data, built from the events of an observation. */
final class ObservedData {
    /** Stands for null data, and is told from empty data by its identity. */
    static final byte[] NO_DATA = {};

    /** Stands for data of which no reachable peer has an intact copy. Also compared by identity. */
    static final byte[] DAMAGED = {};

    private final SortedMap<ZnodePath, byte[]> znodes = new TreeMap<>();

    /** The latest event of each znode in the unfinished transaction or resync. */
    private final Map<ZnodePath, TreeEvent.OfZnode> pending = new TreeMap<>();

    private boolean resyncing = true;

    /**
     * Accepts an event and returns whether the copy was updated. That happens only at the end of a transaction or a
     * resync, because a slow subscriber reads the copy at an arbitrary time.
     */
    synchronized boolean apply(TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            resyncing = true;
            pending.clear();
        } else if (event instanceof TreeEvent.Exact) {
            resyncing = false;
            znodes.clear();
        } else if (event instanceof TreeEvent.OfZnode znode) {
            pending.put(znode.path(), znode);
        }
        if (resyncing || !isLastOfItsTransaction(event)) {
            return false;
        }
        pending.values().forEach(this::store);
        pending.clear();
        return true;
    }

    private void store(TreeEvent.OfZnode znode) {
        Stat stat = znode.stat();
        if (stat == null) {
            znodes.remove(znode.path());
        } else {
            znodes.put(
                    znode.path(), Objects.requireNonNullElse(znode.data(), stat.dataLength() > 0 ? DAMAGED : NO_DATA));
        }
    }

    synchronized int size() {
        return znodes.size();
    }

    private static boolean isLastOfItsTransaction(TreeEvent event) {
        return !(event instanceof TreeEvent.Changed changed)
                || changed.position() == null
                || changed.position().ordinal() == ChangePosition.ALL;
    }

    synchronized SortedMap<ZnodePath, byte[]> znodes() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(znodes));
    }
}
