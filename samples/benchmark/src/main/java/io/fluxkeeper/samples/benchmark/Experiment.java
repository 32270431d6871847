package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** A measurement with a command line of its own. Exit codes: 0 success, 1 failure, 2 usage error. */
abstract class Experiment {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    private boolean help;

    /**
     * Validates the options.
     *
     * @throws IllegalArgumentException naming the option and its allowed values
     */
    abstract void check();

    abstract void measure(PrintStream out) throws IOException, InterruptedException;

    static void requireRange(String option, long value, long least, long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(option + " must be " + least + " to " + most + ", not " + value);
        }
    }

    static void requireServers(String heap, String consensus) {
        if (!Options.HEAP.matcher(heap).matches()) {
            throw new IllegalArgumentException(
                    "--server-heap must be a size in -Xmx syntax, such as 512m, not '" + heap + "'");
        }
        if (!Options.CONSENSUS.contains(consensus)) {
            throw new IllegalArgumentException(
                    "--consensus must be one of " + Options.CONSENSUS + ", not '" + consensus + "'");
        }
    }

    static void requirePlotDirectory(@Nullable Path plot) {
        if (plot != null && !Files.isDirectory(plot.toAbsolutePath().resolveSibling("."))) {
            throw new IllegalArgumentException("--plot must name a file in an existing directory, not " + plot);
        }
    }

    final void runAndExit(String[] args) {
        System.exit(run(args, new PrintStream(System.out, true, StandardCharsets.UTF_8), System.err));
    }

    /** Runs the measurement and returns the exit code. */
    final int run(String[] args, PrintStream out, PrintStream err) {
        CommandLine commandLine = new CommandLine(this);
        try {
            commandLine.parseArgs(args);
            if (help) {
                commandLine.usage(out);
                return 0;
            }
            check();
        } catch (ParameterException | IllegalArgumentException wrong) {
            err.println(commandLine.getCommandName() + ": " + wrong.getMessage() + " (--help lists all options)");
            return 2;
        }
        try {
            measure(out);
            return 0;
        } catch (IOException | RuntimeException failed) {
            err.println(commandLine.getCommandName() + ": failed: " + failed.getMessage());
            return 1;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }
}
