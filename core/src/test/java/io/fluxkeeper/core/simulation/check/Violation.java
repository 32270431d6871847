package io.fluxkeeper.core.simulation.check;

/** Thrown by a checker when an invariant is broken. */
public final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String checker;

    public Violation(String checker, String sentence, Object... values) {
        super(checker + ": " + String.format(sentence, values));
        this.checker = checker;
    }

    /** The name of the checker that failed. */
    public String checker() {
        return checker;
    }
}
