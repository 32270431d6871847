package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.store.StateTable;
import java.util.List;
import java.util.function.Predicate;

/**
 * A label describes a set of paths: those of one depth that start with the same text. It is a prefix of their sort keys. A sort
 * key is a digit for the depth, the path with U+0001 for each slash, and U+0000. Since no key is a prefix of another, a whole key is
 * the label of one path.
 */
public final class Labels {
    /** Takes the place of the digit in a label that covers all depths. */
    public static final char ANY_DEPTH = '*';

    /** Deeper paths share this depth's digit. */
    private static final int DEPTH_MAX = 8;

    /** Bounds the heap that the label of a block takes. */
    private static final int LENGTH_MAX = 128;

    private static final int SEQUENCE_DIGITS = 10;

    public static final char SLASH = StateTable.SLASH_IN_KEYS;
    static final char END = '\0';

    private Labels() {}

    /** Returns the most specific label that a block with this path can have. */
    static String of(String path) {
        return path.length() + 2 <= LENGTH_MAX ? sortKey(path) : ofPrefix(path, path.length());
    }

    /** Like {@link #of}, but covers all names that differ only in a final sequence number. */
    static String ofSeries(String path) {
        int end = path.length();
        while (path.charAt(end - 1) >= '0' && path.charAt(end - 1) <= '9') {
            end--;
        }
        return path.length() - end < SEQUENCE_DIGITS ? of(path) : ofPrefix(path, end);
    }

    /** Returns the label of the paths that have this one's depth and its first characters. */
    static String ofPrefix(String path, int length) {
        return digitOf(path) + keyOf(path.substring(0, Math.min(length, LENGTH_MAX - 1)));
    }

    /** Returns the form in which a block stores its label. A tier's blocks cover all depths, so its code takes the digit's place. */
    static String stored(Tier tier, String label) {
        return tier == Tier.UNRANKED ? label : tier.code + label.substring(1);
    }

    /** The inverse of {@link #stored}. */
    static String loaded(Tier tier, String stored) {
        return tier == Tier.UNRANKED ? stored : ANY_DEPTH + stored.substring(1);
    }

    public static String sortKey(String path) {
        return digitOf(path) + keyOf(path) + END;
    }

    private static char digitOf(String path) {
        return (char) ('0' + depthOf(path, DEPTH_MAX));
    }

    /** Returns the labels that cover exactly a subtree. */
    static List<String> ofSubtree(String top) {
        return top.length() == 1
                ? List.of(ANY_DEPTH + keyOf(top))
                : List.of(ANY_DEPTH + keyOf(top) + END, ANY_DEPTH + keyOf(top) + SLASH);
    }

    /** Returns a string that sorts in path order. */
    public static String keyOf(String path) {
        return path.replace('/', SLASH);
    }

    public static String pathOf(String key) {
        return key.replace(SLASH, '/');
    }

    /** The depth of a path; 0 for the root. */
    public static int depthOf(String path) {
        return depthOf(path, Integer.MAX_VALUE);
    }

    private static int depthOf(String path, int depthMax) {
        int depth = 0;
        for (int i = path.length() > 1 ? 0 : -1; i >= 0 && depth < depthMax; i = path.indexOf('/', i + 1)) {
            depth++;
        }
        return depth;
    }

    /** The text with which the {@link #keyOf keys} of all of the label's paths start. */
    public static String prefixOf(String label) {
        return label.substring(1, label.length() - (isOnePath(label) ? 1 : 0));
    }

    private static boolean isOnePath(String label) {
        return label.charAt(label.length() - 1) == END;
    }

    /** The deepest path whose subtree contains all of the label's paths. */
    public static String directoryOf(String label) {
        String prefix = prefixOf(label);
        int end = isOnePath(label) ? prefix.length() : prefix.lastIndexOf(SLASH);
        return end <= 0 ? "/" : pathOf(prefix.substring(0, end));
    }

    /** Whether the label's paths include this one. */
    static boolean includesPath(String label, String path) {
        return includes(label, sortKey(path));
    }

    /** Whether the label's paths include all paths of the other label. */
    static boolean includes(String label, String other) {
        return (label.charAt(0) == ANY_DEPTH || label.charAt(0) == other.charAt(0))
                && label.regionMatches(1, other, 1, label.length() - 1);
    }

    /** Whether some path can have both labels. */
    static boolean overlap(String first, String second) {
        char depth = first.charAt(0);
        return (depth == ANY_DEPTH || second.charAt(0) == ANY_DEPTH || depth == second.charAt(0))
                && first.regionMatches(1, second, 1, Math.min(first.length(), second.length()) - 1);
    }

    /** Returns a test for the labels that can have a path at most {@code depth} levels below {@code top}. */
    public static Predicate<String> touching(String top, int depth) {
        int first = depthOf(top, DEPTH_MAX);
        long last = (long) depthOf(top) + depth;
        List<String> subtree = depth == 0 ? List.of(sortKey(top)) : ofSubtree(top);
        return label -> {
            int digit = label.charAt(0) - '0';
            return (label.charAt(0) == ANY_DEPTH || digit >= first && digit <= last)
                    && subtree.stream().anyMatch(part -> overlap(part, label));
        };
    }

    /** Returns a test for the labels that can have an ancestor of a path. */
    public static Predicate<String> above(String path) {
        String key = keyOf(path);
        char depth = digitOf(path);
        return label -> label.charAt(0) <= depth && key.startsWith(prefixOf(label));
    }

    public static int commonLength(String first, String second) {
        int length = 0;
        while (length < first.length() && length < second.length() && first.charAt(length) == second.charAt(length)) {
            length++;
        }
        return length;
    }
}
