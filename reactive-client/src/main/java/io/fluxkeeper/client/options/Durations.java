package io.fluxkeeper.client.options;

import io.fluxkeeper.core.protocol.Operation;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses durations such as {@code 500ms} or {@code 1d}. Throws {@link IllegalArgumentException} with a message for the
 * user.
 */
public final class Durations {
    private static final Pattern TIME = Pattern.compile(
            "([0-9]{1,9}(?:\\.[0-9]{1,3})?) ?(ms|msecs?|millis|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?|w|weeks?|)",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern PART = Pattern.compile("[0-9]{1,9}(?:\\.[0-9]{1,3})? ?[a-z]+ ?");
    private static final Pattern SUM = Pattern.compile("(?:" + PART + "){1,5}");
    private static final Duration TIMEOUT_MAX = Duration.ofHours(24);
    private static final Duration TTL_MAX = Duration.ofMillis(Operation.Create.TTL_MILLIS_MAX);

    private Durations() {}

    public static Duration timeout(String text) {
        return parse(text, TIMEOUT_MAX, "a duration must be at most 24h");
    }

    public static Duration timeToLive(String text) {
        return parse(text, TTL_MAX, "a TTL must be at most " + TTL_MAX.toDays() + "d");
    }

    /** Parses a duration that may be zero or have several parts, such as {@code 1h30m}. Units are in lower case: 1M is no minute. */
    public static Duration sum(String text) {
        if (!isSum(text)) {
            throw syntaxError(text);
        }
        return PART.matcher(text)
                .results()
                .map(part -> number(part.group().strip()))
                .reduce(Duration.ZERO, Duration::plus);
    }

    static boolean isSum(String text) {
        return SUM.matcher(text).matches();
    }

    private static Duration parse(String text, Duration max, String tooLong) {
        Duration time = text.startsWith("P") ? iso(text) : number(text);
        if (time.isZero() || time.isNegative()) {
            throw new IllegalArgumentException("a duration must be longer than zero, not '" + text + "'");
        }
        if (time.compareTo(max) > 0) {
            throw new IllegalArgumentException(tooLong + ", not '" + text + "'");
        }
        return time;
    }

    private static Duration number(String text) {
        Matcher matcher = TIME.matcher(text);
        if (!matcher.matches()) {
            throw syntaxError(text);
        }
        String unit = matcher.group(2).toLowerCase(Locale.ROOT);
        if (unit.isEmpty()) {
            String number = matcher.group(1);
            throw new IllegalArgumentException(
                    "a duration must have a unit: " + number + "s for seconds, " + number + "ms for milliseconds");
        }
        Duration one = switch (unit.charAt(0)) {
            case 'w' -> Duration.ofDays(7);
            case 'd' -> Duration.ofDays(1);
            case 'h' -> Duration.ofHours(1);
            case 's' -> Duration.ofSeconds(1);
            default -> unit.startsWith("ms") || unit.startsWith("mil") ? Duration.ofMillis(1) : Duration.ofMinutes(1);
        };
        return Duration.ofMillis(new BigDecimal(matcher.group(1))
                .multiply(BigDecimal.valueOf(one.toMillis()))
                .longValue());
    }

    /** Parses an ISO-8601 duration. */
    private static Duration iso(String text) {
        try {
            return Duration.parse(text);
        } catch (DateTimeParseException noDuration) {
            throw syntaxError(text);
        }
    }

    private static IllegalArgumentException syntaxError(String text) {
        return new IllegalArgumentException(
                "a duration must be a number with a unit, such as 500ms, 10s or 2m, not '" + text + "'");
    }
}
