package io.fluxkeeper.core.tree;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts between paths and their keys in {@link Pages}. A key is the path in UTF-8, with the byte 1 for each slash.
 * Paths contain neither control characters nor surrogates, so keys sort in path order: a subtree is a range of keys,
 * and children are in name order.
 */
final class PathKeys {
    static final byte SLASH = 1;

    /** Sorts after a slash and before every character of a name. */
    static final byte END = 2;

    /** Translates a path's bytes. Comparing instead would cost a mispredicted branch for each slash. */
    private static final byte[] KEY_BYTES = keyBytes();

    private PathKeys() {}

    private static byte[] keyBytes() {
        byte[] table = new byte[256];
        for (int i = 0; i < table.length; i++) {
            table[i] = (byte) i;
        }
        table['/'] = SLASH;
        table[SLASH] = 0;
        return table;
    }

    /** Returns the key. The key of an invalid path equals that of no valid path. */
    static byte[] of(String path) {
        byte[] key = path.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < key.length; i++) {
            key[i] = KEY_BYTES[key[i] & 0xff];
        }
        return key;
    }

    static String pathOf(byte[] key, int length) {
        return new String(key, 0, length, StandardCharsets.UTF_8).replace((char) SLASH, '/');
    }

    /** The prefix that the keys of all descendants of the path share. */
    static byte[] prefixBelow(String path) {
        return path.length() == 1 ? new byte[] {SLASH} : of(path + '/');
    }

    /** The exclusive upper bound of the keys at and below the path. */
    static byte[] endOf(String path) {
        byte[] end = prefixBelow(path);
        end[end.length - 1] = END;
        return end;
    }

    /** The exclusive upper bound of the keys at and below a znode other than the root, given as a prefix of a key. */
    static byte[] endOf(byte[] key, int length) {
        byte[] end = Arrays.copyOf(key, length + 1);
        end[length] = END;
        return end;
    }

    /**
     * The inclusive lower bound of the children whose names sort after the text. A client supplies the text, so it need
     * not be a valid name: each character is encoded separately, which keeps the order of {@link String#compareTo}.
     */
    static byte[] afterName(byte[] prefix, String text) {
        ByteArrayOutputStream bound = new ByteArrayOutputStream(prefix.length + text.length() + 1);
        bound.writeBytes(prefix);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bound.write(c);
            } else { // names skip from U+D7FF to U+F900, so any character in that gap can stand for a surrogate
                bound.writeBytes(
                        String.valueOf(Character.isSurrogate(c) ? '\ue000' : c).getBytes(StandardCharsets.UTF_8));
            }
        }
        bound.write(END);
        return bound.toByteArray();
    }

    /** The index of the first slash in the range, or -1. */
    static int indexOfSlash(byte[] key, int from, int to) {
        for (int i = from; i < to; i++) {
            if (key[i] == SLASH) {
                return i;
            }
        }
        return -1;
    }
}
