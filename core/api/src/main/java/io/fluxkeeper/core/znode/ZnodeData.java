package io.fluxkeeper.core.znode;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Encodes text or objects as znode data, for any call that takes bytes. {@link WithData} decodes it again. */
public final class ZnodeData {
    private static final int SHOWN_BYTES_MAX = 200;
    private static final int HEX_BYTES_MAX = 16;

    private ZnodeData() {}

    /** Encodes text as UTF-8. */
    public static byte[] text(String text) {
        return text.getBytes(UTF_8);
    }

    /**
     * Encodes an object as JSON. Unlike a client's codec, it writes times as numbers, and does not check that the object can be read back.
     *
     * @throws IllegalArgumentException if Jackson cannot serialize it
     */
    public static byte[] json(Object value) {
        return Json.of(value.getClass()).write(value);
    }

    /**
     * Formats the data as one short line for {@code toString()}. Text is shown in quotes, and binary data in
     * hexadecimal.
     */
    public static String describe(byte @Nullable [] data) {
        if (data == null) {
            return "null";
        }
        String text = beginningOf(data);
        int shownMax = text == null ? HEX_BYTES_MAX : SHOWN_BYTES_MAX;
        String shown = text == null
                ? "0x" + HexFormat.of().formatHex(data, 0, Math.min(data.length, shownMax))
                : '"' + text + '"';
        return data.length > shownMax ? shown + "... (" + data.length + " bytes)" : shown;
    }

    /** Decodes the start of the data; returns null if it is not UTF-8 or has terminal control characters. */
    private static @Nullable String beginningOf(byte[] data) {
        int length = Math.min(data.length, SHOWN_BYTES_MAX);
        CharBuffer decoded = CharBuffer.allocate(length);
        if (UTF_8.newDecoder()
                .decode(ByteBuffer.wrap(data, 0, length), decoded, length == data.length)
                .isError()) {
            return null;
        }
        String line = decoded.flip()
                .toString()
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t");
        return line.chars().anyMatch(Character::isISOControl) ? null : line;
    }
}
