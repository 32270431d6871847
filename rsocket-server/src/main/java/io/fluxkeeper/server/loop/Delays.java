package io.fluxkeeper.server.loop;

/**
 * What held up requests at this peer.
 *
 * @param turns of the replica, each from when it was due
 * @param appends to the journal, with their fsync
 */
public record Delays(LongSpans turns, LongSpans appends) {
    public Delays() {
        this(new LongSpans(), new LongSpans());
    }
}
