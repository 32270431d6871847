package io.fluxkeeper.link.tls;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An application's token at an ensemble with a secret, written as {@code USER:VALUE:CA}.
 *
 * @param value the random part, whose hash is in the user's account
 * @param ca the CA that identifies the ensemble
 */
public record Token(String user, String value, KeyPin ca) {
    /** A script that treats the token as a password puts the user's name in front of it once more. */
    private static final Pattern FORM = Pattern.compile("([^:\\s]+):(?:\\1:)?([0-9a-f]{64}):([\\w-]{43})");

    /** Returns null if the text is not a token. */
    public static @Nullable Token tryParse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        return parts.matches() ? new Token(parts.group(1), parts.group(2), new KeyPin(parts.group(3))) : null;
    }

    /**
     * @param source names the origin of the text in the error, which never quotes the text
     * @throws TlsFileException if the text is not a token
     */
    static Token parse(String source, String text) {
        Token token = tryParse(text);
        if (token == null) {
            throw new TlsFileException(
                    source,
                    "must be the whole line USER:VALUE:CA that 'fluxkeeper --secret FILE users token' prints",
                    null);
        }
        return token;
    }

    /** Returns the token's text, which must be kept secret. */
    public String text() {
        return user + ":" + value + ":" + ca.hash();
    }

    @Override
    public String toString() {
        return "a token of " + user;
    }
}
