package io.fluxkeeper.core.consensus.health;

/** How much free disk space a peer has. With less space, it accepts fewer kinds of write. */
public enum DiskSpaceLevel {
    PLENTY,
    /**
     * Below the configured minimum. The peer rejects client writes that can wait, but still accepts its leader's
     * entries.
     */
    LOW,
    /**
     * The disk is almost full. The peer also stops accepting its leader's entries, because the peer needs some free
     * space to be able to restart.
     */
    NONE
}
