package io.fluxkeeper.core.layout;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * The directories of a queue. {@link ElementName} describes the names in them.
 *
 * @param ready the elements that are due, including the claimed ones; they are consumed in name order
 * @param delayed the elements that are not due yet
 * @param claims an ephemeral znode per claimed element, with the element's name, and the consumer's name as data
 * @param failed the dead letters, each with a child that holds the reason
 * @param consumers an ephemeral znode per consumer
 */
public record QueueLayout(
        ZnodePath path, ZnodePath ready, ZnodePath delayed, ZnodePath claims, ZnodePath failed, ZnodePath consumers) {
    /** The data of a directory whose elements get long sequence numbers. */
    public static final String LONG_NUMBERS = "long sequence numbers";

    /** Precedes a long sequence number, so that it sorts after all 32-bit numbers. */
    public static final String LONG_NUMBER_PREFIX = "z";

    /** A {@code cversion} counts deletes as well as creates, so it exceeds this before the sequence counter overflows. */
    private static final int CHILD_CHANGES_MAX = Integer.MAX_VALUE - (1 << 20);

    private static final String READY = "ready";
    private static final String CLAIMS = "claims";

    public static QueueLayout of(ZnodePath path) {
        return new QueueLayout(
                path,
                path.child(READY),
                path.child("later"),
                path.child(CLAIMS),
                path.child("failed"),
                path.child("consumers"));
    }

    /** A test without allocation, which every path in {@link #ready} or {@link #claims} passes. */
    public static boolean mayBeElementOrClaim(String path) {
        int end = path.lastIndexOf('/');
        return path.startsWith(READY, end - READY.length()) || path.startsWith(CLAIMS, end - CLAIMS.length());
    }

    /** The directory in which Java consumers count the starts of elements that are delivered again. */
    public ZnodePath starts() {
        return path.child("starts");
    }

    /** The directories that every queue has. */
    public List<ZnodePath> required() {
        return List.of(ready, delayed, claims);
    }

    /** The znode that holds a failed element's reason. */
    public static ZnodePath reason(ZnodePath failed) {
        return failed.child("reason");
    }

    /** The name of the consumer with this token. */
    public static String consumerName(Zxid token) {
        return Long.toHexString(token.value());
    }

    /**
     * Whether new elements in this directory get long sequence numbers. A queue starts with the directory's 32-bit counter,
     * which older producers also use, and switches before that overflows. The switch is recorded in the directory's data,
     * because the {@code cversion} eventually wraps around.
     */
    public static boolean needsLongNumbers(Stat directory) {
        return directory.dataLength() > 0 || Integer.compareUnsigned(directory.cversion(), CHILD_CHANGES_MAX) > 0;
    }
}
