package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.znode.Identity;
import java.net.InetSocketAddress;
import java.util.List;

/** What clients wrote, as a string of JSON in visible characters: it can neither end its line nor pass for a field. */
final class LogText {
    /** Of a path or an identity; the rest is cut off. */
    static final int CHARACTERS_MAX = 1_000;

    /** Of each digest identity, however many share {@link #CHARACTERS_MAX}. */
    private static final int DIGEST_CHARACTERS_MIN = 32;

    private LogText() {}

    /** What a line keeps of it while it waits. */
    static String cut(String text) {
        return cut(text, CHARACTERS_MAX);
    }

    private static String cut(String text, int charactersMax) {
        return text.length() <= charactersMax ? text : text.substring(0, charactersMax) + "...";
    }

    static String address(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    /** All identities as a JSON list, without secrets. Only digest names are shortened: a client can invent a hundred. */
    static String identities(List<Identity> known) {
        int digests = (int) known.stream().filter(LogText::isDigest).count();
        int digestCharacters = Math.max(DIGEST_CHARACTERS_MIN, CHARACTERS_MAX / Math.max(1, digests));
        StringBuilder text = new StringBuilder("[");
        for (Identity identity : known) {
            Identity shown = identity.withoutSecret();
            text.append(text.length() == 1 ? "" : ",");
            quote(cut(shown.scheme() + ":" + shown.id(), isDigest(shown) ? digestCharacters : CHARACTERS_MAX), text);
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
        if (Character.isSurrogate(c)) { // a pair is one character; half of one is none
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
