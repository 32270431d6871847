package io.fluxkeeper.core.protocol;

import java.util.List;

/**
 * What happened in a subtree. It covers what the undo log holds: creates and ephemeral znodes are missing, and a znode that is
 * written all the time counts about once a minute.
 *
 * @param events the latest and the largest events, newest first. Folded rows come last
 * @param omitted the number of further events, which a narrower query lists
 * @param stepMillis the length of a bucket
 * @param buckets the deletes and changes over time, oldest first, without empty buckets
 */
public record PastTimeline(List<PastEvent> events, int omitted, long stepMillis, List<Bucket> buckets) {
    /** @param timeMillis the start of the bucket */
    public record Bucket(long timeMillis, long changes, long deletes) {}

    public PastTimeline withEvents(List<PastEvent> others) {
        return new PastTimeline(others, omitted, stepMillis, buckets);
    }
}
