package io.fluxkeeper.server.audit;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.fluxkeeper.core.znode.Identity;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats client input as JSON strings of visible characters, so that it cannot end a log line or pose as a field. */
final class LogText {
    /** Paths and identities are truncated to this length. */
    static final int CHARACTERS_MAX = 1_000;

    /**
     * A digest identity is never truncated to fewer characters than this. Above this minimum, a client's digest
     * identities share {@link #CHARACTERS_MAX} equally.
     */
    private static final int DIGEST_CHARACTERS_MIN = 32;

    private static final JsonFactory JSON = new JsonFactoryBuilder()
            .characterEscapes(new ControlEscapes())
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build();

    /** Writes one JSON value. */
    interface Content {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private LogText() {}

    /** Truncates the text before it is queued, to bound the memory of a line. */
    static String truncate(String text) {
        return truncate(text, CHARACTERS_MAX);
    }

    private static String truncate(String text, int charactersMax) {
        return text.length() <= charactersMax ? text : text.substring(0, charactersMax) + "...";
    }

    static String address(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    /**
     * Formats all identities as a JSON list, without secrets. A client can make up a hundred digest identities, so
     * those identities share one length limit to keep the line short.
     */
    static String identities(List<Identity> known) {
        int digests = (int) known.stream().filter(LogText::isDigest).count();
        int digestCharacters = Math.max(DIGEST_CHARACTERS_MIN, CHARACTERS_MAX / Math.max(1, digests));
        String[] names = known.stream()
                .map(Identity::withoutSecret)
                .map(shown -> truncate(
                        shown.scheme() + ":" + shown.id(), isDigest(shown) ? digestCharacters : CHARACTERS_MAX))
                .toArray(String[]::new);
        return json(json -> json.writeArray(names, 0, names.length));
    }

    private static boolean isDigest(Identity identity) {
        return identity.scheme().equals("digest");
    }

    static String quote(String text) {
        return json(json -> json.writeString(text));
    }

    /** Returns JSON that consists of visible characters only. */
    static String json(Content content) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            content.writeTo(json);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return escapeInvisible(text.toString());
    }

    /**
     * Escapes invisible code points. {@link CharacterEscapes} cannot do this: it sees one half of a surrogate pair at a
     * time, so it cannot tell an emoji from an invisible tag character or a lone surrogate.
     */
    private static String escapeInvisible(String json) {
        StringBuilder out = new StringBuilder(json.length());
        json.codePoints().forEach(codePoint -> {
            if (isVisible(codePoint)) {
                out.appendCodePoint(codePoint);
            } else {
                for (char c : Character.toChars(codePoint)) {
                    out.append("\\u").append(HexFormat.of().toHexDigits(c));
                }
            }
        });
        return out.toString();
    }

    private static boolean isVisible(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            default -> true;
        };
    }

    /** Writes every control character as a hexadecimal escape, even if JSON has a short escape for it. */
    private static final class ControlEscapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;

        private final int[] ascii = standardAsciiEscapesForJSON();

        ControlEscapes() {
            Arrays.fill(ascii, 0, ' ', ESCAPE_STANDARD);
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii;
        }

        @Override
        public @Nullable SerializableString getEscapeSequence(int c) {
            return null;
        }
    }
}
