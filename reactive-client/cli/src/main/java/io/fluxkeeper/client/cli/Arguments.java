package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Durations;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and validates command-line arguments before any request is sent. */
final class Arguments {
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';
    private static final Pattern WINDOWS_PATH = Pattern.compile("[A-Za-z]:[/\\\\]");
    private static final Pattern EPOCH_AND_COUNTER = Pattern.compile("([0-9]{1,18}):([0-9]{1,18})");
    private static final Pattern PACKED = Pattern.compile("[0-9]{1,19}");

    private Arguments() {}

    /** Parses a duration: {@code 500ms}, {@code 10s}, {@code 2m}, and other common forms. */
    static final class TimeConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return duration(Durations::timeout, text);
        }

        /** Formats a duration so that {@link #convert} can parse it. */
        static String text(Duration time) {
            long millis = time.toMillis();
            if (millis % 60_000 == 0 && millis > 0) {
                return millis / 60_000 + "m";
            }
            return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
        }
    }

    static final class TtlConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return duration(Durations::timeToLive, text);
        }
    }

    private static Duration duration(Function<String, Duration> parser, String text) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException wrong) {
            throw new TypeConversionException(wrong.getMessage());
        }
    }

    /**
     * Rejects arguments that contain U+FFFD. Java substitutes that character for bytes that are invalid in the current
     * locale, so the original data is lost.
     */
    static final class DataConverter implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return readable(text);
        }

        static String readable(String text) {
            if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
                throw new TypeConversionException("the argument has bytes that are invalid in this locale ("
                        + System.getProperty("sun.jnu.encoding") + "); set LC_ALL=C.UTF-8");
            }
            return text;
        }
    }

    /** Parses a zxid: {@code 4:17}, or the packed 64-bit number. */
    static final class ZxidConverter implements ITypeConverter<Zxid> {
        @Override
        public Zxid convert(String text) {
            try {
                Matcher both = EPOCH_AND_COUNTER.matcher(text);
                if (both.matches()) {
                    return Zxid.of(Long.parseLong(both.group(1)), Long.parseLong(both.group(2)));
                }
                if (PACKED.matcher(text).matches()) {
                    return new Zxid(Long.parseLong(text));
                }
            } catch (NumberFormatException tooLarge) {
                throw new TypeConversionException("a zxid must fit in 63 bits; '" + text + "' is too large");
            } catch (IllegalArgumentException outOfRange) {
                throw new TypeConversionException(outOfRange.getMessage());
            }
            throw new TypeConversionException(
                    "a zxid must be EPOCH:COUNTER, such as 4:17, or a number, not '" + text + "'");
        }
    }

    /**
     * Parses a change position such as {@code 4:17+2@9f3c01ab}. It starts with a zxid. The optional {@code +N} means
     * that only the first N changes of that transaction were seen. The optional history number after {@code @} detects
     * that the ensemble was wiped or restored.
     */
    static final class PositionConverter implements ITypeConverter<ChangePosition> {

        private static final Pattern WITH_ORDINAL = Pattern.compile("(.*)\\+([0-9]{1,9})");
        private static final Pattern HISTORY = Pattern.compile("[0-9a-fA-F]{8}");

        @Override
        public ChangePosition convert(String text) {
            int at = text.indexOf('@');
            String place = at < 0 ? text : text.substring(0, at);
            Integer history = at < 0 ? null : history(text.substring(at + 1));
            ZxidConverter zxid = new ZxidConverter();
            Matcher both = WITH_ORDINAL.matcher(place);
            return both.matches()
                    ? new ChangePosition(zxid.convert(both.group(1)), Integer.valueOf(both.group(2)), history)
                    : ChangePosition.after(zxid.convert(place), history);
        }

        private static Integer history(String digits) {
            if (!HISTORY.matcher(digits).matches()) {
                throw new TypeConversionException(
                        "the history id after @ in a watch position must be 8 hexadecimal digits, not '" + digits
                                + "'; copy the whole position as watch printed it");
            }
            return HexFormat.fromHexDigits(digits);
        }

        /** Formats a position so that {@link #convert} can parse it. */
        static String text(ChangePosition position) {
            Integer history = position.history();
            return position.zxid()
                    + (position.ordinal() == ChangePosition.ALL ? "" : "+" + position.ordinal())
                    + (history == null ? "" : "@" + HexFormat.of().toHexDigits(history.intValue()));
        }
    }

    static final class PathConverter implements ITypeConverter<ZnodePath> {
        @Override
        public ZnodePath convert(String text) {
            DataConverter.readable(text);
            try {
                return ZnodePath.of(text);
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException(wrong.getMessage() + hint(text));
            }
        }

        /** Suggests a fix for a missing or trailing slash, or for a Windows shell that rewrote {@code /a}. */
        static String hint(String text) {
            if (WINDOWS_PATH.matcher(text).lookingAt()) {
                return "; if this shell rewrites paths, set MSYS_NO_PATHCONV=1";
            }
            if (text.startsWith("/") && text.endsWith("/") && text.length() > 1) {
                return "; did you mean " + text.replaceAll("/+$", "") + "?";
            }
            return text.startsWith("/") || text.isEmpty() ? "" : "; did you mean /" + text + "?";
        }
    }

    /** Parses the expected version of a znode. */
    static final class VersionConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            try {
                return Integer.parseInt(text); // may be negative: a znode's version can overflow
            } catch (NumberFormatException notANumber) {
                throw new TypeConversionException(
                        "a version must be a whole number, or -1 for any, not '" + text + "'");
            }
        }
    }

    /** Parses a tree depth. */
    static final class LevelsConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            try {
                int levels = Integer.parseInt(text);
                if (levels >= 0) {
                    return levels;
                }
            } catch (NumberFormatException notANumber) {
                // The exception below reports the invalid number.
            }
            throw new TypeConversionException("a depth must be 0 or more, not '" + text + "'");
        }
    }

    /** Parses a quota limit; {@link #NONE} means unlimited. */
    static final class LimitConverter implements ITypeConverter<Long> {
        static final long NONE = -1;

        @Override
        public Long convert(String text) {
            try {
                long limit = text.equals("none") ? NONE : Long.parseLong(text);
                if (limit >= 0 || text.equals("none")) {
                    return limit;
                }
            } catch (NumberFormatException notANumber) {
                // The exception below reports the invalid number.
            }
            throw new TypeConversionException(
                    "a quota limit must be 0 or more, or none for no limit, not '" + text + "'");
        }
    }

    /** Parses the number of events to wait for. */
    static final class CountConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                long count = Long.parseLong(text);
                if (count >= 1) {
                    return count;
                }
            } catch (NumberFormatException notANumber) {
                // The exception below reports the invalid number.
            }
            throw new TypeConversionException("a count must be 1 or more, not '" + text + "'");
        }
    }
}
