package io.fluxkeeper.client.support;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.SessionExpiredException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Whether a client can keep its local copies current. It cannot once it has ended, or while the peers reject it. An outage does not
 * count, because the client repairs that by itself. Updated on the client's event loop, and read on any thread.
 */
public final class ClientAccess {
    private volatile @Nullable Throwable cause;
    private volatile Sinks.Empty<Void> loss = Sinks.empty();

    public void onLost(Throwable why) {
        if (cause != null) {
            loss = Sinks.empty(); // later subscribers get the latest cause
        }
        cause = why;
        loss.tryEmitError(why);
    }

    public void onAccepted() {
        if (cause != null) {
            loss = Sinks.empty();
            cause = null;
        }
    }

    boolean isLost() {
        return cause != null;
    }

    /** Fails with the cause as soon as the client has no access, and never completes. */
    public <T> Mono<T> loss() {
        return Mono.defer(() -> loss.asMono()).then(Mono.never());
    }

    /** @throws IllegalStateException if the client has no access */
    public void require(String copy) {
        Throwable why = cause;
        if (why instanceof SessionExpiredException) {
            throw CopyState.notCurrent(copy, why, "Connect a new client, or build it without singleSession()");
        } else if (why instanceof ClientClosedException) {
            throw CopyState.notCurrent(copy, why, "Create it again with an open client");
        } else if (why != null) {
            throw CopyState.notCurrent(copy, why, "It recovers once the peers accept the client's credentials");
        }
    }
}
