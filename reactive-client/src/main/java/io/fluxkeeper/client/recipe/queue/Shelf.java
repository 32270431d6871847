package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/** Where a queue keeps what. The order of names is the order in which elements are taken. */
record Shelf(ZnodePath path) {
    private static final int DUE_DIGITS = 13;
    private static final int PRIORITY_DIGITS = 3;

    /** What names have before the number of failures; those without any do not have it. */
    private static final String FAILURES = "-failed-";

    private static final Pattern FAILED_NAME = Pattern.compile(".*" + FAILURES + "(\\d{1,9})");
    private static final Pattern READY_NAME = Pattern.compile("\\d{" + PRIORITY_DIGITS + "}-.*");
    private static final Pattern LATER_NAME =
            Pattern.compile("\\d{" + DUE_DIGITS + "}-\\d{" + PRIORITY_DIGITS + "}-.*");

    ZnodePath ready() {
        return path.child("ready");
    }

    /** Elements whose time has not come. */
    ZnodePath later() {
        return path.child("later");
    }

    /** Of each element that is being consumed an ephemeral znode of its name. */
    ZnodePath claims() {
        return path.child("claims");
    }

    /** Elements that were given up, each with a child that says why. */
    ZnodePath failed() {
        return path.child("failed");
    }

    /** Without the number that the service adds. */
    String readyPlace(int priority) {
        return ready().value() + "/" + digits(priority, PRIORITY_DIGITS) + "-";
    }

    String laterPlace(long dueMillis, int priority) {
        return later().value() + "/" + digits(dueMillis, DUE_DIGITS) + "-" + digits(priority, PRIORITY_DIGITS) + "-";
    }

    /** Of an element that waits for its next attempt. Its name keeps its place in the order, and comes only once. */
    ZnodePath laterPlace(long dueMillis, String name) {
        return later().child(digits(dueMillis, DUE_DIGITS) + "-" + name);
    }

    /** The name of an element after one more failure. @param created the transaction that created it */
    static String afterFailure(String name, Zxid created) {
        int failures = failures(name);
        String first = failures == 0
                ? name + "-" + Long.toHexString(created.value())
                : name.substring(0, name.lastIndexOf(FAILURES));
        return first + FAILURES + (failures + 1);
    }

    /** How often the work on an element has failed, as its name says. */
    static int failures(String name) {
        Matcher failed = FAILED_NAME.matcher(name);
        return failed.matches() ? Integer.parseInt(failed.group(1)) : 0;
    }

    /** The name that an element had before it had to wait; null if it never had one. */
    static @Nullable String nameBefore(String laterName) {
        return failures(laterName) == 0 ? null : laterName.substring(DUE_DIGITS + 1);
    }

    private static String digits(long number, int length) {
        return String.format(Locale.ROOT, "%0" + length + "d", number);
    }

    /** Where the reason is told why an element has failed. */
    static ZnodePath reason(ZnodePath failed) {
        return failed.child("reason");
    }

    /** Whether it is the name of a delayed element, and not of something that was left there by hand. */
    static boolean isLaterName(String name) {
        return LATER_NAME.matcher(name).matches();
    }

    static long dueMillis(String laterName) {
        return Long.parseLong(laterName.substring(0, DUE_DIGITS));
    }

    /** Of an element that is or was ready; the usual one for a name that does not tell it. */
    static int readyPriority(String readyName) {
        return READY_NAME.matcher(readyName).matches()
                ? Integer.parseInt(readyName.substring(0, PRIORITY_DIGITS))
                : SharedQueue.USUAL_PRIORITY;
    }

    static int priority(String laterName) {
        return Integer.parseInt(laterName.substring(DUE_DIGITS + 1, DUE_DIGITS + 1 + PRIORITY_DIGITS));
    }

    /** The time of day by the clock that times the waits, which tests may replace. */
    static long nowMillis() {
        return Schedulers.parallel().now(TimeUnit.MILLISECONDS);
    }
}
