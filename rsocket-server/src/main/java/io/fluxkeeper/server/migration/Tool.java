package io.fluxkeeper.server.migration;

import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import picocli.CommandLine.Option;

/** A command that runs no peer. Its options are picocli's. */
public abstract class Tool {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = Integer.MAX_VALUE,
            description = "Print this help.")
    @SuppressWarnings("UnusedVariable") // read by the parser
    private boolean help;

    /** @throws IOException that says in one line why it cannot be done */
    public abstract void run(TerminalOutput out) throws IOException, InterruptedException;
}
