package io.fluxkeeper.server.loop;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A queue that serves its sources round-robin, and keeps the items of each source in order. Not thread-safe. */
final class FairQueue<S, T> {
    private record Backlog<S, T>(S source, ArrayDeque<T> items) {}

    private final Map<S, Backlog<S, T>> bySource = new HashMap<>();
    private final ArrayDeque<Backlog<S, T>> turns = new ArrayDeque<>();

    void add(S source, T item) {
        Backlog<S, T> backlog = bySource.get(source);
        if (backlog == null) {
            backlog = new Backlog<>(source, new ArrayDeque<>(2));
            bySource.put(source, backlog);
            turns.add(backlog);
        }
        backlog.items.add(item);
    }

    @Nullable T poll() {
        Backlog<S, T> backlog = turns.poll();
        if (backlog == null) {
            return null;
        }
        T item = backlog.items.remove();
        if (backlog.items.isEmpty()) {
            bySource.remove(backlog.source);
        } else {
            turns.add(backlog);
        }
        return item;
    }

    /** The number of sources with queued items. Calling {@link #poll} this many times serves each source once. */
    int sources() {
        return turns.size();
    }
}
