package io.fluxkeeper.core.protocol;

import java.util.Comparator;
import java.util.function.Function;

/** One of the {@link LoadCounts}, by which clients and paths can be ranked. */
public enum LoadMeasure {
    REQUESTS,
    READS,
    WRITES,
    REJECTED,
    CONNECTS,
    BYTES;

    public long of(LoadCounts counts) {
        return switch (this) {
            case REQUESTS -> counts.requests();
            case READS -> counts.reads();
            case WRITES -> counts.writes();
            case REJECTED -> counts.rejected();
            case CONNECTS -> counts.connects();
            case BYTES -> counts.bytes();
        };
    }

    /** Orders rows by this measure and then by their requests, highest first. */
    public <T> Comparator<T> highestFirst(Function<T, LoadCounts> counts) {
        return Comparator.comparing(counts, Comparator.comparingLong(this::of).thenComparingLong(LoadCounts::requests))
                .reversed();
    }
}
