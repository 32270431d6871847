package io.fluxkeeper.server.loop;

import java.time.Duration;

/** Holds the scrubber's settings under the name that {@code ServerConfig} has released. */
public final class ScrubSchedule {
    private ScrubSchedule() {}

    /**
     * How often and how fast to scrub.
     *
     * @param interval the delay from startup, or from the end of a pass, to the next pass; zero disables scrubbing
     * @param bytesPerSecond the maximum read rate
     */
    public record Settings(Duration interval, long bytesPerSecond) {
        public static final Settings DEFAULT = new Settings(Duration.ofMinutes(10), 8 << 20);
    }
}
