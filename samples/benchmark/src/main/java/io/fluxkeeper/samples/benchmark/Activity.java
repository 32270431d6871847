package io.fluxkeeper.samples.benchmark;

/**
 * A span of one server's background work, in milliseconds since 1970.
 *
 * @param server the server's index, from 0
 * @param share how much of the span the work took, from 0 to 1; 1 if that is unknown
 */
record Activity(Kind kind, int server, long fromMillis, long toMillis, double share) {
    enum Kind {
        SCRUBBER("scrubber"),
        BACKUP("backup"),
        CHECKPOINT("checkpoint, snapshot"),
        GC_PAUSE("GC pause"),
        FULL_GC("full collection");

        final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    long millis() {
        return toMillis - fromMillis;
    }
}
