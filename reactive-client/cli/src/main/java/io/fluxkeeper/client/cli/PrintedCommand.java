package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Context;
import io.fluxkeeper.core.TerminalOutput;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Builds a command line for the user to paste. */
final class PrintedCommand {
    private PrintedCommand() {}

    /** Returns the command that previews a revert, followed by further options. */
    static String revert(CommandEnvironment environment, ZnodePath path, PointInTime to, List<String> options) {
        return revert(environment, path, List.of("--to", PastPoint.argument(to)), options);
    }

    /** @param target the options that say what to revert */
    static String revert(CommandEnvironment environment, ZnodePath path, List<String> target, List<String> options) {
        List<String> words = new ArrayList<>();
        if (!environment.outlivesCommand()) {
            words.add("fluxkeeper");
            words.addAll(environment.root().contextChoice().wordsWithoutPassword());
        }

        words.addAll(List.of("revert", path.value()));
        words.addAll(target);

        words.addAll(options);
        return words.stream().map(PrintedCommand::quote).collect(Collectors.joining(" "));
    }

    /** Returns the words that introduce a command. They name the password option, which the command leaves out. */
    static String introduction(CommandEnvironment environment, String purpose) {
        boolean lacksPassword = !environment.outlivesCommand()
                && environment.root().contextChoice().given().containsKey(Context.AUTH);
        return purpose + (lacksPassword ? ", run with your --auth option: " : ", run: ");
    }

    /** Quotes a word for Bash. A character that the terminal must not get becomes an escape that Bash turns back into it. */
    static String quote(String word) {
        if (word.matches("[A-Za-z0-9_/:.,+=-]+")) {
            return word;
        }
        return TerminalOutput.isSafe(word)
                ? "'" + word.replace("'", "'\\''") + "'"
                : "$'" + TerminalOutput.escape(word.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
}
