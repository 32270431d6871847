package io.fluxkeeper.client.cli;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "help",
        helpCommand = true,
        sortOptions = false,
        description = {"Prints the help for a command, or lists all commands.", ""})
final class HelpCommand implements Runnable {
    @Parameters(arity = "0..1", paramLabel = "COMMAND", description = "The command to show help for.")
    private @Nullable String name;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public void run() {
        CommandLine all = Objects.requireNonNull(spec).parent().commandLine();
        CommandLine target = name == null ? all : all.getSubcommands().get(name);
        if (target == null) {
            throw new ParameterException(all, UsageErrors.noSuchCommand(name, all));
        }
        target.usage(all.getOut());
    }
}
