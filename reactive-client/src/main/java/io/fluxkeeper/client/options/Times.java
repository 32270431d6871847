package io.fluxkeeper.client.options;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses times as people type them, for the command line and the admin port. */
public final class Times {
    private static final Pattern DATE = Pattern.compile("([0-9]{4}-[0-9]{2}-[0-9]{2})(?: ?(UTC|GMT))?");

    /** An optional day, the hour, the rest of the time, and an optional zone. */
    private static final Pattern TIME =
            Pattern.compile("(?:([0-9]{4}-[0-9]{2}-[0-9]{2}|TODAY|YESTERDAY)(?:T| +))?([0-9]{1,2})(:[0-9:.]+)"
                    + " ?(Z|UTC|GMT|[-+][0-9]{2}(?::?[0-9]{2}){0,2})?");

    private Times() {}

    /**
     * Parses an age such as {@code 1h30m ago}, a date, or a time of day with an optional day.
     *
     * @param local the zone of a time that names none; null if it must name one
     * @throws DateTimeException if the text is none of these
     */
    public static Instant parse(String text, Instant now, @Nullable ZoneId local) {
        String age =
                text.endsWith(" ago") ? text.substring(0, text.lastIndexOf(' ')).strip() : text;
        try {
            return Durations.isSum(age)
                    ? now.minus(Durations.sum(age))
                    : dateOrTime(text.toUpperCase(Locale.ROOT), now, local);
        } catch (IllegalArgumentException unknownUnit) {
            throw new DateTimeException(text, unknownUnit);
        }
    }

    private static Instant dateOrTime(String text, Instant now, @Nullable ZoneId local) {
        Matcher date = DATE.matcher(text);
        if (date.matches()) {
            return LocalDate.parse(date.group(1))
                    .atStartOfDay(zoneOf(date.group(2), local))
                    .toInstant();
        }
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            throw new DateTimeException(text);
        }
        ZoneId zone = zoneOf(time.group(4), local);
        LocalDate today = LocalDate.ofInstant(now, zone);
        LocalDate day = switch (Objects.requireNonNullElse(time.group(1), "TODAY")) {
            case "TODAY" -> today;
            case "YESTERDAY" -> today.minusDays(1);
            default -> LocalDate.parse(time.group(1));
        };
        String hour = time.group(2).length() == 1 ? "0" + time.group(2) : time.group(2);
        return LocalTime.parse(hour + time.group(3)).atDate(day).atZone(zone).toInstant();
    }

    private static ZoneId zoneOf(@Nullable String named, @Nullable ZoneId local) {
        ZoneId zone = named == null ? local : ZoneId.of(named);
        if (zone == null) {
            throw new DateTimeException("the time must name its zone");
        }
        return zone;
    }
}
