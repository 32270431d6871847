package io.fluxkeeper.core.consensus.everyorder;

import java.util.function.Supplier;

/** Receives the possible successors of a state. */
interface Steps {
    /** @param words describes the step, for the trace of a violation */
    void add(World next, Supplier<String> words);
}
