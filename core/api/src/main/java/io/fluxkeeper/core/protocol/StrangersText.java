package io.fluxkeeper.core.protocol;

/** What a client wrote, for sentences and log lines: it must neither fill one nor look like another. */
public final class StrangersText {
    private StrangersText() {}

    /** The text with a question mark for each character that cannot be seen, and cut where it is too long. */
    public static String safe(String text, int charactersMax) {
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
