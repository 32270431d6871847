package io.fluxkeeper.client.cli;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Inspects the arguments of {@code lock}, {@code lead}, {@code watch} and {@code mirror}, which name a program to run. */
final class ProgramArguments {

    static final String END_OF_OPTIONS = "--";

    private ProgramArguments() {}

    /** Whether the parameter holds an external program and its arguments. */
    static boolean isProgram(ArgSpec parameter) {
        return parameter.isPositional()
                && parameter.paramLabel().equals("COMMAND")
                && parameter.isMultiValue()
                && !parameter.originalStringValues().isEmpty();
    }

    /**
     * Returns a usage error if fluxkeeper has read a word after the program's name as its own. In {@code lock /a job -s},
     * the user may have meant {@code -s} for the job, and would get a shared lock. {@code lock /a git checkout -- file}
     * would lose its {@code --}.
     */
    static Optional<String> error(ParseResult parsed) {
        return optionAfterProgram(parsed)
                .or(() -> delimiterAfterProgram(parsed))
                .map(word -> word
                        + " must come before the program's name; to pass it to your program, put -- before that name");
    }

    private static Optional<String> delimiterAfterProgram(ParseResult parsed) {
        List<String> words = parsed.expandedArgs();
        int delimiter = words.indexOf(END_OF_OPTIONS);
        boolean inProgram = delimiter >= 0
                && parsed.subcommands().stream()
                        .flatMap(command -> command.matchedPositionals().stream())
                        .filter(ProgramArguments::isProgram)
                        .anyMatch(program -> program.originalStringValues().size() > words.size() - delimiter - 1);
        return inProgram ? Optional.of(END_OF_OPTIONS) : Optional.empty();
    }

    private static Optional<String> optionAfterProgram(ParseResult parsed) {
        return parsed.subcommands().stream()
                .flatMap(command -> command.matchedArgs().stream())
                .dropWhile(argument -> !isProgram(argument))
                .filter(ArgSpec::isOption)
                .map(OptionSpec.class::cast)
                .findFirst()
                .map(option -> String.join("/", option.names()));
    }
}
