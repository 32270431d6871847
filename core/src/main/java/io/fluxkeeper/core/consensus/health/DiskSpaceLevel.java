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
    NONE;

    /**
     * The level that follows this one at that much free space. To avoid flapping, the level improves only when free space has risen
     * 25% above the threshold at which the level got worse.
     */
    public DiskSpaceLevel next(long freeBytes, long freeBytesMin) {
        long half = freeBytesMin / 2;
        if (freeBytes < (this == NONE ? half + half / 4 : half)) {
            return NONE;
        }
        return freeBytes < (this == PLENTY ? freeBytesMin : freeBytesMin + freeBytesMin / 4) ? LOW : PLENTY;
    }
}
