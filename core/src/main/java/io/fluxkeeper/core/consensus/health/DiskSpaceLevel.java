package io.fluxkeeper.core.consensus.health;

/** How much free disk space a peer has. With less space, it accepts fewer kinds of write. */
public enum DiskSpaceLevel {
    PLENTY,
    /** Below the configured minimum. The peer rejects client writes that can wait, but still replicates its leader. */
    LOW,
    /** So low that the peer also stops replicating its leader, because it could not restart on a full disk. */
    NONE
}
