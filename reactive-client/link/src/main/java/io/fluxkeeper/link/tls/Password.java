package io.fluxkeeper.link.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The password of a key store or private key. It never appears in {@link #toString}. */
public record Password(String text, @Nullable Path file) {
    public static final Password NONE = new Password("", null);

    private static final String FILE = "file:";
    private static final String LITERAL = "pass:";

    /** Parses a password, or one of OpenSSL's forms {@code file:PATH} and {@code pass:PASSWORD}. */
    public static Password parse(@Nullable String text) {
        if (text == null) {
            return NONE;
        }
        return text.startsWith(FILE)
                ? new Password("", Path.of(text.substring(FILE.length())))
                : new Password(text.startsWith(LITERAL) ? text.substring(LITERAL.length()) : text, null);
    }

    /**
     * Returns the password. A password file is read again on every call, because a key store and its password may be
     * replaced together.
     */
    char[] read() {
        if (file == null) {
            return text.toCharArray();
        }
        return new String(TlsFiles.read(file), StandardCharsets.UTF_8)
                .lines()
                .findFirst()
                .orElse("")
                .toCharArray();
    }

    @Override
    public String toString() {
        return file == null ? "***" : FILE + file;
    }
}
