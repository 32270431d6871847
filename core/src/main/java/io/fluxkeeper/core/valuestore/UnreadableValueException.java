package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.value.ValueName;
import java.io.IOException;

/** A running peer has found that a value is not on its disk as it was written. It stops; its next start finds the same. */
public final class UnreadableValueException extends IOException {
    private static final long serialVersionUID = 1L;

    public UnreadableValueException(ValueName name) {
        super(
                name
                        + " are damaged or missing on the disk; start this peer again, and it copies the state from the others");
    }
}
