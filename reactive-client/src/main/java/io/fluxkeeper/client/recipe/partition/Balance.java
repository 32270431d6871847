package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes each worker's target number of partitions and the next steps towards it. Targets are proportional to weight.
 * Each target is rounded down, which may leave spare partitions. Workers that already hold more than their target get
 * the spares first, so that rounding never moves a partition.
 */
final class Balance {
    private final int partitions;
    private final SortedMap<String, WorkerAssignment> workers;

    private Balance(int partitions, SortedMap<String, WorkerAssignment> workers) {
        this.partitions = partitions;
        this.workers = workers;
    }

    /**
     * Returns the new assignment of each worker that must change. The result is empty if the partitions are balanced,
     * or if nothing can move until workers release their revoked partitions. Has no side effects.
     */
    static SortedMap<String, WorkerAssignment> changes(int partitions, SortedMap<String, WorkerAssignment> workers) {
        return new Balance(partitions, workers).changes();
    }

    private SortedMap<String, WorkerAssignment> changes() {
        Map<String, Integer> quotas = quotas();
        SortedMap<String, WorkerAssignment> changes = new TreeMap<>();
        Map<String, Integer> deficits = new HashMap<>();
        workers.forEach((id, entry) -> {
            int excess = entry.has().cardinality() - quotas.getOrDefault(id, 0);
            if (excess > 0) {
                changes.put(id, entry.revoking(excess));
            } else if (excess < 0) {
                deficits.put(id, -excess);
            }
        });
        assignFree(deficits, changes);
        return changes;
    }

    private Map<String, Integer> quotas() {
        Map<String, Integer> quotas = new HashMap<>();
        long weights =
                workers.values().stream().mapToLong(WorkerAssignment::weight).sum();
        if (weights == 0) {
            return quotas;
        }
        int spare = partitions;
        Map<String, Long> remainders = new HashMap<>();
        for (Map.Entry<String, WorkerAssignment> worker : workers.entrySet()) {
            long product = (long) partitions * worker.getValue().weight();
            int quota = (int) (product / weights);
            quotas.put(worker.getKey(), quota);
            spare -= quota;
            if (product % weights > 0) {
                remainders.put(worker.getKey(), product % weights);
            }
        }
        Comparator<String> currentHoldersFirst =
                Comparator.comparing(id -> !hasMoreThan(id, quotas.getOrDefault(id, 0)));
        remainders.keySet().stream()
                .sorted(currentHoldersFirst
                        .thenComparingLong(id -> -remainders.getOrDefault(id, 0L))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(spare)
                .toList()
                .forEach(id -> quotas.merge(id, 1, Integer::sum));
        return quotas;
    }

    private boolean hasMoreThan(String id, int quota) {
        WorkerAssignment entry = workers.get(id);
        return entry != null && entry.has().cardinality() > quota;
    }

    /**
     * Distributes unassigned partitions in proportion to each worker's deficit. Each worker in turn gets the lowest
     * free partition numbers.
     */
    private void assignFree(Map<String, Integer> deficits, SortedMap<String, WorkerAssignment> changes) {
        BitSet free = free();
        int left = free.cardinality();
        List<String> order = deficits.keySet().stream()
                .sorted(Comparator.<String, Integer>comparing(id -> -deficits.getOrDefault(id, 0))
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        long wanted = deficits.values().stream().mapToLong(Integer::intValue).sum();
        for (String id : order) {
            WorkerAssignment entry = workers.get(id);
            int want = deficits.getOrDefault(id, 0);
            int part = (int) Math.min(left, ((long) left * want + wanted - 1) / wanted);
            if (entry != null && part > 0) {
                changes.put(id, entry.assigning(takeLowest(free, part)));
            }
            left -= part;
            wanted -= want;
        }
    }

    private BitSet free() {
        BitSet free = new BitSet();
        free.set(0, partitions);
        for (WorkerAssignment entry : workers.values()) {
            free.andNot(entry.has());
            free.andNot(entry.leaving());
        }
        return free;
    }

    private static BitSet takeLowest(BitSet from, int count) {
        BitSet taken = new BitSet();
        int next = from.nextSetBit(0);
        for (int i = 0; i < count; i++) {
            taken.set(next);
            next = from.nextSetBit(next + 1);
        }
        from.andNot(taken);
        return taken;
    }
}
