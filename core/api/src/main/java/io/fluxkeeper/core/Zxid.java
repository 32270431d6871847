package io.fluxkeeper.core;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The position of a transaction in the total order: sign bit 0, 23 bits of epoch, 40 bits of counter.
 *
 * <p>ZooKeeper gives the counter 32 bits, which run out after 49.7 days at 1,000 writes a second and force an election
 * (ZOOKEEPER-1277); 40 bits last 34 years at that rate.
 *
 * @param value the packed form; never negative; 0 comes before every transaction
 */
public record Zxid(@JsonValue long value) implements Comparable<Zxid> {
    /** Bits of the counter within an epoch. */
    public static final int COUNTER_BITS = 40;

    /** The highest counter of an epoch. A leader steps down rather than exceed it. */
    public static final long COUNTER_MAX = (1L << COUNTER_BITS) - 1;

    /** The highest possible epoch. */
    public static final long EPOCH_MAX = (1L << 23) - 1;

    /** The zxid that comes before every transaction. */
    public static final Zxid ZERO = new Zxid(0);

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Zxid {
        if (value < 0) {
            throw new IllegalArgumentException("a zxid must not be negative: " + value);
        }
    }

    /** Returns the zxid with this epoch and counter. Counter 0 comes before the epoch's first transaction. */
    public static Zxid of(long epoch, long counter) {
        if (epoch < 0 || epoch > EPOCH_MAX) {
            throw new IllegalArgumentException("a zxid's epoch must be between 0 and " + EPOCH_MAX + ", not " + epoch);
        }
        if (counter < 0 || counter > COUNTER_MAX) {
            throw new IllegalArgumentException(
                    "a zxid's counter must be between 0 and " + COUNTER_MAX + ", not " + counter);
        }
        return new Zxid(epoch << COUNTER_BITS | counter);
    }

    /**
     * Parses the form that {@link #toString} prints, such as {@code 4:17}, or the packed number, which may be
     * hexadecimal as ZooKeeper's tools print it: {@code 0x40000000011}.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static Zxid parse(String text) {
        if (text.matches("[0-9]{1,18}:[0-9]{1,18}")) {
            int colon = text.indexOf(':');
            return of(Long.parseLong(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
        }
        boolean hex = text.matches("0[xX][0-9a-fA-F]{1,16}");
        if (!hex && !text.matches("[0-9]{1,19}")) {
            throw new IllegalArgumentException(
                    "a zxid must be EPOCH:COUNTER, such as 4:17, or a number, not '" + text + "'");
        }
        try {
            return new Zxid(hex ? Long.parseLong(text.substring(2), 16) : Long.parseLong(text));
        } catch (NumberFormatException tooLarge) {
            throw new IllegalArgumentException("a zxid must fit in 63 bits; '" + text + "' is too large", tooLarge);
        }
    }

    public long epoch() {
        return value >>> COUNTER_BITS;
    }

    public long counter() {
        return value & COUNTER_MAX;
    }

    /** The next zxid of the same epoch. */
    public Zxid next() {
        return of(epoch(), counter() + 1);
    }

    /**
     * Whether this zxid may directly follow {@code previous} in a log: it has the next counter of the same epoch, or
     * counter 1 of a higher epoch.
     */
    public boolean follows(Zxid previous) {
        return epoch() == previous.epoch()
                ? counter() == previous.counter() + 1
                : epoch() > previous.epoch() && counter() == 1;
    }

    public boolean isAfter(Zxid other) {
        return value > other.value;
    }

    public static Zxid max(Zxid a, Zxid b) {
        return a.value >= b.value ? a : b;
    }

    public static Zxid min(Zxid a, Zxid b) {
        return a.value <= b.value ? a : b;
    }

    @Override
    public int compareTo(Zxid other) {
        return Long.compare(value, other.value);
    }

    /** Formats the zxid as {@code epoch:counter}, for example {@code 4:17}. */
    @Override
    public String toString() {
        return epoch() + ":" + counter();
    }

    /**
     * Implemented explicitly for speed: every write calls this method, and a record's generated {@code equals} is slow
     * until the JIT has fully compiled it.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Zxid that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }
}
