package io.fluxkeeper.server.fault;

import io.fluxkeeper.core.protocol.ServerReply;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The diagnosis that a non-serving peer gives its operator about its data.
 *
 * @param ended whether the peer exited on its own
 * @param code the exit code if it exited, otherwise 0
 * @param words messages from standard error and {@code status} that name the data's owner or a conflicting peer
 */
record StartupDiagnosis(boolean ended, int code, List<String> words) {
    private static final int CANNOT_START = 1;

    private static final String SOMEBODY = "(peers?|leader|ensemble) \\[?[0-9a-f]+";
    /** Matches phrases that describe a conflict between two histories, or between a directory and its owner. */
    private static final String RELATION =
            "(belongs? to|lacks?\\b|runs already|has changes|(another|other|different) (history|ensemble)|(set|rolled) back|copy of)";

    private static final Pattern NAMES_BOTH =
            Pattern.compile(RELATION + ".*" + SOMEBODY + "|" + SOMEBODY + ".*" + RELATION);

    /** Matches log lines below WARN, such as link changes, which are not part of the diagnosis. */
    private static final Pattern PASSING = Pattern.compile("^\\S+ +(INFO|DEBUG|TRACE) ");

    static StartupDiagnosis of(Machine machine) {
        boolean ended = machine.endedByItself();
        Stream<String> note = machine.status().map(ServerReply.Status::note).stream();
        Stream<String> errors =
                machine.said().lines().filter(line -> !PASSING.matcher(line).find());
        List<String> words = Stream.concat(errors, note)
                .filter(line -> NAMES_BOTH.matcher(line).find())
                .distinct()
                .toList();
        return new StartupDiagnosis(ended, ended ? machine.peer().exitCode() : 0, words);
    }

    /** Whether the diagnosis points to the cause and, if the peer exited, the exit code means a startup failure. */
    boolean isClear() {
        return !words.isEmpty() && (!ended || code == CANNOT_START);
    }
}
