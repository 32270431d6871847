package io.fluxkeeper.core.znode;

/** The lifetime of a new znode, and whether its name gets a sequence number. Future versions may add constants. */
public enum CreateMode {
    /** Exists until it is deleted. */
    PERSISTENT(false, false),
    /** Deleted when the session that created it ends. Cannot have children. */
    EPHEMERAL(true, false),
    /** Persistent, with the parent's ten-digit create counter appended to the name. */
    PERSISTENT_SEQUENTIAL(false, true),
    /** Ephemeral, with the parent's ten-digit create counter appended to the name. */
    EPHEMERAL_SEQUENTIAL(true, true),
    /**
     * Deleted by the ensemble some time after its last child is deleted. A container that never had a child is kept. If
     * the ensemble's semantics version does not support containers, the znode is created as {@link #PERSISTENT}.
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
