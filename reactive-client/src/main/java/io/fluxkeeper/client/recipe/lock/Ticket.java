package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * The name of a place in a line: {@code in100000000a2-latch--__WRIT__-sole-lock-0000000007}. It begins with the
 * transaction that created the directory, so no name ever comes again, also when the directory was deleted and its numbers
 * begin anew: a check that the znode exists is a check that the lock is still held.
 *
 * <p>Its end is what all versions of this client read, and Curator's {@code InterProcessMutex} and {@code LeaderSelector}
 * too. Its middle is for Curator's other recipes; see {@link CuratorNames}.
 *
 * @param number the end of the name; after 2^31 - 1 comes -2^31
 * @param needsTwins whether it belongs to a recipe of Curator that cannot read the number in our names
 */
record Ticket(String name, Kind kind, int number, boolean needsTwins) {
    /** What a place in a line is for, and what the names of such places have before their number. */
    enum Kind {
        EXCLUSIVE("-sole-lock-"),
        SHARED("-shared-lock-"),
        PERMIT("-permit-");

        private final String mark;

        Kind(String mark) {
            this.mark = mark;
        }
    }

    private static final String ANY_LOCK = "lock-";

    /** The name without the number that the service gives it. @param twins whether the place has them */
    static String prefix(Zxid directory, Kind kind, boolean twins) {
        return start(directory) + (twins ? "" : CuratorNames.sortingFirst(kind)) + kind.mark;
    }

    /** What all our names in that directory begin with. */
    static String start(Zxid directory) {
        return "in" + Long.toHexString(directory.value());
    }

    /** Null for a name that is no place in a line. */
    static @Nullable Ticket of(String name) {
        for (Kind kind : new Kind[] {Kind.SHARED, Kind.PERMIT}) {
            int at = name.lastIndexOf(kind.mark);
            if (at >= 0) {
                return numbered(name, kind, name.substring(at + kind.mark.length()), false);
            }
        }
        int at = name.lastIndexOf(ANY_LOCK);
        return at < 0
                ? CuratorNames.ticket(name)
                : numbered(name, Kind.EXCLUSIVE, name.substring(at + ANY_LOCK.length()), false);
    }

    /** Null if that is no number. */
    static @Nullable Ticket numbered(String name, Kind kind, String number, boolean needsTwins) {
        try {
            return new Ticket(name, kind, Integer.parseInt(number), needsTwins);
        } catch (NumberFormatException other) {
            return null;
        }
    }

    /** Whether it was taken before the other one; their difference, since numbers begin again below zero. */
    boolean isBefore(Ticket other) {
        return number - other.number < 0;
    }
}
