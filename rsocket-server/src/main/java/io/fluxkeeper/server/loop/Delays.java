package io.fluxkeeper.server.loop;

/**
 * Recent stalls that may have delayed requests on this peer.
 *
 * @param turns slow iterations of the replica loop, each measured from when it was scheduled
 * @param appends slow journal appends, including their fsync
 */
public record Delays(StallHistory turns, StallHistory appends) {
    public Delays() {
        this(new StallHistory(), new StallHistory());
    }
}
