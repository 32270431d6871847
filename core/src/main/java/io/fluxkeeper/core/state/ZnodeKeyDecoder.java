package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Arrays;

/**
 * Decodes, validates and hashes the stored keys of znodes. Sorted keys share long prefixes, which are processed only
 * once.
 */
final class ZnodeKeyDecoder {
    private char[] key = new char[0];
    private char[] previous = new char[0];
    private char[] path = new char[0];

    /** The state of the hash before each character, and after the last. */
    private long[] hashes = {RowHash.seed(StateTable.ZNODES)};

    private int length;
    private int shared;

    /** Moves to the next key, and returns its {@link RowHash#ofKey}. */
    long next(String storedKey) {
        int nextLength = storedKey.length();
        if (nextLength > key.length) {
            key = Arrays.copyOf(key, nextLength);
            previous = new char[nextLength];
            path = Arrays.copyOf(path, nextLength);
            hashes = Arrays.copyOf(hashes, nextLength + 1);
        }
        char[] spare = previous;
        previous = key;
        key = spare;
        storedKey.getChars(0, nextLength, key, 0);
        int mismatch = Arrays.mismatch(previous, 0, length, key, 0, nextLength);
        shared = mismatch < 0 ? length : mismatch;
        length = nextLength;
        for (int i = shared; i < length; i++) {
            path[i] = key[i] == StateTable.SLASH_IN_KEYS ? '/' : key[i];
            hashes[i + 1] = RowHash.with(hashes[i], key[i] == '/' ? StateTable.SLASH_IN_KEYS : key[i]);
        }
        return RowHash.endOfKey(hashes[length], length);
    }

    /**
     * Returns the current key's path. The previous key's path must have been valid.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    String path() {
        String whole = new String(path, 0, length);
        // A final slash must not start the rest, where it would pass for the root.
        int rest = Math.max(0, whole.lastIndexOf('/', Math.min(shared, length - 1) - 1));
        ZnodePath unused = new ZnodePath(whole.substring(rest));
        return whole;
    }
}
