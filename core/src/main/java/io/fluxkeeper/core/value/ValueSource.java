package io.fluxkeeper.core.value;

import io.fluxkeeper.core.Invariant;

/**
 * Gives the bytes of values without waiting. An array may be <em>filled later</em>: put it into an answer or a message and do
 * not look into it. Whoever provides the source holds that back until the array is filled.
 */
@FunctionalInterface
public interface ValueSource {
    /** Of a state that nobody reads large values from. */
    ValueSource NONE = (name, from, to) -> {
        throw new Invariant.Broken("nobody is there to read " + name);
    };

    /** Nobody changes the array. */
    byte[] partOf(ValueName name, int from, int to);

    default byte[] bytesOf(ValueName name) {
        return partOf(name, 0, name.length());
    }
}
