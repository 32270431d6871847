package io.fluxkeeper.client.recipe.config;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** A copy of znode data, built from the events of an observation. */
final class ObservedData {
    /** Stands for null data, and is told from empty data by its identity. */
    static final byte[] NO_DATA = {};

    private final SortedMap<ZnodePath, byte[]> znodes = new TreeMap<>();
    private boolean resyncing = true;

    /**
     * Applies an event and returns whether the copy is now consistent. The copy is consistent if no resync is in
     * progress and the event is the last of its transaction.
     */
    synchronized boolean apply(TreeEvent event) {
        if (event instanceof TreeEvent.Reset) {
            resyncing = true;
            znodes.clear();
        } else if (event instanceof TreeEvent.Exact) {
            resyncing = false;
        } else if (event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED) {
            znodes.remove(changed.path());
        } else if (event instanceof TreeEvent.OfZnode znode) {
            byte[] data = znode.data();
            znodes.put(znode.path(), data == null ? NO_DATA : data);
        }
        return !resyncing && isLastOfItsTransaction(event);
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
