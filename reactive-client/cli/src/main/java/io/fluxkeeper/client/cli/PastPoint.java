package io.fluxkeeper.client.cli;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PointInTime;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * A point in time that the user gave.
 *
 * @param doubt what the user may have meant instead, to be shown if the ensemble rejects the point; null if the text was unambiguous
 */
record PastPoint(PointInTime point, @Nullable String doubt) {
    static final String LABEL = "WHEN";

    /** The accepted forms, for help texts and errors. */
    static final String FORMS =
            "an age (10m, 1h30m, 1w), a time (14:05:00, yesterday 23:50), a date with an optional time"
                    + " (2026-01-31 14:05 UTC, 2026-01-31T13:05:00Z) or a zxid (4:170, 0x400000000aa)";

    /** Formats a point so that {@link PastPointConverter} reads back exactly the same one. */
    static String text(PointInTime point) {
        Long millis = point.timeMillis();
        if (millis != null) {
            return Instant.ofEpochMilli(millis).toString();
        }
        Zxid zxid = Objects.requireNonNull(point.zxid());
        return PastPointConverter.isAmbiguous(zxid.toString()) ? Long.toString(zxid.value()) : zxid.toString();
    }

    /** Like {@link #text}, for a command to paste: a leading zero keeps a zxid such as 1:30 from looking like a time. */
    static String argument(PointInTime point) {
        String text = text(point);
        return PastPointConverter.isTimeOfDay(text) ? text.replace(":", ":0") : text;
    }

    /** Like {@link #text}, for use in a sentence. */
    static String describe(PointInTime point) {
        return point.zxid() == null ? text(point) : "zxid " + point.zxid();
    }

    /** Returns the doubt about a point that was given to the command, if that point may have caused the failure. */
    static Optional<String> doubtAbout(Throwable failure, CommandLine.Model.CommandSpec command) {
        if (!Failures.hasCode(failure, ErrorCode.PAST_INCOMPLETE)
                && !Failures.hasCode(failure, ErrorCode.BAD_ARGUMENTS)) {
            return Optional.empty();
        }
        return command.options().stream()
                .filter(option -> option.type() == PastPoint.class)
                .flatMap(option -> Stream.ofNullable(option.<PastPoint>getValue()))
                .flatMap(given -> Stream.ofNullable(given.doubt))
                .findFirst();
    }
}
