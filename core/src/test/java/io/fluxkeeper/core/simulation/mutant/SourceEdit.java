package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Replaces a quoted piece of Java source. White space is ignored, so that reformatting breaks no quote. */
public final class SourceEdit {

    private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");

    private SourceEdit() {}

    /**
     * @param what names the edit in the exception
     * @throws IllegalStateException unless the quote occurs exactly once
     */
    public static String replace(String what, String source, String quote, String replacement) {
        String pattern = TOKEN.matcher(quote)
                .results()
                .map(token -> Pattern.quote(token.group()))
                .collect(Collectors.joining("\\s*"));
        List<MatchResult> matches =
                Pattern.compile(pattern).matcher(source).results().toList();
        if (matches.size() != 1) {
            throw new IllegalStateException(what + " quotes text that occurs " + matches.size() + " times: " + quote);
        }
        MatchResult match = matches.get(0);
        return source.substring(0, match.start()) + replacement + source.substring(match.end());
    }
}
