package io.fluxkeeper.client.cli;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Rejects an option after the name of an external program, unless {@code --} precedes it. Otherwise
 * {@code lock /a job -s} would take a shared lock, and run the job without its argument.
 */
final class ProgramArguments implements IParameterPreprocessor {
    private static final String END_OF_OPTIONS = "--";
    private static final Pattern OPTION = Pattern.compile("--?[A-Za-z]");

    /** @param remaining the unparsed arguments, with the next one on top */
    @Override
    public boolean preprocess(Stack<String> remaining, CommandSpec command, ArgSpec program, Map<String, Object> info) {
        List<String> all = command.commandLine().getParseResult().expandedArgs();
        boolean optionsEnded =
                Collections.frequency(all, END_OF_OPTIONS) > Collections.frequency(remaining, END_OF_OPTIONS);
        for (int i = remaining.size() - 2; i >= 0 && !optionsEnded; i--) {
            String argument = remaining.get(i);
            if (OPTION.matcher(argument).lookingAt()) {
                throw new AmbiguousOptionException(command.commandLine(), argument, remaining.peek());
            }
            optionsEnded = argument.equals(END_OF_OPTIONS);
        }
        return false; // picocli goes on to parse the arguments
    }

    static final class AmbiguousOptionException extends ParameterException {
        private static final long serialVersionUID = 1L;

        AmbiguousOptionException(CommandLine at, String option, String program) {
            super(
                    at,
                    option + " after the program's name is ambiguous; write [OPTIONS] PATH -- " + program
                            + " [ARGUMENTS]");
        }
    }
}
