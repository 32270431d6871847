package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.znode.Identity;
import java.net.InetSocketAddress;
import java.util.List;

/** Formats client input as JSON strings of visible characters, so that it cannot end a log line or pose as a field. */
final class LogText {
    /** Paths and identities are truncated to this length. */
    static final int CHARACTERS_MAX = 1_000;

    /** The minimum length kept of each digest identity, however many share {@link #CHARACTERS_MAX}. */
    private static final int DIGEST_CHARACTERS_MIN = 32;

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
     * Formats all identities as a JSON list, without secrets. Digest names share one length limit, because a client can
     * invent a hundred.
     */
    static String identities(List<Identity> known) {
        int digests = (int) known.stream().filter(LogText::isDigest).count();
        int digestCharacters = Math.max(DIGEST_CHARACTERS_MIN, CHARACTERS_MAX / Math.max(1, digests));
        StringBuilder text = new StringBuilder("[");
        for (Identity identity : known) {
            Identity shown = identity.withoutSecret();
            text.append(text.length() == 1 ? "" : ",");
            quote(
                    truncate(shown.scheme() + ":" + shown.id(), isDigest(shown) ? digestCharacters : CHARACTERS_MAX),
                    text);
        }
        return text.append(']').toString();
    }

    private static boolean isDigest(Identity identity) {
        return identity.scheme().equals("digest");
    }

    static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (isVisible(text, i)) {
                out.append(c);
            } else {
                out.append(String.format("\\u%04x", (int) c));
            }
        }
        out.append('"');
    }

    private static boolean isVisible(String text, int at) {
        char c = text.charAt(at);
        if (c >= ' ' && c < 127) {
            return true;
        }
        if (Character.isSurrogate(c)) { // a surrogate pair may be visible, but a lone surrogate is not
            int whole = Character.isLowSurrogate(c) && at > 0 ? text.codePointAt(at - 1) : text.codePointAt(at);
            return Character.isSupplementaryCodePoint(whole) && isVisible(Character.getType(whole));
        }
        return isVisible(Character.getType(c));
    }

    private static boolean isVisible(int type) {
        return switch (type) {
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
}
