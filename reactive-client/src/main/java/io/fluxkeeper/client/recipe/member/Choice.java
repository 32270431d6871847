package io.fluxkeeper.client.recipe.member;

/** The load-balancing strategy that picks a service instance for each call. */
public enum Choice {
    /** Picks each instance in turn. */
    ROUND_ROBIN,
    /** Picks a random instance. */
    RANDOM,
    /**
     * Picks the instance with the fewest in-flight calls from this {@link ServicePicker}. Ties are broken round-robin.
     */
    LEAST_LOADED
}
