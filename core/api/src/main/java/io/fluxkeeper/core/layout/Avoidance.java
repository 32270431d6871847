package io.fluxkeeper.core.layout;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The consumers that have failed an element, and leave it to the others until a given time. A broken consumer fails fast
 * and is therefore always free, so it would otherwise use up all attempts. Part of the element's name: {@code -not-a1.b7-until-1893456000000}.
 */
public record Avoidance(List<String> consumers, long untilMillis) {
    public static final Avoidance NONE = new Avoidance(List.of(), 0);

    /** The number of consumers that a name remembers. */
    public static final int CONSUMERS_MAX = 4;

    private static final String MARKER = "-not-";
    private static final Pattern CONSUMER = Pattern.compile("[0-9a-f]{1,16}");
    private static final Pattern TEXT = Pattern.compile(MARKER + "([0-9a-f.]{1,67})-until-([0-9]{1,18})");

    /** Parses an element's name. */
    public static Avoidance in(String element) {
        Matcher text = element.contains(MARKER) ? TEXT.matcher(element) : null;
        return text != null && text.find()
                ? new Avoidance(List.of(text.group(1).split("\\.")), Long.parseLong(text.group(2)))
                : NONE;
    }

    static String removeFrom(String element) {
        return TEXT.matcher(element).replaceFirst("");
    }

    Avoidance and(String consumer, long newUntilMillis) {
        Stream<String> newestFirst = Stream.concat(Stream.of(consumer), consumers.stream());
        return new Avoidance(
                newestFirst
                        .filter(CONSUMER.asMatchPredicate())
                        .distinct()
                        .limit(CONSUMERS_MAX)
                        .toList(),
                newUntilMillis);
    }

    String text() {
        return consumers.isEmpty() ? "" : MARKER + String.join(".", consumers) + "-until-" + untilMillis;
    }

    /**
     * Whether the consumer must leave the element to others.
     *
     * @param registered the queue's consumers, or any {@link #CONSUMERS_MAX} + 1 of them
     */
    public boolean excludes(String consumer, List<String> registered, long nowMillis) {
        return nowMillis < untilMillis && consumers.contains(consumer) && !consumers.containsAll(registered);
    }
}
