package io.fluxkeeper.core.timeout;

import java.time.Duration;

/** The one limit on waiting in real time, for the tests of all modules. */
public final class Waits {
    /**
     * The limit of every wait for something that must happen. It only ends a hang, so a busy machine must not reach it.
     * {@code -Dtest.waitSeconds} changes it.
     */
    public static final Duration SOON = Duration.ofSeconds(Long.getLong("test.waitSeconds", 120));

    /** A value for a timeout of the product that must not fire while a test waits. */
    public static final Duration NEVER = SOON.multipliedBy(2);

    private Waits() {}
}
