package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Base class of the subcommands that do not run a peer. Options are declared with picocli annotations. */
public abstract class Tool {
    /** The file name that stands for standard input or output. */
    public static final String STANDARD_STREAM = "-";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = Integer.MAX_VALUE,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // read by the parser
    private boolean help;

    /** @throws IOException with a one-line message for the user, if the command fails */
    public abstract void run(TerminalOutput out) throws IOException, InterruptedException;

    /** Rejects {@link #STANDARD_STREAM} for an output that cannot be streamed, and an empty path, as from an unset variable. */
    protected static void requireNamed(Path output) throws UsageException {
        if (output.toString().equals(STANDARD_STREAM) || output.toString().isEmpty()) {
            throw new UsageException("--out must be a path; this command cannot write to standard output");
        }
    }

    /** The arguments are wrong in a way that the parser cannot detect. */
    public static final class UsageException extends IOException {
        private static final long serialVersionUID = 1L;

        public UsageException(String message) {
            super(message);
        }
    }
}
