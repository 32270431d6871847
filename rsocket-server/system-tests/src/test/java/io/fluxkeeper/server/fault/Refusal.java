package io.fluxkeeper.server.fault;

import io.fluxkeeper.core.protocol.ServerReply;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a peer that does not serve tells its operator about its data.
 *
 * @param ended it has ended by itself
 * @param code its exit code then, else 0
 * @param words from standard error and from {@code status}: whose its data are, or whom they do not go together with
 */
record Refusal(boolean ended, int code, List<String> words) {
    private static final int CANNOT_START = 1;

    private static final String SOMEBODY = "(peers?|leader|ensemble) \\[?[0-9a-f]+";
    /** How two sides, or a directory and its owner, stand to each other. */
    private static final String RELATION =
            "(belongs? to|lacks?\\b|runs already|has changes|(another|other|different) (history|ensemble)|(set|rolled) back|copy of)";

    private static final Pattern NAMES_BOTH =
            Pattern.compile(RELATION + ".*" + SOMEBODY + "|" + SOMEBODY + ".*" + RELATION);

    /** Of the log, what an operator is to read; not which link went up and down, and why. */
    private static final Pattern PASSING = Pattern.compile("^\\S+ +(INFO|DEBUG|TRACE) ");

    static Refusal of(Machine machine) {
        boolean ended = machine.endedByItself();
        Stream<String> note = machine.status().map(ServerReply.Status::note).stream();
        Stream<String> errors =
                machine.said().lines().filter(line -> !PASSING.matcher(line).find());
        List<String> words = Stream.concat(errors, note)
                .filter(line -> NAMES_BOTH.matcher(line).find())
                .distinct()
                .toList();
        return new Refusal(ended, ended ? machine.peer().exitCode() : 0, words);
    }

    /** The operator knows what to look at; a peer that ends does so as one that cannot start. */
    boolean isClear() {
        return !words.isEmpty() && (!ended || code == CANNOT_START);
    }
}
