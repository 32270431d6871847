package io.fluxkeeper.client.cli;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Inspects the arguments of {@code lock}, {@code lead}, {@code watch} and {@code mirror}, which name a program to run. */
final class ProgramArguments {
    /** The options that no release has accepted after the program's name. The same holds for all options of mirror. */
    private static final Set<String> NEVER_AFTER_PROGRAM = Set.of(
            "--grace",
            "--session-timeout",
            "--leave-background",
            "--conflict-exit-code",
            "--lost-exit-code",
            "--markers");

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
        return optionsAfterProgram(parsed)
                .findFirst()
                .map(option -> "warning: " + String.join("/", option.names())
                        + " is read as an option of fluxkeeper; to pass it to your program, put -- before the"
                        + " program's name");
    }

    /** Returns a usage error if an option follows the program's name, and no released script can depend on that. */
    static Optional<String> error(ParseResult parsed) {
        boolean mirror = parsed.subcommands().stream()
                .anyMatch(command -> command.commandSpec().userObject() instanceof MirrorCommand);
        return optionsAfterProgram(parsed)
                .filter(option -> mirror || NEVER_AFTER_PROGRAM.contains(option.longestName()))
                .findFirst()
                .map(option -> String.join("/", option.names())
                        + " must come before the program's name; to pass it to your program, put -- before that name");
    }

    private static Stream<OptionSpec> optionsAfterProgram(ParseResult parsed) {
        return parsed.subcommands().stream()
                .flatMap(command -> command.matchedArgs().stream())
                .dropWhile(argument -> !isProgram(argument))
                .filter(ArgSpec::isOption)
                .map(OptionSpec.class::cast);
    }
}
