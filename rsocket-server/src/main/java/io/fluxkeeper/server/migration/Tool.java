package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import picocli.CommandLine.Option;

/** Base class of the subcommands that do not run a peer. Options are declared with picocli annotations. */
public abstract class Tool {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = Integer.MAX_VALUE,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // read by the parser
    private boolean help;

    /** @throws IOException with a one-line message for the user, if the command fails */
    public abstract void run(TerminalOutput out) throws IOException, InterruptedException;

    /** The arguments are wrong in a way that the parser cannot detect. */
    public static final class UsageException extends IOException {
        private static final long serialVersionUID = 1L;

        public UsageException(String message) {
            super(message);
        }
    }
}
