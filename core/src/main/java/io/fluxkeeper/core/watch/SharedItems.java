package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.tree.Change;
import org.jspecify.annotations.Nullable;

/**
 * Caches the watch items of one transaction. All subscriptions that want a change in the same form share one instance,
 * so that the encoder can recognize it and encode it once.
 */
final class SharedItems {
    private static final int LAST = 1;
    private static final int STAT = 2;
    private static final int DATA = 4;
    /**
     * The cache key bit for an item that is delivered as a delete. The same ACL change can appear as a delete to one
     * subscriber and as a create to another.
     */
    private static final int GONE = 8;

    private static final int FORMS = 16;

    private final @Nullable WatchItem[] cache;
    private final @Nullable Integer history;

    /**
     * @param changes the total number of changes in the transaction
     * @param history the history hash after the transaction
     */
    SharedItems(int changes, @Nullable Integer history) {
        this.history = history;
        cache = new WatchItem[changes * FORMS];
    }

    /**
     * @param seenAs the event type that the subscriber sees
     * @param last whether this is the subscription's last item of the transaction
     */
    WatchItem of(Change change, EventType seenAs, boolean last, boolean withStat, boolean withData) {
        boolean gone = seenAs == EventType.DELETED;
        int form = (last ? LAST : 0) + (withStat ? STAT : 0) + (withData ? DATA : 0) + (gone ? GONE : 0);
        int index = change.ordinal() * FORMS + form;
        WatchItem item = cache[index];
        if (item == null) {
            item = new WatchItem.Changed(
                    change.zxid(),
                    change.ordinal(),
                    last,
                    seenAs,
                    change.path(),
                    withStat && !gone ? change.stat() : null,
                    withData && !gone ? change.data() : null,
                    history);
            cache[index] = item;
        }
        return item;
    }
}
