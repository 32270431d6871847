package io.fluxkeeper.client.support;

import io.fluxkeeper.client.ClientClosedException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Keeps a local copy of znodes from answering with a value that it is not keeping current. Thread-safe. */
public final class CopyState {
    private enum Phase {
        LOADING,
        CURRENT,
        DENIED,
        ENDED
    }

    /** @param cause null unless an error has led to the phase */
    private record State(Phase phase, @Nullable Throwable cause) {}

    private static final State CURRENT = new State(Phase.CURRENT, null);

    private final String name;
    private final ClientAccess access;
    private volatile State state = new State(Phase.LOADING, null);

    /** Completes when the first load has ended, with any outcome. */
    private final Sinks.Empty<Void> settled = Sinks.empty();

    /** @param name begins the messages, such as "the cache of /config" */
    public CopyState(String name, ClientAccess access) {
        this.name = name;
        this.access = access;
    }

    public void onLoaded() {
        enter(CURRENT);
    }

    /** Suspends the copy until its next load if the failure is a missing permission. */
    public void onFailure(Throwable failure) {
        if (Permissions.isDenied(failure)) {
            enter(new State(Phase.DENIED, failure));
        }
    }

    /** @param why null if the application has closed the copy */
    public void onEnded(@Nullable Throwable why) {
        enter(new State(Phase.ENDED, why));
    }

    /** Ends the copy because its observation has completed, which it does when the client closes. */
    public void onClientClosed() {
        onEnded(new ClientClosedException());
    }

    private void enter(State next) {
        synchronized (this) {
            if (state.phase() != Phase.ENDED) {
                state = next;
            }
        }
        settled.tryEmitEmpty();
    }

    /** Emits the copy once it is current. Fails with the cause if it cannot be, and is empty if the copy is closed. */
    public <T> Mono<T> ready(T copy) {
        return FatalErrors.guard(Mono.firstWithSignal(access.loss(), settled.asMono())
                .then(Mono.defer(() -> {
                    State now = state;
                    Throwable cause = now.cause();
                    return cause != null
                            ? Mono.error(cause)
                            : now.phase() == Phase.CURRENT ? Mono.just(copy) : Mono.empty();
                })));
    }

    /** @throws IllegalStateException unless the copy is being kept current */
    public void requireCurrent() {
        boolean loading = state.phase() == Phase.LOADING;
        requireFollowed();
        if (loading) {
            throw new IllegalStateException(name + " has not been loaded yet. Wait for ready() before you read it");
        }
    }

    /** Like {@link #requireCurrent}, for a copy whose user has named a value for the time until it is loaded. */
    public void requireFollowed() {
        access.require(name);
        State now = state;
        Throwable cause = now.cause();
        if (cause != null) {
            throw now.phase() == Phase.DENIED ? denied(name, cause) : notCurrent(name, cause, "Create it again");
        } else if (now.phase() == Phase.ENDED) {
            throw new IllegalStateException(name + " is closed. Read it before close(), or create it again");
        }
    }

    public static IllegalStateException denied(String copy, Throwable cause) {
        return notCurrent(copy, cause, "It recovers once the ACL grants READ");
    }

    static IllegalStateException notCurrent(String copy, Throwable cause, String remedy) {
        return new IllegalStateException(copy + " is not up to date: " + cause.getMessage() + ". " + remedy, cause);
    }
}
