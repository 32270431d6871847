package io.fluxkeeper.server.load;

import org.jspecify.annotations.Nullable;

/**
 * One sampled request.
 *
 * @param rank a uniform random number below 1, divided by the request's weight; the lowest ranks are kept
 * @param weight the request's rough cost, relative to a small read
 * @param nanos when the request was answered
 */
record Sample(
        double rank,
        double weight,
        long nanos,
        SampledClient client,
        LoadRequest.Kind kind,
        @Nullable SampledPath path,
        long bytes,
        boolean rejected) {}
