package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Who still reads values that the newest state may not name any more. Thread-safe, and never waits for a disk. */
public final class ValueHolds {
    /** By number: the zxid up to which values are held. */
    private final TreeMap<Long, Long> holds = new TreeMap<>();

    private long last;
    private Zxid historyBase = Zxid.ZERO;

    /** Until it is released, no value up to that zxid goes that is needed now. @return its number */
    public synchronized long hold(long zxid) {
        holds.put(++last, zxid);
        return last;
    }

    public synchronized void release(long number) {
        holds.remove(number);
    }

    /** The history has no entries up to there any more, and will not ask for them. */
    public synchronized void entriesForgotten(Zxid upTo) {
        historyBase = upTo;
    }

    /** Tells whether a file is still needed by anybody who is here now. Whoever comes later reads a newer state. */
    public synchronized Predicate<ValueFile> neededByThosePresent() {
        long present = last;
        long base = historyBase.value();
        return file ->
                file.wasSegment && file.ask(Extents::highest) > base || file.ask(Extents::lowest) <= heldBy(present);
    }

    private synchronized long heldBy(long lastNumber) {
        return holds.headMap(lastNumber, true).values().stream().reduce(-1L, Math::max);
    }
}
