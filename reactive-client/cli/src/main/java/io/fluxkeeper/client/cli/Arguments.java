package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Durations;
import io.fluxkeeper.core.ByteSizes;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.link.process.SystemText;
import java.time.Duration;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and validates command-line arguments before any request is sent. */
final class Arguments {

    private static final Pattern WINDOWS_PATH = Pattern.compile("[A-Za-z]:[/\\\\]");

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
            return parsed(text, typed -> SystemText.requireIntact(typed, "the argument"));
        }
    }

    /** Parses a zxid: {@code 4:17}, or the packed 64-bit number. */
    static final class ZxidConverter implements ITypeConverter<Zxid> {
        @Override
        public Zxid convert(String text) {
            return parsed(text, Zxid::parse);
        }
    }

    /** Parses a change position such as {@code 4:17+2@9f3c01ab}. */
    static final class PositionConverter implements ITypeConverter<ChangePosition> {
        @Override
        public ChangePosition convert(String text) {
            return parsed(text, ChangePosition::parse);
        }
    }

    private static <T> T parsed(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException invalid) {
            throw new TypeConversionException(invalid.getMessage());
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
    static class LimitConverter implements ITypeConverter<Long> {
        static final long NONE = -1;

        long parse(String text) {
            return Long.parseLong(text);
        }

        @Override
        public final Long convert(String text) {
            try {
                long limit = text.equals("none") ? NONE : parse(text);
                if (limit >= 0 || text.equals("none")) {
                    return limit;
                }
            } catch (IllegalArgumentException notANumber) {
                // The exception below reports the invalid number.
            }
            throw new TypeConversionException(
                    "a quota limit must be 0 or more, or none for no limit, not '" + text + "'");
        }
    }

    /** Parses a quota limit that may have a unit of size. */
    static final class SizeLimitConverter extends LimitConverter {
        @Override
        long parse(String text) {
            return ByteSizes.parse(text);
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

    static final class ExitCodeConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            if (!text.matches("\\d{1,3}") || Integer.parseInt(text) > 255) {
                throw new TypeConversionException("an exit code must be 0 to 255, not '" + text + "'");
            }
            return Integer.valueOf(text);
        }
    }
}
