package io.fluxkeeper.core;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a server in the ensemble, like ZooKeeper's {@code myid}.
 *
 * @param value 1 to 255
 */
public record PeerId(@JsonValue int value) implements Comparable<PeerId> {
    public static final int MAX = 255;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public PeerId {
        if (value < 1 || value > MAX) {
            throw new IllegalArgumentException("a peer id must be between 1 and " + MAX + ", not " + value);
        }
    }

    @Override
    public int compareTo(PeerId other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }

    /**
     * Implemented explicitly for speed: every write calls this method, and a record's generated {@code equals} is slow
     * until the JIT has fully compiled it.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PeerId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return value;
    }
}
