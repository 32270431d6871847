package io.fluxkeeper.client.recipe.lock;

import java.util.concurrent.TimeoutException;

/**
 * The lock was still held when {@link LockSpec#waitAtMost} ran out, so the work has not started. A plain {@link TimeoutException}
 * means that the service did not respond, or comes from the work itself.
 */
public final class LockBusyException extends TimeoutException {
    private static final long serialVersionUID = 1L;

    public LockBusyException(String message) {
        super(message);
    }
}
