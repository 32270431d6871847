package io.fluxkeeper.server.fault;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks from the transaction order that every write made under a lock came from the holder at that transaction. It
 * relies only on lock node names and the queueing rules, not on the recipes' code.
 */
final class LockHistory {
    private static final int PERMITS_MAX = 3;
    private static final int NUMBER_LENGTH = 10;

    /**
     * @param number the transaction that created the lock node
     * @param holder the lock node's data
     */
    private record Place(String name, long number, String holder) {
        boolean isShared() {
            return name.contains("-shared-");
        }
    }

    /** Each lock's wait queue, keyed by sequence number. Written by the client's event loop, read by the test. */
    private final Map<String, TreeMap<Integer, Place>> lines = new ConcurrentHashMap<>();

    final List<String> violations = new CopyOnWriteArrayList<>();
    final AtomicInteger writes = new AtomicInteger();
    final Set<Long> holders = ConcurrentHashMap.newKeySet();

    void take(TreeEvent event) {
        if (!(event instanceof TreeEvent.Changed changed)) {
            violations.add("the history has a gap: " + event);
            return;
        }
        ZnodePath path = changed.path();
        String parent = String.valueOf(path.parent());
        String line = path.parent() == null ? "" : path.parent().name();
        if (parent.contains(LockWorker.LOCKS)) {
            change(lines.computeIfAbsent(line, added -> new TreeMap<>()), changed);
        } else if (parent.contains(LockWorker.WORK.substring(0, LockWorker.WORK.length() - 1))
                && changed.type() == EventType.DATA_CHANGED) {
            judge(path.name(), Long.parseLong(new String(changed.data(), US_ASCII)), changed);
        }
    }

    private static void change(TreeMap<Integer, Place> line, TreeEvent.Changed changed) {
        String name = changed.path().name();
        int number = Integer.parseInt(name.substring(name.length() - NUMBER_LENGTH));
        synchronized (line) {
            if (changed.type() == EventType.DELETED) {
                line.remove(number);
            } else {
                line.put(number, new Place(name, changed.stat().czxid().value(), new String(changed.data(), US_ASCII)));
            }
        }
    }

    private void judge(String lock, long number, TreeEvent.Changed write) {
        writes.incrementAndGet();
        holders.add(number);
        TreeMap<Integer, Place> line = lines.getOrDefault(lock, new TreeMap<>());
        synchronized (line) {
            List<Place> own = line.values().stream()
                    .filter(place -> place.number() == number)
                    .toList();
            List<Place> before = line.values().stream()
                    .takeWhile(place -> place.number() != number)
                    .toList();
            if (own.isEmpty()) {
                violations.add("written by " + number + ", which does not hold " + lock + ": " + write);
            } else if (!isTurn(lock, own, before)) {
                violations.add("written by " + number + ", while others hold " + lock + ": " + before + ", " + write);
            }
        }
    }

    private static boolean isTurn(String lock, List<Place> own, List<Place> before) {
        if (lock.equals("permits")) {
            return before.size() + own.size() <= PERMITS_MAX;
        }
        return own.get(0).isShared() ? before.stream().allMatch(Place::isShared) : before.isEmpty();
    }

    /** Returns the data of the first lock node, or an empty string if there is none. */
    String holderOf(String lock) {
        TreeMap<Integer, Place> line = lines.getOrDefault(lock, new TreeMap<>());
        synchronized (line) {
            return line.isEmpty() ? "" : line.firstEntry().getValue().holder();
        }
    }
}
