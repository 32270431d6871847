package io.fluxkeeper.client.cli;

import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Inspects the arguments of {@code lock}, {@code lead}, {@code watch} and {@code mirror}, which name a program to run. */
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
     * Returns a usage error if one of fluxkeeper's options follows the program's name. In {@code lock /a job -s}, the user may have
     * meant {@code -s} for the job, and would get a shared lock.
     */
    static Optional<String> error(ParseResult parsed) {
        return parsed.subcommands().stream()
                .flatMap(command -> command.matchedArgs().stream())
                .dropWhile(argument -> !isProgram(argument))
                .filter(ArgSpec::isOption)
                .map(OptionSpec.class::cast)
                .findFirst()
                .map(option -> String.join("/", option.names())
                        + " must come before the program's name; to pass it to your program, put -- before that name");
    }
}
