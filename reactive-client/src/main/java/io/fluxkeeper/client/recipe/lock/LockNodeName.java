package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.Zxid;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a lock node: {@code in100000000a2-latch--__WRIT__-sole-lock-0000000007}. The name starts with the czxid
 * of the lock directory, so names are never reused, even if the directory is recreated and its sequence numbers
 * restart. Checking that the znode exists therefore proves that the lock is still held.
 *
 * <p>The suffix is read by all versions of this client and by Curator's {@code InterProcessMutex} and
 * {@code LeaderSelector}. The middle part is for Curator's other recipes; see {@link CuratorNames}.
 *
 * @param number the sequence number, which wraps from 2^31 - 1 to -2^31
 * @param needsTwins whether the node belongs to a Curator recipe that cannot parse the sequence number in our names
 */
record LockNodeName(String name, Kind kind, int number, boolean needsTwins) {
    /** The type of a lock node, with the marker that precedes the sequence number in its name. */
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
    private static final Pattern SEQUENCE_NUMBER = Pattern.compile("[0-9]{10}|-[0-9]{9,10}");
    private static final Pattern KNOWN_PREFIX = Pattern.compile("in[0-9a-f]{9,}-|_c_");

    /**
     * Returns the name without the sequence number, which the service appends.
     *
     * @param twins whether separate znodes represent this node to Curator; see {@link CuratorNames}
     */
    static String prefix(Zxid directory, Kind kind, boolean twins) {
        return start(directory) + (twins ? "" : CuratorNames.sortFirstMarkers(kind)) + kind.mark;
    }

    /**
     * Returns the common prefix of this library's lock node names in one lock directory, given the directory's czxid.
     */
    static String start(Zxid directory) {
        return "in" + Long.toHexString(directory.value());
    }

    /** Parses a child name; null if it is not a lock node. */
    static @Nullable LockNodeName of(String name) {
        for (Kind kind : new Kind[] {Kind.SHARED, Kind.PERMIT}) {
            int at = name.lastIndexOf(kind.mark);
            if (at >= 0) {
                return numbered(name, kind, name.substring(at + kind.mark.length()), false);
            }
        }
        int at = name.lastIndexOf(ANY_LOCK);
        return at < 0
                ? CuratorNames.nodeName(name)
                : numbered(name, Kind.EXCLUSIVE, name.substring(at + ANY_LOCK.length()), false);
    }

    /** Creates a lock node name from its parts; null if {@code number} is not a valid sequence number. */
    static @Nullable LockNodeName numbered(String name, Kind kind, String number, boolean needsTwins) {
        try {
            return SEQUENCE_NUMBER.matcher(number).matches()
                    ? new LockNodeName(name, kind, Integer.parseInt(number), needsTwins)
                    : null;
        } catch (NumberFormatException outOfRange) {
            return null;
        }
    }

    /**
     * Whether the name starts with the lock node prefix of this library or of Curator. A child without either prefix
     * may be application data rather than a lock node.
     */
    static boolean hasKnownPrefix(String name) {
        return KNOWN_PREFIX.matcher(name).lookingAt();
    }

    /**
     * Whether this node was created before the other. Compares by subtraction, because sequence numbers wrap around.
     */
    boolean isBefore(LockNodeName other) {
        return number - other.number < 0;
    }
}
