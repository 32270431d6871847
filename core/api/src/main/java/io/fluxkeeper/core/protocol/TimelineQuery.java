package io.fluxkeeper.core.protocol;

import org.jspecify.annotations.Nullable;

/**
 * Selects the rows of a {@link PastTimeline}. Times are compared with the leader's clock.
 *
 * @param fromMillis the earliest time; null for the oldest that is kept
 * @param toMillis the latest time; null for now
 * @param folded whether steady activity is folded into a few rows; otherwise each of its runs has a row
 */
public record TimelineQuery(
        @Nullable Long fromMillis, @Nullable Long toMillis, boolean folded) {
    /** The whole past, with steady activity folded. */
    public static final TimelineQuery FOLDED = new TimelineQuery(null, null, true);

    public TimelineQuery {
        if (fromMillis != null && toMillis != null && fromMillis > toMillis) {
            throw new IllegalArgumentException("the start of a timeline must not be later than its end");
        }
    }

    /** Whether any part of this interval is selected. */
    public boolean overlaps(long startMillis, long endMillis) {
        return (fromMillis == null || endMillis >= fromMillis) && (toMillis == null || startMillis <= toMillis);
    }
}
