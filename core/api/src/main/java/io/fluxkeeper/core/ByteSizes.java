package io.fluxkeeper.core;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the sizes that users type: in the configuration, in settings and in quotas. */
public final class ByteSizes {
    private static final Pattern WITH_UNIT = Pattern.compile("(\\d{1,19}(?:\\.\\d{1,3})?) ?(B|[KMGT]I?B?)");

    private ByteSizes() {}

    /**
     * Returns the number of bytes, rounded down. {@code kB}, {@code MB}, {@code GB} and {@code TB} are decimal.
     * {@code MiB}, {@code Mi} and {@code M} are binary, and so on for the other prefixes. Case does not matter.
     *
     * @throws IllegalArgumentException with a message for the user, if the text is no size from 0 to 2^63 - 1
     */
    public static long parse(String text) {
        Matcher size = WITH_UNIT.matcher(text.toUpperCase(Locale.ROOT));
        try {
            long bytes = size.matches() ? scaled(size.group(1), size.group(2)) : Long.parseLong(text);
            if (bytes >= 0) {
                return bytes;
            }
        } catch (NumberFormatException | ArithmeticException invalid) {
            // reported below, like a negative number
        }
        throw new IllegalArgumentException(
                "a size must be a number of bytes, or have a unit as in 512KiB, 8MiB or 4MB, not '" + text + "'");
    }

    private static long scaled(String amount, String unit) {
        BigDecimal factor =
                BigDecimal.valueOf(unit.matches(".B") ? 1_000 : 1_024).pow("BKMGT".indexOf(unit.charAt(0)));
        return new BigDecimal(amount).multiply(factor).toBigInteger().longValueExact();
    }
}
