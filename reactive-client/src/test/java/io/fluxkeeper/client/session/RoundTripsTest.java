package io.fluxkeeper.client.session;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundTripsTest {
    private static final RoundTrips NEAR = new RoundTrips(MICROSECONDS.toNanos(900), MICROSECONDS.toNanos(1_000));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "another zone, 3000, 3200, true",
        "another continent with some jitter, 100000, 103000, true",
        "another zone that a busy machine times, 42000, 50000, true",
        "hardly farther, 1900, 1950, false",
        "busy, 3000, 9000, false",
        "overloaded, 100000, 140000, false"
    })
    void onlyASteadyDelayMakesAPeerFar(String kind, long shortestMicros, long medianMicros, boolean far) {
        RoundTrips other = new RoundTrips(MICROSECONDS.toNanos(shortestMicros), MICROSECONDS.toNanos(medianMicros));

        assertThat(NEAR.isClearlyNearerThan(other)).as(kind).isEqualTo(far);
    }
}
