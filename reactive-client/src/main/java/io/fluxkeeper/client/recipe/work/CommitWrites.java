package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The writes that commit with the end of one attempt. They can be set only once, because nothing tells whether a second call is
 * meant to add to the first, or comes from a retry that repeats it. Thread-safe.
 */
public final class CommitWrites {
    private final Object job;
    private final Sinks.Empty<Void> setTwice = Sinks.empty();

    // Guarded by this object's monitor.
    private @Nullable UnaryOperator<MultiBuilder> writes;
    private @Nullable DoNotRetryException misuse;
    private boolean sealed;

    public CommitWrites(Object job) {
        this.job = job;
    }

    public void set(UnaryOperator<MultiBuilder> operations) {
        DoNotRetryException failure;
        synchronized (this) {
            if (sealed) {
                throw new IllegalStateException("onCommit must be called before the work on " + job + " ends");
            }
            if (writes == null) {
                writes = Objects.requireNonNull(operations);
                return;
            }
            failure = new DoNotRetryException(
                    "onCommit was called twice in one attempt at " + job
                            + ", so none of its writes is applied. Call it once with all writes, after any retry, repeat or loop");
            misuse = failure;
        }
        setTwice.tryEmitError(failure); // cancels the work, whose retry would otherwise catch the exception for ever
        throw failure;
    }

    /** Fails when the writes are set a second time, and never completes. */
    Mono<Void> misused() {
        return setTwice.asMono();
    }

    /** Adds the writes to a transaction, and accepts no more. */
    public MultiBuilder addTo(MultiBuilder fenced) {
        UnaryOperator<MultiBuilder> operations = seal();
        MultiBuilder multi;
        try {
            multi = operations == null ? fenced : operations.apply(fenced);
        } catch (Error fatal) {
            // Reactor would rethrow this error instead of signalling it, and the job would keep its slot.
            throw new IllegalStateException("onCommit failed with " + fatal, fatal);
        }
        if (multi != fenced) {
            throw new IllegalArgumentException("onCommit must return the builder that it was given");
        }
        return multi;
    }

    private synchronized @Nullable UnaryOperator<MultiBuilder> seal() {
        sealed = true;
        if (misuse != null) {
            throw misuse;
        }
        return writes;
    }
}
