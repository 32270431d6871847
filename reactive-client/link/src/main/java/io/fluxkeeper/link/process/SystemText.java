package io.fluxkeeper.link.process;

import java.io.File;
import java.nio.charset.Charset;

/** Detects text that was, or would be, altered on its way between the operating system and Java. */
public final class SystemText {
    /** Java substitutes this character for bytes that it cannot decode, so the original bytes are lost. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private static final String ENCODING = System.getProperty("sun.jnu.encoding", "UTF-8");

    private SystemText() {}

    /**
     * Returns text that came from the operating system.
     *
     * @param what names the text in the error, which must not show it because it may be a password
     * @throws IllegalArgumentException if it could not be decoded
     */
    public static String requireIntact(String text, String what) {
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw new IllegalArgumentException(what + " has bytes that are invalid in this locale (" + ENCODING
                    + "); use UTF-8 text and LC_ALL=C.UTF-8");
        }
        return text;
    }

    /** Whether another program would receive the text unchanged. */
    public static boolean canPassOn(String text) {
        return File.separatorChar == '\\'
                || !Charset.isSupported(ENCODING)
                || Charset.forName(ENCODING).newEncoder().canEncode(text);
    }
}
