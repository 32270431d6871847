package io.fluxkeeper.core.store;

import java.io.IOException;

/** The stored state is corrupt. It must never be served, and must be repaired from another peer. */
public final class DamagedStateException extends IOException {
    private static final long serialVersionUID = 1L;

    public DamagedStateException(String message) {
        super(message);
    }
}
