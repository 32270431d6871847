package io.fluxkeeper.link;

/**
 * Adds up what the subscriber of one RSocket stream has requested. RSocket-Java silently stops sending {@code REQUEST_N} once that sum
 * reaches {@link Integer#MAX_VALUE} (its issue 1110), so a stream without an end must be replaced before then. Not thread-safe.
 */
public final class DemandLimit {
    /** The reason to give for replacing the stream. */
    public static final String REACHED = "the stream has carried as many items as RSocket-Java allows, and is reopened";

    private long requested;

    /** Counts the demand, and returns whether the stream can carry it. */
    public boolean admits(int items) {
        requested += items;
        return requested < Integer.MAX_VALUE;
    }
}
