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

    /** The intermediate hashes of the current key: element {@code i} covers the first {@code i} characters. */
    private long[] hashes = {RowHash.seed(StateTable.ZNODES)};

    private int length;
    private int shared;

    /** Moves to the next key and returns its hash, as {@link RowHash#ofKey} would compute it. */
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
     * Returns the current key's path. The prefix shared with the previous key is not validated again, so the previous
     * path must have been valid.
     *
     * @throws IllegalArgumentException if the path is invalid
     */
    String path() {
        String whole = new String(path, 0, length);
        if (hasPlainSuffix()) {
            return whole;
        }
        // Validate only from the last slash of the shared prefix onwards. Never start at a trailing slash, because "/"
        // alone would be accepted as the root path.
        int rest = Math.max(0, whole.lastIndexOf('/', Math.min(shared, length - 1) - 1));
        ZnodePath _ = new ZnodePath(whole.substring(rest));
        return whole;
    }

    /**
     * Whether the shared prefix is followed only by ASCII characters from '0' to '~', as is usual between siblings.
     * That range has neither '/' nor '.', so the path is valid if the previous one was.
     */
    private boolean hasPlainSuffix() {
        for (int i = shared; i < length; i++) {
            if (path[i] < '0' || path[i] > '~') {
                return false;
            }
        }
        return shared > 0 && shared < length;
    }
}
