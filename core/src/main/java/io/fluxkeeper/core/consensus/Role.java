package io.fluxkeeper.core.consensus;

/** A peer's current role in its ensemble. The names are ZooKeeper's. */
public enum Role {
    LOOKING,
    FOLLOWING,
    LEADING
}
