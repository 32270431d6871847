package io.fluxkeeper.samples.liveconfig;

import org.jspecify.annotations.Nullable;

/** The application's typed configuration. Each field maps to a znode, whose data must be valid for the field's type. */
record Settings(String greeting, Limits limits, boolean maintenance) {
    /** The path of the configuration's root znode. */
    static final String PATH = Board.ROOT + "/settings";

    private static final int REQUESTS_MAX = 10_000;

    Settings(@Nullable String greeting, @Nullable Limits limits, boolean maintenance) {
        if (greeting == null || greeting.isBlank()) {
            throw new IllegalArgumentException("the setting 'greeting' is missing");
        }
        if (limits == null) {
            throw new IllegalArgumentException("the setting 'limits' is missing");
        }
        this.greeting = greeting;
        this.limits = limits;
        this.maintenance = maintenance;
    }

    /**
     * The application's limits.
     *
     * @param requests the maximum number of requests per second
     */
    record Limits(int requests, int connections) {
        Limits {
            if (requests < 1 || requests > REQUESTS_MAX) {
                throw new IllegalArgumentException(
                        "limits/requests must be 1 to " + REQUESTS_MAX + ", not " + requests);
            }
        }
    }
}
