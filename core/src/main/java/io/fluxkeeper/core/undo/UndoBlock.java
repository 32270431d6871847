package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.StateTable;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** An immutable row of the undo log: a {@link Labels label}, and records whose paths have that label. */
public final class UndoBlock {
    static final String KEY_PREFIX = StateTable.UNDO_BLOCK_PREFIX;

    private static final int KEY_LENGTH = keyOf(0, 0).length();

    private final String key;
    private final long sealedBy;
    private final int number;
    public final Tier tier;
    public final String label;
    final long firstZxid;
    public final Moment last;

    /** The size of the row and of the blobs that it keeps on disk. */
    final long weight;

    final long hash;

    /** The row; null once a checkpoint has it. */
    byte @Nullable [] bytes;

    /** The directory that counts this block under semantics version 7. */
    SubtreeShares.@Nullable Directory directory;

    /**
     * Describes a row.
     *
     * @throws MalformedBytesException if the row is neither a placeholder nor a block with at least one record
     */
    UndoBlock(String key, byte[] row, UndoLog.Hash hashes) {
        if (key.length() != KEY_LENGTH) {
            throw new MalformedBytesException("the key of an undo block has the wrong length");
        }
        this.key = key;
        sealedBy = HexFormat.fromHexDigitsToLong(key, 1, 17);
        number = HexFormat.fromHexDigits(key, 17, key.length());
        if (BlockPlaceholder.matches(row)) {
            BinaryReader summary = BlockPlaceholder.summaryOf(row);
            String stored = summary.readString();
            tier = tierOf(stored);
            label = Labels.loaded(tier, stored);
            firstZxid = summary.readLong();
            last = new Moment(summary.readLong(), summary.readLong());
            weight = summary.readLong();
            hash = BlockPlaceholder.hashOf(row);
            summary.requireEnd();
            return;
        }
        String stored = new BinaryReader(row).readString();
        tier = tierOf(stored);
        label = Labels.loaded(tier, stored);
        long first = Long.MAX_VALUE;
        Moment newest = null;
        long blobBytes = 0;
        for (UndoRecords records = recordsOf(row); records.next(); ) {
            first = Math.min(first, records.replaced().zxid());
            newest = newest == null ? records.replaced() : Moment.later(newest, records.replaced());
            blobBytes += records.blobBytes();
        }
        if (newest == null || label.isEmpty()) {
            throw new MalformedBytesException("an undo block has no records or no label");
        }
        firstZxid = first;
        last = newest;
        weight = row.length + blobBytes;
        hash = hashes.of(key, row, 0, row.length);
    }

    private static Tier tierOf(String storedLabel) {
        return storedLabel.isEmpty() ? Tier.UNRANKED : Tier.ofCode(storedLabel.charAt(0));
    }

    byte[] placeholder() {
        return BlockPlaceholder.begin(hash)
                .writeString(Labels.stored(tier, label))
                .writeLong(firstZxid)
                .writeLong(last.zxid())
                .writeLong(last.timeMillis())
                .writeLong(weight)
                .toByteArray();
    }

    /** Keys sort in the order in which blocks are sealed. The number counts the blocks of one transaction. */
    static String keyOf(long sealedBy, int number) {
        return KEY_PREFIX
                + HexFormat.of().toHexDigits(sealedBy)
                + HexFormat.of().toHexDigits(number);
    }

    /** Returns a writer for a row, to which the caller adds the records. */
    static BinaryWriter begin(String label, int recordBytes) {
        return new BinaryWriter(Integer.BYTES + BinaryWriter.utf8Length(label) + recordBytes).writeString(label);
    }

    public static UndoRecords recordsOf(byte[] row) {
        BinaryReader in = new BinaryReader(row);
        in.skip(in.readInt());
        return new UndoRecords(row, in.position(), row.length);
    }

    /** The key of the row in the store. */
    public String key() {
        return key;
    }

    /** Returns the row; null if only the store has it. */
    public byte @Nullable [] bytes() {
        return bytes;
    }

    int number() {
        return number;
    }

    long sealedBy() {
        return sealedBy;
    }

    /** Orders blocks by their newest record. */
    static int compareAge(UndoBlock first, UndoBlock second) {
        int order = Long.compare(first.last.zxid(), second.last.zxid());
        order = order != 0 ? order : Long.compare(first.sealedBy, second.sealedBy);
        return order != 0 ? order : Integer.compare(first.number, second.number);
    }
}
