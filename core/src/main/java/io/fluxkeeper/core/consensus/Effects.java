package io.fluxkeeper.core.consensus;

/** Collects, in order, the effects that consensus emits while it handles one input or call. */
public interface Effects {
    void emit(Effect effect);

    /**
     * The journal batch that the next {@link Effect.Persist} goes into. {@link Input.Persisted} reports this number
     * once the batch is durable.
     */
    long openBatch();
}
