package io.fluxkeeper.core.state;

import io.fluxkeeper.core.store.StateTable;
import java.util.HexFormat;

/**
 * Computes {@link RowHash#ofKey} for the znode, the reply and the change log block that nearly every write touches. Consecutive
 * transactions mostly share the block, the znode's parent, and all but the last digits of the reply's key, so this class remembers the
 * hashes of those parts.
 */
final class KeyHashes {
    private static final HexFormat HEX = HexFormat.of();

    /** A reply's key is the session's id and the cxid, each in 16 hexadecimal digits. */
    private static final int REPLY_KEY_LENGTH = 32;

    private long session;
    private long cxidWithoutLastByte;
    private long replyPrefix = prefixOf(0, 0);

    private String block = "";
    private long blockHash = RowHash.ofKey(StateTable.CHANGES, block);

    /** The previous path. Its first {@link #parentLength} characters, up to its last slash, have the hash {@link #parentHash}. */
    private String path = "";

    private int parentLength;
    private long parentHash;

    long ofZnode(String next) {
        int known = next.regionMatches(0, path, 0, parentLength) ? parentLength : 0;
        long hash = known == 0 ? RowHash.seed(StateTable.ZNODES) : parentHash;
        path = next;
        parentLength = next.lastIndexOf('/') + 1;
        parentHash = RowHash.withPart(hash, StateTable.ZNODES, next, known, parentLength);
        return RowHash.endOfKey(
                RowHash.withPart(parentHash, StateTable.ZNODES, next, parentLength, next.length()), next.length());
    }

    long ofReply(long sessionId, long cxid) {
        if (sessionId != session || cxid >>> Byte.SIZE != cxidWithoutLastByte) {
            session = sessionId;
            cxidWithoutLastByte = cxid >>> Byte.SIZE;
            replyPrefix = prefixOf(sessionId, cxid);
        }
        return RowHash.endOfKey(withByte(replyPrefix, cxid), REPLY_KEY_LENGTH);
    }

    private static long prefixOf(long sessionId, long cxid) {
        long hash = RowHash.seed(StateTable.REPLIES);
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            hash = withByte(hash, sessionId >>> shift);
        }
        for (int shift = Long.SIZE - Byte.SIZE; shift > 0; shift -= Byte.SIZE) {
            hash = withByte(hash, cxid >>> shift);
        }
        return hash;
    }

    /** Adds the two digits of the value's lowest byte. */
    private static long withByte(long hash, long value) {
        return RowHash.with(RowHash.with(hash, HEX.toHighHexDigit((int) value)), HEX.toLowHexDigit((int) value));
    }

    long ofBlock(String key) {
        if (!key.equals(block)) {
            block = key;
            blockHash = RowHash.ofKey(StateTable.CHANGES, key);
        }
        return blockHash;
    }
}
