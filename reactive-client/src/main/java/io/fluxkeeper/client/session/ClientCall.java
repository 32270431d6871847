package io.fluxkeeper.client.session;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.RetryableException;
import io.fluxkeeper.client.connection.Exchange;
import io.fluxkeeper.client.connection.ReplyHandler;
import io.fluxkeeper.client.connection.StreamErrors;
import io.fluxkeeper.core.protocol.Routes;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;

/**
 * One call, from subscription to its terminal signal. The fields are confined to the client's event loop.
 *
 * @param <R> the response type
 */
abstract class ClientCall<R> extends SingleValueSubscription<R> implements ReplyHandler<R> {
    final Routes.Route<?, R> route;

    /** The deadline, by the loop's clock; {@link Long#MAX_VALUE} for none. */
    long deadlineNanos = Long.MAX_VALUE;

    /**
     * How many times the request has been sent. Each response is tagged with the number of the attempt that it answers.
     */
    int attempt;

    /** The sequence number of the last watch that was registered before this call; 0 for none. */
    long precedingWatch;

    /** The call's place among the client's calls, from 1. */
    long order;

    /**
     * The counter that includes this call among the pending calls; null once {@link #releaseSlot} has run. The
     * submitting thread sets this field before it hands the call to the event loop.
     */
    @Nullable PendingCalls slot;

    /** The request and response of the current attempt; null until the request is first sent. */
    @Nullable Exchange<R> exchange;

    /** The last attempt's failure, reported to the caller if no further attempt is made. */
    @Nullable Throwable lastFailure;

    /** The list that holds this call; null if the call is in no list. */
    @Nullable CallList chain;

    /** The previous call in {@link #chain}, or null. */
    @Nullable ClientCall<?> previous;

    /** The next call in {@link #chain}, or null. */
    @Nullable ClientCall<?> next;

    private final @Nullable String traceParent;

    /** @param observed whether the call may carry a trace context */
    ClientCall(Routes.Route<?, R> route, CoreSubscriber<? super R> actual, boolean observed) {
        super(actual);
        this.route = route;
        this.traceParent = observed ? actual.currentContext().getOrDefault(CallObserver.TRACE_PARENT, null) : null;
    }

    ClientCall(Routes.Route<?, R> route, CoreSubscriber<? super R> actual) {
        this(route, actual, false);
    }

    @Override
    public final @Nullable String traceParent() {
        return traceParent;
    }

    /** Starts the call, on the event loop. */
    abstract void accepted();

    /** Whether this call is a further step of a {@link WriteSequence} that has begun. */
    boolean continuesSequence() {
        return false;
    }

    /** Called when the call's deadline has passed. */
    abstract void timedOut();

    /** Stops counting this call against the limit on pending calls. */
    final void releaseSlot() {
        if (slot != null) {
            slot.remove();
            slot = null;
        }
    }

    /**
     * Builds the error for a call that timed out without being applied.
     *
     * @param unreached the last connection failure; null if the client is connected
     */
    final RetryableException timeoutError(@Nullable Throwable unreached) {
        if (unreached == null && lastFailure instanceof RetryableException refusal) {
            return refusal;
        }
        return new NotReachableException(
                "no peer answered " + route + " in time"
                        + (unreached == null ? "" : "; last error: " + StreamErrors.describe(unreached)),
                unreached == null ? lastFailure : unreached);
    }
}
