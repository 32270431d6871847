package io.fluxkeeper.client.inspect;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps the biggest of any number of things. For one thread. */
public final class Biggest<T> {
    private final int max;
    private final Comparator<T> order;
    private final PriorityQueue<T> kept;

    /** @param order which tells any two of them apart, so that the result does not depend on when they came */
    public Biggest(int max, Comparator<T> order) {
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

    /** The biggest first. */
    public List<T> all() {
        List<T> sorted = new ArrayList<>(kept);
        sorted.sort(Collections.reverseOrder(order));
        return sorted;
    }
}
