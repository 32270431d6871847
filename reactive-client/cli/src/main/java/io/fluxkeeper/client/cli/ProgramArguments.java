package io.fluxkeeper.client.cli;

import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Inspects the arguments of {@code lock}, {@code lead} and {@code watch}, which name an external program to run. */
final class ProgramArguments {
    private ProgramArguments() {}

    /** Whether the parameter holds an external program and its arguments. */
    static boolean isProgram(ArgSpec parameter) {
        return parameter.isPositional()
                && parameter.paramLabel().equals("COMMAND")
                && parameter.isMultiValue()
                && !parameter.originalStringValues().isEmpty();
    }

    /**
     * Returns a warning if one of fluxkeeper's options follows the program's name: {@code lock /a job -s} takes a
     * shared lock, although the user may have meant {@code -s} for the job. Earlier releases accept this order, so it
     * must not be an error.
     */
    static Optional<String> warning(ParseResult parsed) {
        return parsed.subcommands().stream()
                .flatMap(command -> command.matchedArgs().stream())
                .dropWhile(argument -> !isProgram(argument))
                .filter(ArgSpec::isOption)
                .findFirst()
                .map(option -> "warning: " + String.join("/", ((OptionSpec) option).names())
                        + " is read as an option of fluxkeeper; to pass it to your program, put -- before the"
                        + " program's name");
    }
}
