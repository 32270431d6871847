package io.fluxkeeper.client.recipe;

import org.jspecify.annotations.Nullable;

/**
 * Fails the work on a queue element or a task permanently: the job is set aside at once, whatever attempts it has left. Throw or emit
 * it for a job that can never succeed, such as an invalid order. It also takes effect as the cause of another exception.
 */
public class DoNotRetryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DoNotRetryException(String reason) {
        super(reason);
    }

    public DoNotRetryException(Throwable cause) {
        super(cause);
    }

    public DoNotRetryException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
