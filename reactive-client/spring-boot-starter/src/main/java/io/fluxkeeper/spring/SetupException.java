package io.fluxkeeper.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * A configuration error that prevents startup. Spring Boot reports it with a suggested action and without a stack
 * trace.
 */
public final class SetupException extends RuntimeException {
    private final String action;

    public SetupException(String problem, String action) {
        this(problem, action, null);
    }

    public SetupException(String problem, String action, @Nullable Throwable cause) {
        super(problem, cause);
        this.action = action;
    }

    /** Wraps an invalid option reported by the client builder. */
    public static SetupException ofClient(IllegalArgumentException wrong) {
        return new SetupException(
                "The Fluxkeeper client cannot be built: " + wrong.getMessage(),
                "Correct the fluxkeeper.* properties.",
                wrong);
    }

    @Order(Ordered.HIGHEST_PRECEDENCE)
    static final class Analyzer extends AbstractFailureAnalyzer<SetupException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, SetupException cause) {
            return new FailureAnalysis(cause.getMessage(), cause.action, cause);
        }
    }
}
