package io.fluxkeeper.core.znode;

/** How long a new znode lives and who completes its name. There may be further constants. */
public enum CreateMode {
    /** Stays until it is deleted. */
    PERSISTENT(false, false),
    /** Goes with the session that created it; has no children. */
    EPHEMERAL(true, false),
    /** Stays; its name gets the parent's ten-digit number of creates. */
    PERSISTENT_SEQUENTIAL(false, true),
    /** Goes with its session; its name gets the parent's ten-digit number of creates. */
    EPHEMERAL_SEQUENTIAL(true, true),
    /**
     * Stays until some time after it has had children and has none any more, and is then deleted by the ensemble. One that
     * never had a child stays. An ensemble whose semantics version knows none creates it as {@link #PERSISTENT}.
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
