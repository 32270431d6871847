package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.store.ChunkCodec;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import java.util.zip.CRC32C;

/**
 * Encodes a backup piece by piece: a header, the state in length-prefixed chunks, and a trailer.
 * {@code docs/internals/formats.md} describes the format.
 */
public final class BackupWriter {
    /** All backups of one ensemble in one format have the same header. */
    public static final int HEADER_BYTES = 16;

    static final int MAGIC = 0x464b424b;
    static final int FORMAT = 1;

    /** Marks the start of the trailer. This value appears where the next chunk's length would be. */
    static final int END = 0;

    /**
     * The maximum size of a chunk. A row is never split across chunks, and a single change log row can be this large.
     */
    static final int CHUNK_BYTES_MAX = 128 << 20;

    private final CRC32C crc = new CRC32C();
    private long chunks;

    /**
     * Encodes the header.
     *
     * @param ensembleId the ensemble being backed up
     */
    public byte[] header(long ensembleId) {
        return addToCrc(
                new BinaryWriter(HEADER_BYTES).writeInt(MAGIC).writeInt(FORMAT).writeLong(ensembleId));
    }

    public byte[] chunk(StateChunk chunk) {
        BinaryWriter bytes = ChunkCodec.write(chunk);
        chunks++;
        return addToCrc(new BinaryWriter(Integer.BYTES + bytes.size())
                .writeInt(bytes.size())
                .writeRaw(bytes.array(), 0, bytes.size()));
    }

    /** Encodes the trailer, which lets a reader detect a truncated backup. */
    public byte[] end(StateMeta meta) {
        byte[] end = addToCrc(new BinaryWriter(40)
                .writeInt(END)
                .writeLong(chunks)
                .writeLong(meta.applied().value())
                .writeLong(meta.chain())
                .writeLong(meta.digest()));
        return new BinaryWriter(end.length + Integer.BYTES)
                .writeRaw(end, 0, end.length)
                .writeInt((int) crc.getValue())
                .toByteArray();
    }

    /** The number of chunks encoded so far. */
    public long chunks() {
        return chunks;
    }

    private byte[] addToCrc(BinaryWriter written) {
        byte[] bytes = written.toByteArray();
        crc.update(bytes);
        return bytes;
    }
}
