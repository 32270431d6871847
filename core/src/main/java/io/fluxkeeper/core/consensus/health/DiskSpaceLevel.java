package io.fluxkeeper.core.consensus.health;

/** How much free disk space a peer has. With less space, it accepts fewer kinds of write. */
public enum DiskSpaceLevel {
    PLENTY,
    /**
     * Free disk space is below the configured minimum. The peer rejects non-urgent client writes, but still accepts its
     * leader's entries.
     */
    LOW,
    /**
     * The disk is almost full. The peer also stops accepting its leader's entries, because the peer needs some free
     * space to be able to restart.
     */
    NONE
}
