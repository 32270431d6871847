package io.fluxkeeper.core.protocol;

/** Sanitizes untrusted text for messages and log lines, to prevent log flooding and log injection. */
public final class LogSanitizer {
    private LogSanitizer() {}

    /** Replaces each non-printable character with a question mark, and truncates the text if it is too long. */
    public static String sanitize(String text, int charactersMax) {
        StringBuilder safe = new StringBuilder();
        text.codePoints()
                .limit(charactersMax)
                .forEach(c -> safe.appendCodePoint(
                        Character.isISOControl(c)
                                        || Character.getType(c) == Character.FORMAT
                                        || Character.getType(c) == Character.SURROGATE
                                        || Character.getType(c) == Character.LINE_SEPARATOR
                                        || Character.getType(c) == Character.PARAGRAPH_SEPARATOR
                                ? '?'
                                : c));
        return text.codePointCount(0, text.length()) > charactersMax ? safe + "..." : safe.toString();
    }
}
