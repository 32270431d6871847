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

    /**
     * Appending this byte to a key gives the upper bound of its subtree: the byte sorts after {@link #SLASH} and before
     * every character that is valid in a name.
     */
    static final byte END = 2;

    /**
     * A lookup table from path bytes to key bytes. Testing each byte for '/' instead would cost a mispredicted branch
     * per slash.
     */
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

    /** Converts a path to its key. An invalid path never produces the key of a valid path. */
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

    /** Returns the key prefix that is common to all descendants of the path. */
    static byte[] prefixBelow(String path) {
        return path.length() == 1 ? new byte[] {SLASH} : of(path + '/');
    }

    /** Returns the exclusive upper bound of the keys in the path's subtree. */
    static byte[] endOf(String path) {
        byte[] end = prefixBelow(path);
        end[end.length - 1] = END;
        return end;
    }

    /**
     * Returns the exclusive upper bound of the keys in a znode's subtree. The first {@code length} bytes of {@code key}
     * identify the znode, which must not be the root.
     */
    static byte[] endOf(byte[] key, int length) {
        byte[] end = Arrays.copyOf(key, length + 1);
        end[length] = END;
        return end;
    }

    /**
     * Returns the key at which to start listing the children whose names sort after {@code text}. The text comes from a
     * client and may not be a valid name. Each character is therefore encoded separately, which preserves the order of
     * {@link String#compareTo}.
     */
    static byte[] afterName(byte[] prefix, String text) {
        ByteArrayOutputStream bound = new ByteArrayOutputStream(prefix.length + text.length() + 1);
        bound.writeBytes(prefix);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bound.write(c);
            } else {
                // A lone surrogate has no UTF-8 encoding, so use U+E000 instead. It sorts the same way, because valid
                // names contain no characters from U+D800 to U+F8FF.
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
