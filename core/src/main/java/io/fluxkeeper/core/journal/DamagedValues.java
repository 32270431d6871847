package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.ValueCondition;
import io.fluxkeeper.core.value.ValueName;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The large values that this peer needs and cannot read: at most those of its state and its history. Nothing here is durable,
 * because every start checks all values. Thread-safe, and never waits for a disk.
 */
public final class DamagedValues {
    private final TreeMap<ValueName, ValueCondition> conditions = new TreeMap<>();
    private BiConsumer<ValueName, ValueCondition> listener = (name, condition) -> {};
    private long repaired;

    /** Reports the damage so far, and then each change. The listener runs under the lock, so it sees changes in order. */
    public synchronized void reportTo(BiConsumer<ValueName, ValueCondition> newListener) {
        listener = newListener;
        conditions.forEach(listener);
    }

    public synchronized ValueCondition conditionOf(ValueName name) {
        return conditions.getOrDefault(name, ValueCondition.INTACT);
    }

    /** A read has failed. Damage is reported each time, so that values which somebody waits for are fetched first. */
    public synchronized ValueCondition unreadable(ValueName name) {
        if (conditionOf(name) != ValueCondition.LOST) {
            set(name, ValueCondition.DAMAGED);
        }
        return conditionOf(name);
    }

    /** No reachable peer has the value. Has no effect if it has been repaired meanwhile. */
    public synchronized void giveUp(ValueName name) {
        if (conditionOf(name) == ValueCondition.DAMAGED) {
            set(name, ValueCondition.LOST);
        }
    }

    /** A file says that the value was given up earlier, here or at another peer. */
    public synchronized void lost(ValueName name) {
        set(name, ValueCondition.LOST);
    }

    /** An intact copy is durable. */
    public synchronized void repaired(ValueName name) {
        if (forget(name)) {
            repaired++;
        }
    }

    /** Forgets the damage to values that are no longer needed. */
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

    /** Since this process started. */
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
