package io.fluxkeeper.client.inspect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps the N largest items of a stream of any length. Not thread-safe. */
public final class TopN<T> {
    private final int max;
    private final Comparator<T> order;
    private final PriorityQueue<T> kept;

    /** @param order must be a total order without ties, so that the result does not depend on arrival order */
    public TopN(int max, Comparator<T> order) {
        this.max = max;
        this.order = order;
        this.kept = new PriorityQueue<>(order);
    }

    public void add(T candidate) {
        if (kept.size() < max) {
            kept.add(candidate);
        } else if (order.compare(candidate, kept.element()) > 0) {
            kept.remove();
            kept.add(candidate);
        }
    }

    /** Returns the retained items, largest first. */
    public List<T> sorted() {
        List<T> sorted = new ArrayList<>(kept);
        sorted.sort(Collections.reverseOrder(order));
        return sorted;
    }
}
