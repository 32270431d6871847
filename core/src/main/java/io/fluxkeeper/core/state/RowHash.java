package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.StateTable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A 64-bit hash of one row of the state, identical on every machine. It detects divergence and corruption, but is not
 * cryptographic.
 */
final class RowHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /** Odd constants with evenly spread bits: the 64-bit golden ratio, and the two multipliers of {@link #mix}. */
    private static final long GOLDEN = 0x9e3779b97f4a7c15L;

    private static final long FIRST = 0xbf58476d1ce4e5b9L;
    private static final long SECOND = 0x94d049bb133111ebL;

    private RowHash() {}

    static long ofKey(StateTable table, String key) {
        return endOfKey(withPart(seed(table), table, key, 0, key.length()), key.length());
    }

    /** Adds the key's characters from {@code from} up to {@code to}, exclusive. */
    static long withPart(long before, StateTable table, String key, int from, int to) {
        long hash = before;
        char slash = table == StateTable.ZNODES ? StateTable.SLASH_IN_KEYS : '/'; // hash the key in its stored form
        for (int i = from; i < to; i++) {
            char c = key.charAt(i);
            hash = with(hash, c == '/' ? slash : c);
        }
        return hash;
    }

    static long endOfKey(long hash, int length) {
        return mix(hash + length);
    }

    static long with(long hash, int character) {
        long with = (hash ^ character) * GOLDEN;
        return with ^ with >>> 29;
    }

    /** Returns the table's hash seed. Digests are stored on disk, so the seed must not depend on {@code ordinal()}. */
    static long seed(StateTable table) {
        return switch (table) {
            case ZNODES -> 1;
            case SESSIONS -> 2;
            case REPLIES -> 3;
            case ENDED -> 4;
            case SETTINGS -> 5;
            case CHANGES -> 6;
            case UNDO -> 7;
            case VALUES -> throw new IllegalArgumentException("blobs are hashed by their references, not as rows");
        };
    }

    /** @param value holds the row's value in its first {@code length} bytes */
    static long ofRow(long keyHash, byte[] value, int length) {
        return ofPart(keyHash, value, 0, length);
    }

    /** Hashes {@code length} bytes of a row, starting at {@code from}. */
    static long ofPart(long keyHash, byte[] value, int from, int length) {
        long hash = keyHash ^ length * GOLDEN;
        int at = from;
        int end = from + length;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            hash = (hash ^ (long) LONGS.get(value, at)) * FIRST;
            hash ^= hash >>> 32;
        }
        long tail = 0;
        for (; at < end; at++) {
            tail = tail << 8 | value[at] & 0xff;
        }
        return mix((hash ^ tail) * SECOND);
    }

    /** The finalizer of SplittableRandom: every input bit affects every output bit. */
    private static long mix(long z) {
        long x = (z ^ z >>> 30) * FIRST;
        x = (x ^ x >>> 27) * SECOND;
        return x ^ x >>> 31;
    }
}
