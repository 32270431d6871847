package io.fluxkeeper.core.znode;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns any key, such as a URL or a user's input, into the name of one znode, and back. Different keys get different names.
 *
 * <pre>{@code tenants.child(ZnodeNames.encode("acme/limit")) // the child acme%2Flimit}</pre>
 *
 * <p>A slash, a percent sign, a character that a {@link ZnodePath} forbids, and the dots of the keys {@code .} and {@code ..} are
 * escaped: as {@code %XX} up to U+00FF, and otherwise as {@code %uXXXX} for each UTF-16 unit. The empty key is {@code %}. All other
 * keys are their own names.
 */
public final class ZnodeNames {
    private static final String EMPTY_KEY = "%";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern ESCAPE = Pattern.compile("%u?((?<=u)[0-9A-F]{4}|[0-9A-F]{2})");

    private ZnodeNames() {}

    /** Returns the name for a key. */
    public static String encode(String key) {
        if (key.isEmpty()) {
            return EMPTY_KEY;
        }
        boolean relative = key.equals(".") || key.equals("..");
        StringBuilder name = new StringBuilder(key.length());
        for (int i = 0; i < key.length(); i++) {
            char c = key.charAt(i);
            if (relative || c == '/' || c == '%' || ZnodePath.isForbidden(c)) {
                name.append(c <= 0xFF ? "%" + HEX.toHexDigits((byte) c) : "%u" + HEX.toHexDigits(c));
            } else {
                name.append(c);
            }
        }
        return name.toString();
    }

    /**
     * Returns the key for a name.
     *
     * @throws IllegalArgumentException if {@link #encode} gives this name to no key
     */
    public static String decode(String name) {
        String key = name.equals(EMPTY_KEY)
                ? ""
                : ESCAPE.matcher(name)
                        .replaceAll(escape ->
                                Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
        if (!encode(key).equals(name)) {
            throw new IllegalArgumentException(
                    ZnodePath.quoted(name) + " is not a name that ZnodeNames.encode returns");
        }
        return key;
    }
}
