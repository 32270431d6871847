package io.fluxkeeper.client.recipe.member;

/** The load-balancing strategy that picks a service instance for each call. */
public enum Choice {
    /** Each instance in turn. */
    ROUND_ROBIN,
    /** A random instance. */
    RANDOM,
    /** The instance with the fewest in-flight calls from this {@link ServicePicker}. Ties are broken round-robin. */
    LEAST_LOADED
}
