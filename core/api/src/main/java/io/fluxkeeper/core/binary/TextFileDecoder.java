package io.fluxkeeper.core.binary;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/** Decodes text files that users write in an editor. */
public final class TextFileDecoder {
    private static final char BYTE_ORDER_MARK = '\uFEFF';

    private TextFileDecoder() {}

    /** Decodes UTF-8, or UTF-16 if there is a byte order mark for it, as some Windows editors write. */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        boolean isWide = bytes.length >= 2 && (bytes[0] & 0xff ^ bytes[1] & 0xff) == 1 && (bytes[0] & 0xfe) == 0xfe;
        Charset charset = isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
    }
}
