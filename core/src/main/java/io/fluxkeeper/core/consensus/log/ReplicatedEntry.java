package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.ChecksummedBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * A log entry, linked to all earlier entries by a chain hash.
 *
 * @param zxid the entry's position in the log
 * @param previous the zxid of the preceding entry
 * @param payload opaque to consensus; must not be modified
 * @param chain a hash of the previous chain hash, the zxid and the payload; equal hashes mean equal logs
 * @param checksum the payload's {@link ChecksummedBytes#checksum}, computed when the entry is created or decoded
 */
public record ReplicatedEntry(Zxid zxid, Zxid previous, byte[] payload, long chain, long checksum) {

    public ReplicatedEntry(Zxid zxid, Zxid previous, byte[] payload, long chain) {
        this(zxid, previous, payload, chain, ChecksummedBytes.of(payload).checksum());
    }

    public ChecksummedBytes checksummed() {
        return new ChecksummedBytes(payload, checksum);
    }

    /** Creates the entry that follows the one with zxid {@code previous} and chain hash {@code previousChain}. */
    public static ReplicatedEntry after(Zxid previous, long previousChain, Zxid zxid, byte[] payload) {
        ChecksummedBytes checked = ChecksummedBytes.of(payload);
        return new ReplicatedEntry(
                zxid, previous, payload, ChainHash.extend(previousChain, zxid, checked), checked.checksum());
    }

    /** Copies consecutive entries, recomputing their chain hashes starting from {@code previousChain}. */
    public static List<ReplicatedEntry> rechained(long previousChain, Collection<ReplicatedEntry> entries) {
        List<ReplicatedEntry> rechained = new ArrayList<>(entries.size());
        long chain = previousChain;
        for (ReplicatedEntry entry : entries) {
            ReplicatedEntry next = after(entry.previous, chain, entry.zxid, entry.payload);
            rechained.add(next);
            chain = next.chain;
        }
        return rechained;
    }

    /** Whether this entry directly follows the given one, and its chain hash is correct. */
    public boolean isChainedTo(Zxid previousZxid, long previousChain) {
        return previous.equals(previousZxid) && chain == ChainHash.extend(previousChain, zxid, checksummed());
    }

    /** The approximate size in bytes, in memory and on the wire. */
    public int size() {
        return sizeWith(payload);
    }

    /** The {@link #size} that an entry with this payload would have. */
    static int sizeWith(byte[] payload) {
        return sizeWith(payload.length);
    }

    static int sizeWith(int payloadBytes) {
        return payloadBytes + 48;
    }

    @Override
    public String toString() {
        return zxid.toString();
    }
}
