package io.fluxkeeper.client.inspect;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Formats znode data for display: as text if possible, otherwise as Base64 with the prefix {@link #BASE64}. */
public final class Text {
    /** The prefix printed before Base64-encoded binary data. */
    public static final String BASE64 = "base64:";

    private static final int SHORT_LENGTH_MAX = 300;

    private Text() {}

    /** Cuts a text that another client has written, and marks the cut. */
    static String shortened(String text) {
        if (text.length() <= SHORT_LENGTH_MAX) {
            return text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(SHORT_LENGTH_MAX - 1));
        return text.substring(0, SHORT_LENGTH_MAX - (splitsPair ? 1 : 0)) + "...";
    }

    /** Decodes the data; null if it is not UTF-8 or contains terminal control characters. */
    public static @Nullable String of(byte[] data) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
        boolean harmless =
                text.chars().noneMatch(c -> Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t');
        return harmless ? text : null;
    }

    public static String base64(byte[] data) {
        return Base64.getEncoder().encodeToString(data);
    }

    /** Formats the data for printing; empty for null. */
    public static String shown(byte @Nullable [] data) {
        if (data == null) {
            return "";
        }
        String text = of(data);
        // A lone carriage return would let the following text overwrite the line.
        return text == null || text.replace("\r\n", "").indexOf('\r') >= 0 ? BASE64 + base64(data) : text;
    }
}
