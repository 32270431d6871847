package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/** The znode layout of a queue. Elements are consumed in name order. */
record QueueLayout(ZnodePath path) {
    private static final int DUE_DIGITS = 13;
    private static final int PRIORITY_DIGITS = 3;

    /** The marker before the failure count in an element's name. An element that has never failed has no marker. */
    private static final String FAILURES = "-failed-";

    private static final Pattern FAILED_NAME = Pattern.compile(".*" + FAILURES + "(\\d{1,9})");
    private static final Pattern READY_NAME = Pattern.compile("\\d{" + PRIORITY_DIGITS + "}-.*");
    private static final Pattern LATER_NAME =
            Pattern.compile("\\d{" + DUE_DIGITS + "}-\\d{" + PRIORITY_DIGITS + "}-.*");

    ZnodePath ready() {
        return path.child("ready");
    }

    /** The parent of delayed elements that are not due yet. */
    ZnodePath delayed() {
        return path.child("later");
    }

    /** The parent of the claims: one ephemeral znode per element being consumed, with the element's name. */
    ZnodePath claims() {
        return path.child("claims");
    }

    /** The parent of dead-lettered elements, each with a child that holds the reason. */
    ZnodePath failed() {
        return path.child("failed");
    }

    /** The path prefix of a new element; the service appends the sequence number. */
    String readyPath(int priority) {
        return ready().value() + "/" + digits(priority, PRIORITY_DIGITS) + "-";
    }

    String delayedPath(long dueMillis, int priority) {
        return delayed().value() + "/" + digits(dueMillis, DUE_DIGITS) + "-" + digits(priority, PRIORITY_DIGITS) + "-";
    }

    /**
     * The path of an element that is waiting for a retry. The path contains the element's name, so the element returns
     * to its original position in the queue when the retry is due.
     */
    ZnodePath delayedPath(long dueMillis, String name) {
        return delayed().child(digits(dueMillis, DUE_DIGITS) + "-" + name);
    }

    /**
     * Returns the element's name after one more failure.
     *
     * @param created the element's czxid
     */
    static String nameAfterFailure(String name, Zxid created) {
        int failures = failures(name);
        String first = failures == 0
                ? name + "-" + Long.toHexString(created.value())
                : name.substring(0, name.lastIndexOf(FAILURES));
        return first + FAILURES + (failures + 1);
    }

    /** Parses the failure count from an element's name. */
    static int failures(String name) {
        Matcher failed = FAILED_NAME.matcher(name);
        return failed.matches() ? Integer.parseInt(failed.group(1)) : 0;
    }

    /**
     * Returns the name under which a retried element returns to the ready queue. Returns null for an element that was
     * added with a delay and has not failed, because it has no earlier position.
     */
    static @Nullable String readyNameForRetry(String laterName) {
        return failures(laterName) == 0 ? null : laterName.substring(DUE_DIGITS + 1);
    }

    private static String digits(long number, int length) {
        return String.format(Locale.ROOT, "%0" + length + "d", number);
    }

    /** The znode that holds a failed element's reason. */
    static ZnodePath reason(ZnodePath failed) {
        return failed.child("reason");
    }

    /** Whether the name is that of a delayed element, as opposed to a manually created znode. */
    static boolean isDelayedName(String name) {
        return LATER_NAME.matcher(name).matches();
    }

    static long dueMillis(String laterName) {
        return Long.parseLong(laterName.substring(0, DUE_DIGITS));
    }

    /** Parses the priority from the name of a ready or failed element; the default if the name has none. */
    static int readyPriority(String readyName) {
        return READY_NAME.matcher(readyName).matches()
                ? Integer.parseInt(readyName.substring(0, PRIORITY_DIGITS))
                : SharedQueue.USUAL_PRIORITY;
    }

    static int priority(String laterName) {
        return Integer.parseInt(laterName.substring(DUE_DIGITS + 1, DUE_DIGITS + 1 + PRIORITY_DIGITS));
    }

    /**
     * The wall-clock time, read from the Reactor scheduler that also times the delays. A test that replaces this
     * scheduler therefore controls both.
     */
    static long nowMillis() {
        return Schedulers.parallel().now(TimeUnit.MILLISECONDS);
    }
}
