package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.MultiBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The writes that commit with the end of one attempt. Thread-safe. */
public final class CommitWrites {
    private final Object job;
    private final List<UnaryOperator<MultiBuilder>> writes = new ArrayList<>();
    private boolean sealed;

    public CommitWrites(Object job) {
        this.job = job;
    }

    public synchronized void add(UnaryOperator<MultiBuilder> operations) {
        if (sealed) {
            throw new IllegalStateException("onCommit must be called before the work on " + job + " ends");
        }
        writes.add(operations);
    }

    /** Adds the writes to a transaction, and accepts no more. */
    public MultiBuilder addTo(MultiBuilder fenced) {
        synchronized (this) {
            sealed = true;
        }
        MultiBuilder multi = fenced;
        try {
            for (UnaryOperator<MultiBuilder> write : writes) {
                multi = write.apply(multi);
            }
        } catch (Error fatal) {
            // Reactor would rethrow this error instead of signalling it, and the job would keep its slot.
            throw new IllegalStateException("onCommit failed with " + fatal, fatal);
        }
        if (multi != fenced) {
            throw new IllegalArgumentException("onCommit must return the builder that it was given");
        }
        return multi;
    }
}
