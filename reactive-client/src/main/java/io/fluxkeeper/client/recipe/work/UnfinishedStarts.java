package io.fluxkeeper.client.recipe.work;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The starts of an element during which its consumer died.
 *
 * @param inconclusive how many of them were meant to run alone, but did not
 * @param last what the last start says about the element
 */
record UnfinishedStarts(int count, int inconclusive, Evidence last) {
    enum Evidence {
        /** Other jobs may have been running. */
        SHARED,
        /** The job survived its turn, and other jobs then started. */
        SURVIVED,
        /** The job ran alone, or called {@code System.exit}. */
        CONCLUSIVE
    }

    /** An element's first start is not recorded, so that healthy elements cost no write. */
    static final UnfinishedStarts FIRST = new UnfinishedStarts(1, 0, Evidence.SHARED);

    private static final Pattern TEXT = Pattern.compile("(\\d{1,2}) (\\d{1,2}) (SHARED|SURVIVED|CONCLUSIVE)");

    /** How often the waits around a start are quadrupled, which takes a minute to about four hours. */
    private static final int EXTENSIONS_MAX = 4;

    static UnfinishedStarts decode(byte @Nullable [] data) {
        Matcher fields = TEXT.matcher(data == null ? "" : new String(data, UTF_8));
        return fields.matches()
                ? new UnfinishedStarts(
                        Integer.parseInt(fields.group(1)),
                        Integer.parseInt(fields.group(2)),
                        Evidence.valueOf(fields.group(3)))
                : FIRST;
    }

    byte[] encode() {
        return (count + " " + inconclusive + " " + last).getBytes(UTF_8);
    }

    /** Adds a start that is not meant to run alone. */
    UnfinishedStarts plusShared() {
        return new UnfinishedStarts(count + 1, inconclusive, Evidence.SHARED);
    }

    UnfinishedStarts plus(Evidence evidence) {
        return new UnfinishedStarts(count + 1, inconclusive + (evidence == Evidence.CONCLUSIVE ? 0 : 1), evidence);
    }

    /** Returns a wait that is four times as long for each inconclusive start. */
    Duration extend(Duration wait) {
        return wait.multipliedBy(1L << (2 * Math.min(inconclusive, EXTENSIONS_MAX)));
    }
}
