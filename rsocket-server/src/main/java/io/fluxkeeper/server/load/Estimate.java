package io.fluxkeeper.server.load;

/**
 * A sample, scaled up to the requests that were not kept.
 *
 * @param requests the number of requests that the sample stands for; 1 if it was certain to be kept
 */
record Estimate(Sample sample, double requests) {
    /** The rough cost of those requests, for choosing the busiest client of a path or the busiest path of a client. */
    double weight() {
        return requests * sample.weight();
    }
}
