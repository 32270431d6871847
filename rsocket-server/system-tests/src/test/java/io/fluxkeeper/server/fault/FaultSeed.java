package io.fluxkeeper.server.fault;

/** The seed that selects the victims and faults of tests with real peers. It does not determine their timing. */
public final class FaultSeed {

    /** Fixed, unless {@code -Dfault.seed=N} is given, as {@code .ci/long} does. */
    public static final long VALUE = Long.getLong("fault.seed", 1);

    private FaultSeed() {}
}
