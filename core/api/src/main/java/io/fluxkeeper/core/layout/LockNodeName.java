package io.fluxkeeper.core.layout;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.LockKind;
import java.util.List;
import java.util.regex.Matcher;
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
public record LockNodeName(String name, LockKind kind, int number, boolean needsTwins) {
    private static final String ANY_LOCK = "lock-";
    private static final String EXCLUSIVE = "-sole-lock-";
    private static final String SHARED = "-shared-lock-";
    private static final String PERMIT = "-permit-";
    private static final String CURATOR_PREFIX = "_c_";
    private static final int DIGITS = 10;
    private static final Pattern PERMITS_MAX = Pattern.compile("in[0-9a-f]+-of([0-9]{1,10})" + PERMIT);
    private static final Pattern KNOWN_PREFIX = Pattern.compile("in[0-9a-f]{9,}-|" + CURATOR_PREFIX);

    /**
     * Returns the name without the sequence number.
     *
     * @param directory the czxid of the lock directory
     * @param twins whether separate znodes represent this node to Curator
     */
    public static String prefix(Zxid directory, LockKind kind, boolean twins) {
        String marker = switch (kind) {
            case EXCLUSIVE -> EXCLUSIVE;
            case SHARED -> SHARED;
            case PERMIT -> PERMIT;
        };
        return start(directory) + (twins ? "" : CuratorNames.sortFirstMarkers(kind)) + marker;
    }

    /**
     * Returns the prefix of a permit. The name records the semaphore's total for later contenders and for those who inspect
     * the lock. It must sort before the permits of older clients, which stop reading at their own name.
     */
    public static String permitPrefix(Zxid directory, int permitsMax) {
        return start(directory) + "-of" + permitsMax + PERMIT;
    }

    /** Returns the total in a name that has a {@link #permitPrefix}, or 0. */
    public static long permitsMaxOf(String name) {
        Matcher total = PERMITS_MAX.matcher(name);
        return total.lookingAt() ? Long.parseLong(total.group(1)) : 0;
    }

    /**
     * The number of lock nodes, including this one, up to which later permits may be granted: 1 for an exclusive or shared
     * lock, the total for a permit, and no limit for a permit of an older client, which does not record its total.
     */
    public int permitLimit() {
        long total = kind == LockKind.PERMIT ? permitsMaxOf(name.substring(name.lastIndexOf('/') + 1)) : 1;
        return total == 0 ? Integer.MAX_VALUE : (int) Math.min(total, Integer.MAX_VALUE);
    }

    /** The names, without sequence numbers, of the extra znodes that represent a lock node to Curator. */
    public static List<String> twinPrefixes(Zxid directory, LockKind kind) {
        String start = start(directory) + CuratorNames.TWIN;
        return List.of(start + CuratorNames.LATCH, start + CuratorNames.readOrWrite(kind));
    }

    private static String start(Zxid directory) {
        return "in" + Long.toHexString(directory.value());
    }

    /** Parses a child name; null if it is not a lock node, or only a twin. */
    public static @Nullable LockNodeName of(String name) {
        LockNodeName parsed = orTwin(name);
        return parsed == null || parsed.isTwin() ? null : parsed;
    }

    /** Like {@link #of}, but also parses a twin. Only the end of the text is examined, so it may be a whole path. */
    public static @Nullable LockNodeName orTwin(String name) {
        int at = name.length() - DIGITS;
        if (at < 1) {
            return null;
        }
        for (int i = at + 1; i < name.length(); i++) {
            if (!isDigit(name.charAt(i))) {
                return null;
            }
        }
        LockNodeName parsed = isDigit(name.charAt(at)) || name.charAt(at) == '-' ? numberedAt(name, at) : null;
        // After the counter has wrapped, a minus sign may precede all ten digits.
        return parsed == null && name.charAt(at - 1) == '-' ? numberedAt(name, at - 1) : parsed;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static @Nullable LockNodeName numberedAt(String name, int at) {
        if (endsAt(name, at, ANY_LOCK)) {
            return parse(name, at, endsAt(name, at, SHARED) ? LockKind.SHARED : LockKind.EXCLUSIVE, false);
        }
        if (endsAt(name, at, PERMIT)) {
            return parse(name, at, LockKind.PERMIT, false);
        }
        boolean read = endsAt(name, at, CuratorNames.READ);
        return read || endsAt(name, at, CuratorNames.WRITE) || endsAt(name, at, CuratorNames.LATCH)
                ? parse(name, at, read ? LockKind.SHARED : LockKind.EXCLUSIVE, true)
                : null;
    }

    private static @Nullable LockNodeName parse(String name, int at, LockKind kind, boolean curator) {
        int digit = at;
        while (digit < name.length() - 1 && name.charAt(digit) == '0') {
            digit++; // most of a number is padding, and parsing a digit costs far more than skipping it
        }
        try {
            return new LockNodeName(name, kind, Integer.parseInt(name, digit, name.length(), 10), curator);
        } catch (NumberFormatException outOfRange) {
            return null;
        }
    }

    private static boolean endsAt(String name, int end, String marker) {
        return name.startsWith(marker, end - marker.length());
    }

    /** Whether this znode only represents another lock node to Curator. */
    public boolean isTwin() {
        if (!needsTwins) {
            return false;
        }
        int marker = Math.max(name.lastIndexOf(CuratorNames.LATCH), name.lastIndexOf(CuratorNames.readOrWrite(kind)));
        return endsAt(name, marker, CuratorNames.TWIN);
    }

    /** Whether the name starts like a lock node of this library or of Curator. Any other child may be application data. */
    public static boolean hasKnownPrefix(String name) {
        return KNOWN_PREFIX.matcher(name).lookingAt();
    }

    /** Whether the name starts like those that Curator's recipes create. */
    public static boolean isCurators(String name) {
        return name.startsWith(CURATOR_PREFIX);
    }

    /** Whether this node was created before the other. Compares by subtraction, because sequence numbers wrap around. */
    public boolean isBefore(LockNodeName other) {
        return number - other.number < 0;
    }
}
