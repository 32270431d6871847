package io.fluxkeeper.core.replica.blob;

import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * Holds back effects until their blobs have been read from disk. Each receiver (a connection or a subscription) has its
 * own queue, so it gets its effects in order and is never delayed by another receiver.
 */
final class HeldEffects {
    private record Held(ReplicaEffect effect, long read) {}

    private final Consumer<ReplicaEffect> out;
    private final Map<Long, ArrayDeque<Held>> byReceiver = new LinkedHashMap<>();
    private long filled;

    HeldEffects(Consumer<ReplicaEffect> out) {
        this.out = out;
    }

    /**
     * Sends the effect, or queues it until its blobs are loaded.
     *
     * @param read the sequence number of the blob read that the effect must wait for; 0 for none
     */
    void send(long receiver, ReplicaEffect effect, long read) {
        if (read <= filled && countOf(receiver) == 0) {
            out.accept(effect);
        } else {
            byReceiver.computeIfAbsent(receiver, first -> new ArrayDeque<>()).add(new Held(effect, read));
        }
    }

    int countOf(long receiver) {
        ArrayDeque<Held> held = byReceiver.isEmpty() ? null : byReceiver.get(receiver);
        return held == null ? 0 : held.size();
    }

    /**
     * Handles a failed blob read: drops the whole queue of each receiver (connection or subscription) that may be
     * waiting for that blob.
     *
     * @return the first dropped effect of each such receiver
     */
    Map<Long, ReplicaEffect> failed(long read, LongPredicate spared) {
        Map<Long, ReplicaEffect> dropped = new LinkedHashMap<>();
        byReceiver.forEach((receiver, held) -> {
            if (!spared.test(receiver) && held.stream().anyMatch(each -> each.read >= read)) {
                dropped.put(receiver, held.getFirst().effect);
            }
        });
        byReceiver.keySet().removeAll(dropped.keySet());
        return dropped;
    }

    /**
     * Marks all blob reads with numbers up to {@code read} as complete.
     *
     * @return the receivers whose queues are now empty
     */
    List<Long> filled(long read) {
        filled = read;
        List<Long> served = new ArrayList<>();
        byReceiver.forEach((receiver, held) -> {
            while (!held.isEmpty() && held.getFirst().read <= read) {
                out.accept(held.removeFirst().effect);
            }
            if (held.isEmpty()) {
                served.add(receiver);
            }
        });
        served.forEach(byReceiver::remove);
        return served;
    }
}
