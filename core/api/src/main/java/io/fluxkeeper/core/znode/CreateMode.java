package io.fluxkeeper.core.znode;

/** The lifetime of a new znode, and whether its name gets a sequence number. Future versions may add constants. */
public enum CreateMode {
    /** Exists until it is deleted. */
    PERSISTENT(false, false),
    /** Deleted when the session that created it ends. Cannot have children. */
    EPHEMERAL(true, false),
    /**
     * A persistent znode whose name gets a ten-digit sequence number. The number counts the children created under the
     * parent.
     */
    PERSISTENT_SEQUENTIAL(false, true),
    /**
     * An ephemeral znode whose name gets a ten-digit sequence number. The number counts the children created under the
     * parent.
     */
    EPHEMERAL_SEQUENTIAL(true, true),
    /**
     * Deleted by the ensemble some time after its last child is deleted. A container that never had a child is kept.
     */
    CONTAINER(false, false);

    private final boolean ephemeral;
    private final boolean sequential;

    CreateMode(boolean ephemeral, boolean sequential) {
        this.ephemeral = ephemeral;
        this.sequential = sequential;
    }

    public boolean isEphemeral() {
        return ephemeral;
    }

    public boolean isSequential() {
        return sequential;
    }
}
