package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.options.Durations;
import io.fluxkeeper.core.ByteSizes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One argument of the {@code settings} command. A setting's name says whether it is a duration or a size.
 *
 * @param bare whether the value was given without a unit
 */
record SettingChange(String name, long value, boolean bare) {
    private static final String UNDO_MILLIS = "undoMillis";
    private static final String UNDO_BYTES_MAX = "undoBytesMax";

    /** @throws IllegalArgumentException with a message for the user */
    static SettingChange parse(String text) {
        int equals = text.indexOf('=');
        if (equals <= 0) {
            throw malformed(text);
        }
        String name = text.substring(0, equals);
        String value = text.substring(equals + 1);
        try {
            return new SettingChange(name, Long.parseLong(value), true);
        } catch (NumberFormatException notBare) {
            if (name.contains("Millis")) {
                return new SettingChange(name, Durations.sum(value).toMillis(), false);
            }
            if (name.contains("Bytes")) {
                return new SettingChange(name, ByteSizes.parse(value), false);
            }
            throw new IllegalArgumentException(malformed(text).getMessage()
                    + (value.matches("[0-9.]+ ?[a-zA-Z]+") ? "; a unit needs a name with Millis or Bytes" : ""));
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("a setting must be given as NAME=NUMBER, not '" + text + "'");
    }

    boolean boundsPast() {
        return name.equals(UNDO_MILLIS) || name.equals(UNDO_BYTES_MAX);
    }

    private boolean holds(UndoLimits.Usage usage) {
        if (usage.bytes() == 0) {
            return true;
        }
        return name.equals(UNDO_MILLIS)
                ? value > usage.ageMillis()
                : usage.bytes() <= (value == 0 ? usage.defaultRoomBytes() : value);
    }

    /**
     * Says what this change erases now; null if it erases nothing, or if the ensemble will reject it.
     *
     * @param usage null if the peer does not tell, so that any lower limit may erase something
     */
    @Nullable String lossOfPast(ServerReply.SettingValue current, UndoLimits.@Nullable Usage usage) {
        if (!boundsPast()
                || usage != null && holds(usage)
                || !current.name().equals(name)
                || value == current.value()
                || value != 0
                        && (value < Objects.requireNonNullElse(current.min(), 0L)
                                || value > Objects.requireNonNullElse(current.max(), 0L))) {
            return null;
        }
        if (value > current.value() && (name.equals(UNDO_MILLIS) || current.value() != 0)) {
            return null;
        }
        String erases = usage == null ? " may permanently erase" : " permanently erases";
        String doubt = usage == null ? "; this peer does not report whether there is any" : "";
        if (name.equals(UNDO_BYTES_MAX)) {
            return "this " + name + erases + " the past that does not fit into "
                    + (value == 0 ? "the default room" : value + " bytes") + doubt;
        }
        return value == 0
                ? "undoMillis=0 switches undo off, and permanently erases the whole past"
                : "this undoMillis" + erases + " the past that is older than "
                        + Duration.ofMillis(value)
                                .toString()
                                .substring("PT".length())
                                .toLowerCase(Locale.ROOT) + doubt;
    }

    /** Whether a short retention looks like a number of days, hours or seconds, such as 14 or 604800. */
    boolean mayLackUnit() {
        return bare
                && name.equals(UNDO_MILLIS)
                && value > 0
                && value < Duration.ofHours(1).toMillis()
                && (value % Duration.ofSeconds(1).toMillis() != 0
                        || value % Duration.ofDays(1).toSeconds() == 0);
    }
}
