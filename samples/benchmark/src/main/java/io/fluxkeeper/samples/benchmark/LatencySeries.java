package io.fluxkeeper.samples.benchmark;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The longest latency among the requests that were due in each second.
 *
 * @param startMillis the start of the first second, in milliseconds since 1970
 */
record LatencySeries(long startMillis, AtomicLongArray nanos) {
    void add(int second, long latencyNanos) {
        nanos.accumulateAndGet(second, latencyNanos, Math::max);
    }

    long endMillis() {
        return startMillis + 1_000L * nanos.length();
    }

    static LatencySeries parse(String text) {
        long[] numbers =
                Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        return new LatencySeries(numbers[0], new AtomicLongArray(Arrays.copyOfRange(numbers, 1, numbers.length)));
    }

    @Override
    public String toString() {
        return startMillis
                + IntStream.range(0, nanos.length())
                        .mapToObj(second -> " " + nanos.get(second))
                        .collect(Collectors.joining());
    }
}
