package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Times;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PointInTime;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a point in time. Ages and local times are resolved with this machine's clock and time zone. */
class PastPointConverter implements ITypeConverter<PastPoint> {
    private static final Pattern ZXID = Pattern.compile("[0-9]+(:[0-9]+)?");
    private static final Pattern HOURS_AND_MINUTES = Pattern.compile("([01]?[0-9]|2[0-3]):[0-5][0-9]");

    /** A time that a peer has just printed must be accepted, even if that peer's clock is slightly ahead. */
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(2);

    private static final long EPOCH_SECONDS_MIN = 1_000_000_000L;

    /** As zxids, today's epoch milliseconds lie in epoch 1, with a counter that no ensemble reaches. */
    private static final long EPOCH_MILLIS_MIN = 1_400_000_000_000L;

    private final Clock clock;

    PastPointConverter() {
        this(Clock.system(ZoneId.systemDefault()));
    }

    PastPointConverter(Clock clock) {
        this.clock = clock;
    }

    /** The converter of {@code get --at}, which has always accepted any number, such as the zxid of an imported znode. */
    static final class AnyZxid extends PastPointConverter {
        @Override
        PastPoint unlikelyZxid(Zxid zxid, String doubt) {
            return new PastPoint(PointInTime.of(zxid), doubt);
        }
    }

    @Override
    public PastPoint convert(String typed) {
        String text = typed.strip();
        if (text.startsWith("0x") || text.startsWith("0X")) {
            return new PastPoint(PointInTime.of(new Arguments.ZxidConverter().convert(text)), null);
        }
        if (ZXID.matcher(text).matches()) {
            return zxid(text);
        }
        Instant now = now();
        Instant time;
        try {
            time = Times.parse(text, now, clock.getZone());
        } catch (DateTimeException malformed) {
            throw new TypeConversionException("a point in time must be " + PastPoint.FORMS + ", not '" + typed + "'");
        }
        if (time.isAfter(now.plus(CLOCK_SKEW))) {
            throw new TypeConversionException(
                    "'" + typed + "' is " + time + ", which is in the future; give a time up to "
                            + Instant.ofEpochMilli(now.toEpochMilli()) + ", or an age such as 10m");
        }
        return new PastPoint(PointInTime.ofEpochMillis(Math.max(0, time.toEpochMilli())), null);
    }

    /**
     * Whether the text is both a zxid and a time of day. As a zxid, a time would name a very old point, and a revert to it would delete
     * whatever is younger. The first zxids of a new ensemble are exempt, because scripts pass them; see {@link MistakenTime}.
     */
    static boolean isAmbiguous(String text) {
        return isTimeOfDay(text) && !text.matches("1:[1-5][0-9]");
    }

    static boolean isTimeOfDay(String text) {
        return HOURS_AND_MINUTES.matcher(text).matches();
    }

    Instant now() {
        return clock.instant();
    }

    private PastPoint zxid(String text) {
        Zxid zxid = new Arguments.ZxidConverter().convert(text);
        long number = zxid.value();
        if (isAmbiguous(text)) {
            return unlikelyZxid(
                    zxid,
                    text + " can be a time of day or a zxid; give " + text + ":00 for the time, or " + number
                            + " for the zxid");
        }
        if (text.contains(":")) {
            String doubt = text + " was read as a zxid; for a time of day, add the seconds: " + text + ":00";
            return new PastPoint(PointInTime.of(zxid), isTimeOfDay(text) ? doubt : null);
        }
        if (zxid.epoch() == 1 && number >= EPOCH_MILLIS_MIN) {
            return unlikelyZxid(zxid, notAZxid(text, "milliseconds", Instant.ofEpochMilli(number)));
        }
        if (zxid.epoch() > 0) {
            return new PastPoint(PointInTime.of(zxid), null);
        }
        return unlikelyZxid(
                zxid,
                number >= EPOCH_SECONDS_MIN
                        ? notAZxid(text, "seconds", Instant.ofEpochSecond(number))
                        : "an age must have a unit, such as " + text + "s, " + text + "m or " + text
                                + "h; a zxid looks like 4:170");
    }

    /** Handles a number that is unlikely to be the zxid of a transaction. */
    PastPoint unlikelyZxid(Zxid zxid, String doubt) {
        throw new TypeConversionException(doubt);
    }

    private static String notAZxid(String text, String unit, Instant time) {
        return "a number is read as a zxid, but " + text + " looks like " + unit + " since 1970; for that time, give "
                + time;
    }
}
