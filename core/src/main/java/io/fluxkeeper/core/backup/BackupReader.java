package io.fluxkeeper.core.backup;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.ChunkCodec;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateMeta;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Reads a backup sequentially and verifies all of it. */
public final class BackupReader {
    private static final int GZIP_MAGIC = 0x1f8b;

    private final CRC32C crc = new CRC32C();
    private final DataInputStream in;

    /** Receives verified chunks, in order. */
    @FunctionalInterface
    public interface ChunkConsumer {
        void accept(StateChunk chunk) throws IOException;
    }

    /** Creates a reader. The caller should pass a buffered stream. */
    public BackupReader(InputStream in) {
        this.in = new DataInputStream(new CheckedInputStream(in, crc));
    }

    /**
     * Passes every chunk to the consumer.
     *
     * @return the metadata of the state in the backup
     * @throws DamagedBackupException if the input is not a backup, is damaged or truncated, or is from a newer release;
     *     some chunks may already have been passed on
     */
    public StateMeta read(ChunkConsumer consumer) throws IOException {
        try {
            int magic = in.readInt();
            if (magic != BackupWriter.MAGIC) {
                throw new DamagedBackupException(
                        magic >>> Short.SIZE == GZIP_MAGIC
                                ? "the file is compressed; unpack it with gunzip first"
                                : "the file is not a Fluxkeeper backup");
            }
            int format = in.readInt();
            if (format != BackupWriter.FORMAT) {
                throw new DamagedBackupException(
                        "the backup has format " + format + ", which requires a newer Fluxkeeper release");
            }
            in.readLong(); // the ensemble id, for information only
            return readState(consumer);
        } catch (EOFException truncated) {
            throw new DamagedBackupException("the backup is truncated: its end is missing");
        } catch (MalformedBytesException malformed) {
            throw new DamagedBackupException("the backup is damaged: " + malformed.getMessage());
        }
    }

    private StateMeta readState(ChunkConsumer consumer) throws IOException {
        StateDigest digest = new StateDigest();
        long chunks = 0;
        for (int size = in.readInt(); size != BackupWriter.END; size = in.readInt()) {
            if (size < 0 || size > BackupWriter.CHUNK_BYTES_MAX) {
                throw new DamagedBackupException(
                        "the backup is damaged: it has a chunk with the invalid size of " + size + " bytes");
            }
            byte[] bytes = in.readNBytes(size);
            if (bytes.length < size) {
                throw new EOFException();
            }
            StateChunk chunk = ChunkCodec.read(new BinaryReader(bytes));
            if (!chunk.isIntact()) {
                throw new DamagedBackupException(
                        "the backup is damaged: chunk " + (chunks + 1) + " fails its checksum");
            }
            digest.accept(chunk);
            consumer.accept(chunk);
            chunks++;
        }
        long expectedChunks = in.readLong();
        StateMeta meta = new StateMeta(new Zxid(in.readLong()), in.readLong(), in.readLong());
        int computedCrc = (int) crc.getValue();
        if (in.readInt() != computedCrc || expectedChunks != chunks || meta.digest() != digest.value()) {
            throw new DamagedBackupException("the backup is damaged: its contents do not match its trailer");
        }
        if (in.read() >= 0) {
            throw new DamagedBackupException("the backup has " + (1 + in.transferTo(OutputStream.nullOutputStream()))
                    + " more bytes after its end, perhaps a later backup that was appended; split the file there");
        }
        return meta;
    }
}
