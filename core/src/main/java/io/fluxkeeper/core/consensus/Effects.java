package io.fluxkeeper.core.consensus;

/** Collects the effects of a step, in order. */
public interface Effects {
    void emit(Effect effect);

    /**
     * The journal batch that the next {@link Effect.Persist} goes into. {@link Input.Persisted} reports this number
     * once the batch is durable.
     */
    long openBatch();
}
