package io.fluxkeeper.core.znode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.fluxkeeper.core.TerminalOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Formats and parses identities as comma-separated {@code SCHEME:ID} entries. The commas in a certificate's subject and
 * in a digest's user name need no escaping. Any identity can also be written as a JSON string, such as
 * {@code "sasl:a,b"}.
 */
public final class IdentityFormat {
    private static final Pattern NEXT_IDENTITY = Pattern.compile("\\s*+(\"|\\w++:)");
    private static final Pattern SCHEME = Pattern.compile("\\w+");

    private IdentityFormat() {}

    /** Formats an identity so that {@link #parseList} can read it back. The result is safe to print on a terminal. */
    public static String format(Identity identity) {
        String plain = plain(identity);
        boolean unambiguous = hasPlainScheme(identity)
                && TerminalOutput.isSafe(plain)
                && plain.equals(plain.strip())
                && endOfIdentity(plain + ",a:", 0) == plain.length();
        return unambiguous ? plain : quote(plain);
    }

    /** @throws IllegalArgumentException if the text is not a list of identities */
    public static List<Identity> parseList(String text) {
        List<Identity> identities = new ArrayList<>();
        for (int start = 0; start <= text.length(); ) {
            start = skipWhitespace(text, start);
            int end = endOfIdentity(text, start);
            identities.add(parse(text.substring(start, end).strip()));
            start = end + 1;
        }
        return identities;
    }

    /** Writes {@code SCHEME:ID} as a JSON string that is safe to print on a terminal. */
    public static String quote(String identity) {
        String json = new String(JsonStringEncoder.getInstance().quoteAsString(identity));
        return '"' + TerminalOutput.escape(json) + '"';
    }

    static String plain(Identity identity) {
        return identity.scheme() + ":" + identity.id();
    }

    static boolean hasPlainScheme(Identity identity) {
        return SCHEME.matcher(identity.scheme()).matches();
    }

    /** Parses one identity, quoted or not. */
    static Identity parse(String text) {
        String plain = text.startsWith("\"") ? unquote(text) : text;
        int colon = plain.indexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("identity '" + text + "' is not SCHEME:ID, as in user:alice");
        }
        return new Identity(plain.substring(0, colon), plain.substring(colon + 1));
    }

    static int skipWhitespace(String text, int start) {
        int at = start;
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at;
    }

    /**
     * Returns the index just after the JSON string that begins at {@code start}. If the string has no closing quote,
     * returns the length of the text.
     */
    static int endOfQuoted(String text, int start) {
        int at = start + 1;
        while (at < text.length() && text.charAt(at) != '"') {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at + 1, text.length());
    }

    /** The index of the comma that ends the identity, or the length of the text. */
    private static int endOfIdentity(String text, int start) {
        int from = start;
        if (text.startsWith("\"", start)) {
            from = endOfQuoted(text, start);
        } else if (text.startsWith("digest:", start)) {
            from = Math.max(start, text.indexOf(':', start + "digest:".length())); // the colon before the hash
        }
        boolean subject = text.startsWith("x509:", start);
        for (int comma = text.indexOf(',', from); comma >= 0; comma = text.indexOf(',', comma + 1)) {
            if (!subject
                    || NEXT_IDENTITY
                            .matcher(text)
                            .region(comma + 1, text.length())
                            .lookingAt()) {
                return comma;
            }
        }
        return text.length();
    }

    private static String unquote(String text) {
        String error = "a quoted identity must be one JSON string, not " + text;
        if (endOfQuoted(text, 0) != text.length()) {
            throw new IllegalArgumentException(error);
        }
        try (JsonParser parser = new JsonFactory().createParser(text)) {
            parser.nextToken();
            return parser.getText();
        } catch (IOException malformed) {
            throw new IllegalArgumentException(error, malformed);
        }
    }
}
