package io.fluxkeeper.server.tool;

import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.link.file.FileErrors;
import io.fluxkeeper.link.tls.TlsFileException;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.StartException;
import io.fluxkeeper.server.config.ConfigException;
import io.fluxkeeper.server.migration.ImportZooKeeperCommand;
import io.fluxkeeper.server.migration.Tool;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Dispatches the subcommands that do not run a peer, and maps their failures to exit codes. */
public final class Tools {
    private static final Map<String, Supplier<Tool>> ALL = Map.of(
            BackupCommand.NAME,
            BackupCommand::new,
            CheckCommand.NAME,
            CheckCommand::new,
            ExportZooKeeperCommand.NAME,
            ExportZooKeeperCommand::new,
            ExtractCommand.NAME,
            ExtractCommand::new,
            ImportZooKeeperCommand.NAME,
            ImportZooKeeperCommand::new,
            InspectCommand.NAME,
            InspectCommand::new,
            RestoreCommand.NAME,
            RestoreCommand::new,
            SecretCommand.NAME,
            SecretCommand::new,
            VerifyCommand.NAME,
            VerifyCommand::new);

    private final PrintStream out;

    public Tools(PrintStream out) {
        this.out = out;
    }

    public static boolean has(String name) {
        return ALL.containsKey(name);
    }

    /** Fails if any output was lost. A print stream would hide that. */
    static void requireWritten(TerminalOutput out) throws IOException {
        if (out.checkError()) {
            throw new IOException("the output is incomplete: the disk is full, or the pipe was closed");
        }
    }

    public static String describe(Exception failure) {
        return failure instanceof FileSystemException named
                ? named.getFile() + ": " + FileErrors.reason(named)
                : String.valueOf(failure.getMessage());
    }

    /** A subcommand failed; carries a one-line message and the exit code. */
    public static final class FailedException extends Exception {
        private static final long serialVersionUID = 1L;

        public final int code;

        private FailedException(String message, int code) {
            super(message, null, false, false);
            this.code = code;
        }
    }

    public void run(String name, String... args) throws FailedException {
        Supplier<Tool> factory = ALL.get(name);
        if (factory == null) {
            throw new IllegalArgumentException("unknown command " + name);
        }
        Tool tool = factory.get();
        CommandLine commandLine = new CommandLine(tool);
        try {
            commandLine.parseArgs(args);
            if (commandLine.isUsageHelpRequested()) {
                commandLine.usage(out);
            } else if (commandLine.isVersionHelpRequested()) {
                commandLine.printVersionHelp(out);
            } else {
                TerminalOutput output = new TerminalOutput(out);
                tool.run(output);
                requireWritten(output);
            }
        } catch (ParameterException | Tool.UsageException wrong) {
            throw new FailedException(wrong.getMessage() + " (--help lists all options)", Main.WRONG_CONFIGURATION);
        } catch (ConfigException invalid) {
            throw new FailedException(describe(invalid), Main.WRONG_CONFIGURATION);
        } catch (TlsFileException unusable) {
            throw new FailedException(unusable.commandLineMessage(), Main.CANNOT_START);
        } catch (BackupCommand.NotReachedException unreachable) {
            throw new FailedException(String.valueOf(unreachable.getMessage()), Main.NOT_REACHED);
        } catch (IOException | IllegalArgumentException | StartException commandFailure) {
            throw new FailedException(describe(commandFailure), Main.CANNOT_START);
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new FailedException("interrupted", Main.CANNOT_START);
        }
    }
}
