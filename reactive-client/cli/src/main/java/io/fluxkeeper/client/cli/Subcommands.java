package io.fluxkeeper.client.cli;

import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Selects the subcommands to load. Loading all subcommands into picocli would take a quarter of a command's CPU time.
 */
final class Subcommands {
    private Subcommands() {}

    /**
     * Returns only the subcommand named in the arguments. If the arguments ask for general help or name no known
     * subcommand, returns all subcommands so that the output can list them.
     */
    static List<Class<?>> neededFor(CommandSpec root, String... args) {
        int next = 0;
        while (next < args.length) {
            String[] nameAndValue = args[next].split("=", 2);
            OptionSpec option = root.optionsMap().get(nameAndValue[0]);
            if (option == null || option.usageHelp()) {
                return named(root, args[next]);
            }
            next += nameAndValue.length == 2 ? 1 : 1 + option.arity().min();
        }
        return all(root);
    }

    private static List<Class<?>> named(CommandSpec root, String name) {
        for (Class<?> type : CommandList.TYPES) {
            if (command(type).name().equals(name) && !command(type).helpCommand() && isAvailable(root, type)) {
                return List.of(type);
            }
        }
        return all(root);
    }

    private static List<Class<?>> all(CommandSpec root) {
        return CommandList.TYPES.stream()
                .filter(type -> isAvailable(root, type))
                .toList();
    }

    private static boolean isAvailable(CommandSpec root, Class<?> type) {
        return root.userObject() instanceof ShellLine
                ? !ShellLine.UNAVAILABLE.containsKey(command(type).name())
                : type != AddAuthCommand.class;
    }

    private static Command command(Class<?> type) {
        return Objects.requireNonNull(type.getAnnotation(Command.class));
    }
}
