package io.fluxkeeper.core.layout;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.RecipeOperation;
import org.jspecify.annotations.Nullable;

/**
 * Builds and parses the names of queue elements. A new element has its priority and a sequence number: {@code 500-0000000007}.
 * Its first failure appends its czxid, which keeps the name unique, and each failure updates a count at the end:
 * {@code 500-0000000007-100000000a2-failed-2}. An {@link Avoidance} may precede the count. A delayed element's name starts with its due time.
 */
public final class ElementName {
    /** The longest name that can be claimed, since a claim repeats it. The names built here stay below 160 characters. */
    public static final int CHARACTERS_MAX = 256;

    private static final int DUE_DIGITS = 13;
    private static final int PRIORITY_DIGITS = 3;
    private static final int FAILURE_DIGITS_MAX = 9;
    private static final String FAILURES = "-failed-";

    private ElementName() {}

    /** Returns why an element cannot have this name; null if it can. The text is part of replicated replies. */
    public static @Nullable String violation(String name) {
        return name.length() <= CHARACTERS_MAX
                ? null
                : "the name of a queue element must have at most " + CHARACTERS_MAX + " characters, not "
                        + name.length();
    }

    /** The name of a new element, without the sequence number. */
    public static String prefix(int priority) {
        return digits(priority, PRIORITY_DIGITS) + "-";
    }

    /** The name of an element while it is delayed. */
    public static String delayed(long dueMillis, String name) {
        return digits(dueMillis, DUE_DIGITS) + "-" + name;
    }

    /** Whether the name is that of a delayed element, as opposed to a manually created znode. */
    public static boolean isDelayed(String name) {
        return name.length() > DUE_DIGITS + 1 && startsWithNumber(name, DUE_DIGITS);
    }

    public static long dueMillis(String delayed) {
        return Long.parseLong(delayed, 0, DUE_DIGITS, 10);
    }

    /** Removes the due time. A retried element returns to its position under that name; any other gets a new number. */
    public static String undelayed(String delayed) {
        return delayed.substring(DUE_DIGITS + 1);
    }

    /** The priority of a ready or failed element; the default if its name has none. */
    public static int priority(String name) {
        return startsWithNumber(name, PRIORITY_DIGITS)
                ? Integer.parseInt(name, 0, PRIORITY_DIGITS, 10)
                : RecipeOperation.Enqueue.USUAL_PRIORITY;
    }

    public static int failures(String name) {
        int at = name.lastIndexOf('-') + 1;
        boolean counted = name.startsWith(FAILURES, at - FAILURES.length())
                && at < name.length()
                && name.length() - at <= FAILURE_DIGITS_MAX
                && isNumber(name, at, name.length());
        return counted ? Integer.parseInt(name, at, name.length(), 10) : 0;
    }

    /**
     * Returns the element's name after one more failure.
     *
     * @param created the element's czxid
     */
    public static String afterFailure(String name, Zxid created, Avoidance avoidance) {
        int failures = failures(name);
        String first = failures == 0
                ? name + "-" + Long.toHexString(created.value())
                : Avoidance.removeFrom(name.substring(0, name.lastIndexOf(FAILURES)));
        return first + avoidance.text() + FAILURES + (failures + 1);
    }

    /** The element's name before its first failure. */
    public static String original(String name) {
        if (failures(name) == 0) {
            return name;
        }
        String first = Avoidance.removeFrom(name.substring(0, name.lastIndexOf(FAILURES)));
        int czxidAt = first.lastIndexOf('-');
        return czxidAt < 0 ? first : first.substring(0, czxidAt);
    }

    /** Returns the name under which an element waits for the retry that a consumer has asked for. */
    public static String forRetry(RecipeOperation.Finish retry, Zxid created, String consumer, long nowMillis) {
        long due = nowMillis + retry.delayMillis();
        Avoidance avoidance = retry.avoidMillis() == 0
                ? Avoidance.NONE
                : Avoidance.in(retry.element()).and(consumer, due + retry.avoidMillis());
        return delayed(due, afterFailure(retry.element(), created, avoidance));
    }

    private static boolean startsWithNumber(String name, int digits) {
        return name.length() > digits && name.charAt(digits) == '-' && isNumber(name, 0, digits);
    }

    private static boolean isNumber(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    private static String digits(long number, int length) {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, length - digits.length())) + digits;
    }
}
