package io.fluxkeeper.core.store;

import java.util.List;

/** The sorted tables of the state. A checkpoint commits all of them atomically. */
public enum StateTable {
    /** Znodes by path, with '/' stored as U+0001 so that subtrees are contiguous. */
    ZNODES {
        @Override
        public String storedKey(String key) {
            return key.replace('/', SLASH_IN_KEYS);
        }

        @Override
        public String keyOf(String storedKey) {
            return storedKey.replace(SLASH_IN_KEYS, '/');
        }
    },
    /** Live sessions by id. */
    SESSIONS,
    /** Recorded replies by session and cxid. */
    REPLIES,
    /** The replies of recently ended sessions. */
    ENDED,
    /** Ensemble settings by name. */
    SETTINGS,
    /**
     * Change log blocks, keyed by their first zxid. This constant must be declared after {@link #SETTINGS}: tables are
     * loaded in this order, and the settings determine how many changes the log retains.
     */
    CHANGES,
    /**
     * Blobs by reference; an empty value marks a lost blob. This table is not in the state file. It is appended to
     * snapshots and backups, after the other tables.
     */
    VALUES,

    /** The rows of the undo log. It is declared last because snapshots identify a table by its ordinal. */
    UNDO;

    /** The tables in a state file, in order. */
    public static final List<StateTable> STORED = List.of(ZNODES, SESSIONS, REPLIES, ENDED, SETTINGS, CHANGES, UNDO);

    /** Replaces '/' in the stored keys of znodes. No valid path contains this character. */
    public static final char SLASH_IN_KEYS = '\u0001';

    /** Starts the key of an undo block, which the sealing zxid follows in hexadecimal. The table's other keys sort before it. */
    public static final String UNDO_BLOCK_PREFIX = "u";

    /** The table of a block that has left memory. The key of a change log block is hexadecimal. */
    public static StateTable ofBlock(String key) {
        return key.startsWith(UNDO_BLOCK_PREFIX) ? UNDO : CHANGES;
    }

    /** Converts the key of a {@link StateChange} to the key that the store sorts by. */
    public String storedKey(String key) {
        return key;
    }

    /** The inverse of {@link #storedKey}. */
    public String keyOf(String storedKey) {
        return storedKey;
    }
}
