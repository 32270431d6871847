package io.fluxkeeper.core.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Divides a queue's unclaimed elements among consumers, and reads only as far as they need. */
public final class QueueOffer {
    private final QueueScan scan;
    private final Iterator<QueueIndex.Unclaimed> unread;
    private final int avoidedMax;
    private final long nowMillis;

    /** The elements that earlier consumers have left to others, in order. */
    private final ArrayDeque<QueueIndex.Unclaimed> avoided = new ArrayDeque<>();

    private List<String> registered = List.of();
    private int left;

    QueueOffer(QueueScan scan, Iterator<QueueIndex.Unclaimed> unread, int limit, int avoidedMax, long nowMillis) {
        this.scan = scan;
        this.unread = unread;
        this.left = limit;
        this.avoidedMax = avoidedMax;
        this.nowMillis = nowMillis;
    }

    public boolean hasMore() {
        return left > 0 && (!avoided.isEmpty() || unread.hasNext());
    }

    /** Removes and returns the first elements that the consumer may take. */
    public List<String> take(String consumer, int count) {
        List<String> taken = new ArrayList<>();
        List<QueueIndex.Unclaimed> skipped = new ArrayList<>();
        while (taken.size() < count && skipped.size() < avoidedMax && hasMore()) {
            QueueIndex.Unclaimed element = avoided.isEmpty() ? unread.next() : avoided.remove();
            if (registered.isEmpty() && !element.avoidance().consumers().isEmpty()) {
                registered = scan.someConsumers();
            }
            if (element.avoidance().excludes(consumer, registered, nowMillis)) {
                skipped.add(element);
            } else {
                taken.add(element.name());
                left--;
            }
        }
        for (int i = skipped.size() - 1; i >= 0; i--) {
            avoided.addFirst(skipped.get(i));
        }
        return taken;
    }

    /** When the first of the skipped elements becomes available to every consumer; {@link Long#MAX_VALUE} if there is none. */
    public long avoidedUntilMillis() {
        long first = Long.MAX_VALUE;
        for (QueueIndex.Unclaimed element : avoided) {
            first = Math.min(first, element.avoidance().untilMillis());
        }
        return first;
    }
}
