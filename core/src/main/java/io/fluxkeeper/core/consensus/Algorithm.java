package io.fluxkeeper.core.consensus;

import java.util.Optional;

/**
 * The consensus algorithms that implement {@link AtomicBroadcast}. All peers of an ensemble use the same one, and it
 * cannot be changed.
 */
public enum Algorithm {
    ZAB("zab"),
    MULTI_PAXOS("multi-paxos");

    private final String text;

    Algorithm(String text) {
        this.text = text;
    }

    /** Parses an algorithm's name; empty if it is unknown. */
    public static Optional<Algorithm> of(String text) {
        for (Algorithm algorithm : values()) {
            if (algorithm.text.equals(text)) {
                return Optional.of(algorithm);
            }
        }
        return Optional.empty();
    }

    /** The name used in the configuration, in data directories and between peers. */
    @Override
    public String toString() {
        return text;
    }
}
