package io.fluxkeeper.client.cli;

import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Selects the subcommands to load. Building picocli's model of all of them takes a quarter of a command's CPU time. */
final class Subcommands {
    private Subcommands() {}

    /** Returns the subcommand that the arguments name, or all of them if help or an error message may list them. */
    static List<Class<?>> neededFor(CommandSpec root, String... args) {
        int next = 0;
        while (next < args.length) {
            String[] nameAndValue = args[next].split("=", 2);
            OptionSpec option = root.optionsMap().get(nameAndValue[0]);
            if (option == null || option.usageHelp()) {
                return named(args[next]);
            }
            next += nameAndValue.length == 2 ? 1 : 1 + option.arity().min();
        }
        return RootCommand.SUBCOMMANDS;
    }

    private static List<Class<?>> named(String name) {
        for (Class<?> type : RootCommand.SUBCOMMANDS) {
            Command command = Objects.requireNonNull(type.getAnnotation(Command.class));
            if (command.name().equals(name) && !command.helpCommand()) {
                return List.of(type);
            }
        }
        return RootCommand.SUBCOMMANDS;
    }
}
