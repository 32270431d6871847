package io.fluxkeeper.core.binary;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes text files that users write in an editor. */
public final class TextFileDecoder {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private TextFileDecoder() {}

    /**
     * Decodes the bytes as UTF-8, unless they start with a UTF-16 byte order mark. Some Windows editors save text as
     * UTF-16.
     */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        boolean isWide = bytes.length >= 2 && (bytes[0] & 0xff ^ bytes[1] & 0xff) == 1 && (bytes[0] & 0xfe) == 0xfe;
        Charset charset = isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }
}
