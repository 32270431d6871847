package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Options that select the consistency level of a read. */
final class FreshnessOptions {
    @Option(
            names = "--linearizable",
            order = 50,
            description = "Make the read linearizable: it reflects every write acknowledged so far. This costs a"
                    + " round trip to a quorum.")
    private boolean linearizable;

    @Option(
            names = "--at-least",
            order = 51,
            paramLabel = "ZXID",
            converter = Arguments.ZxidConverter.class,
            description = "Wait until the peer has applied this zxid before reading. Give EPOCH:COUNTER, such"
                    + " as 4:17, or a number.")
    private @Nullable Zxid atLeast;

    @Option(
            names = "--allow-stale",
            order = 52,
            description =
                    "If no quorum answers within a second, read the stale state of a peer in read-only mode, and say so.")
    private boolean allowStale;

    /** A read of the past is always linearizable, which satisfies every level but cannot work without a quorum. */
    static void requireFitForPast(Freshness wanted, CommandSpec command) {
        if (wanted instanceof Freshness.AllowStale) {
            throw new ParameterException(command.commandLine(), "--at cannot be combined with --allow-stale");
        }
    }

    /** Returns the selected consistency level; {@code choice} is null if no option was given. */
    static Freshness of(@Nullable FreshnessOptions choice, ServiceCommand command) {
        if (choice != null && choice.allowStale) {
            return Freshness.allowStale(command::markStale);
        }
        if (choice != null && choice.atLeast != null) {
            return Freshness.atLeast(choice.atLeast);
        }
        return choice != null && choice.linearizable ? Freshness.linearizable() : Freshness.local();
    }
}
