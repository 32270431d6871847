package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.ValueCondition;
import io.fluxkeeper.core.value.ValueName;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The blobs that this peer's state or log needs but that cannot be read. Nothing here is persisted, because every
 * startup checks all blobs. Thread-safe, and never blocks on disk I/O.
 */
public final class DamagedBlobs {
    private final TreeMap<ValueName, ValueCondition> conditions = new TreeMap<>();
    private BiConsumer<ValueName, ValueCondition> listener = (name, condition) -> {};
    private long repaired;

    /** Reports the known damage, then each change. The listener runs under the lock, so it sees changes in order. */
    public synchronized void reportTo(BiConsumer<ValueName, ValueCondition> newListener) {
        listener = newListener;
        conditions.forEach(listener);
    }

    public synchronized ValueCondition conditionOf(ValueName name) {
        return conditions.getOrDefault(name, ValueCondition.INTACT);
    }

    /** Records a failed read. Every failure is reported, so that blobs with waiting readers are fetched first. */
    public synchronized ValueCondition unreadable(ValueName name) {
        if (conditionOf(name) != ValueCondition.LOST) {
            set(name, ValueCondition.DAMAGED);
        }
        return conditionOf(name);
    }

    /** Marks a blob as lost because no reachable peer has it. Has no effect if it has been repaired meanwhile. */
    public synchronized void markLostIfDamaged(ValueName name) {
        if (conditionOf(name) == ValueCondition.DAMAGED) {
            set(name, ValueCondition.LOST);
        }
    }

    /** Marks a blob as lost because a file records that this peer or another one gave it up earlier. */
    public synchronized void lost(ValueName name) {
        set(name, ValueCondition.LOST);
    }

    /** Records that an intact copy is durable. */
    public synchronized void repaired(ValueName name) {
        if (forget(name)) {
            repaired++;
        }
    }

    /** Forgets the damage to blobs that are no longer needed. */
    public synchronized void retain(Predicate<ValueName> needed) {
        for (ValueName name : List.copyOf(conditions.keySet())) {
            if (!needed.test(name)) {
                forget(name);
            }
        }
    }

    public synchronized long count(ValueCondition condition) {
        return conditions.values().stream().filter(condition::equals).count();
    }

    /** The number of blobs repaired since this process started. */
    public synchronized long repairedCount() {
        return repaired;
    }

    private void set(ValueName name, ValueCondition condition) {
        conditions.put(name, condition);
        listener.accept(name, condition);
    }

    private boolean forget(ValueName name) {
        boolean known = conditions.remove(name) != null;
        if (known) {
            listener.accept(name, ValueCondition.INTACT);
        }
        return known;
    }
}
