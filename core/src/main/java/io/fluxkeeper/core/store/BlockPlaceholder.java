package io.fluxkeeper.core.store;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.nio.ByteBuffer;

/**
 * The row that stands in for a lost block of the change log or the undo log. It has the block's share of the digest, and a
 * summary with everything that execution needs to know about the block. A state with a placeholder therefore equals one
 * with the block, so a peer needs no quorum to write it.
 */
public final class BlockPlaceholder {
    /** Every other row of the two logs starts with a zxid, a time or a length, none of which can have this value. */
    private static final long MAGIC = 0x8000_464b_4c4f_5354L;

    private static final int HEAD_BYTES = 2 * Long.BYTES;

    private BlockPlaceholder() {}

    /** Returns a writer for a placeholder, to which the caller adds the summary. */
    public static BinaryWriter begin(long hash) {
        return new BinaryWriter().writeLong(MAGIC).writeLong(hash);
    }

    /** Whether a row of one of the two logs is a placeholder. */
    public static boolean matches(byte[] row) {
        return row.length >= HEAD_BYTES && ByteBuffer.wrap(row).getLong() == MAGIC;
    }

    public static long hashOf(byte[] row) {
        return ByteBuffer.wrap(row).getLong(Long.BYTES);
    }

    public static BinaryReader summaryOf(byte[] row) {
        return new BinaryReader(row, HEAD_BYTES, row.length - HEAD_BYTES);
    }

    public static StateChange change(String key, byte[] row) {
        return new StateChange(StateTable.ofBlock(key), key, out -> out.writeRaw(row, 0, row.length), row.length, true);
    }
}
