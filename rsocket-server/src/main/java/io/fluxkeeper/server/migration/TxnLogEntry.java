package io.fluxkeeper.server.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Adler32;

/**
 * One entry of a ZooKeeper transaction log. The length field in the entry's header decides how many bytes are read. The
 * checksum does not cover that field, so the length may be corrupt.
 */
final class TxnLogEntry {
    private static final int END = 'B';

    /** The header consists of a checksum and a length. */
    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

    /** The total size of the fields that every entry has: session, cxid, zxid, time and type. */
    private static final int BODY_BYTES_MIN = 32;

    private final long sum;
    private final int length;

    /** The body and the end marker; shorter if the file is truncated. */
    private final byte[] bytes;

    private TxnLogEntry(long sum, int length, byte[] bytes) {
        this.sum = sum;
        this.length = length;
        this.bytes = bytes;
    }

    /**
     * Reads the body of an entry.
     *
     * @param log the log, positioned just after the entry's header, which holds {@code sum} and {@code length}
     */
    static TxnLogEntry read(InputStream log, long sum, int length) throws IOException {
        if (length > JuteFileReader.BYTES_MAX) {
            throw new DamagedFileException("a transaction has an invalid length of " + length + " bytes");
        }
        return new TxnLogEntry(sum, length, log.readNBytes(length + 1));
    }

    /** The size of the entry in the file. */
    int size() {
        return HEAD_BYTES + bytes.length;
    }

    boolean isIntact() {
        return isBody(0, length, sum);
    }

    JuteFileReader body() {
        return new JuteFileReader(Arrays.copyOf(bytes, length));
    }

    /**
     * Throws if this invalid entry has a corrupt length field, as opposed to being a write that a crash cut short. The
     * two cases look alike: a length that is too large also makes the entry end in the zero padding or past the end of
     * the file. The length is corrupt if the checksum matches a shorter body, or if the bytes contain another intact
     * entry.
     */
    void requireTorn() throws DamagedFileException {
        if (checksumMatchesShorterBody() || containsIntactEntry()) {
            throw new DamagedFileException("the length field of a transaction is corrupt");
        }
    }

    private boolean checksumMatchesShorterBody() {
        Adler32 computed = new Adler32();
        for (byte next : bytes) {
            if (next == END && computed.getValue() == sum) {
                return true;
            }
            computed.update(next);
        }
        return false;
    }

    private boolean containsIntactEntry() {
        ByteBuffer all = ByteBuffer.wrap(bytes);
        for (int at = 0; at + HEAD_BYTES < bytes.length; at++) {
            int size = all.getInt(at + Long.BYTES);
            boolean isSum = all.getInt(at) == 0; // Adler-32 fills only the lower half of the 8-byte field
            if (isSum && size >= BODY_BYTES_MIN && isBody(at + HEAD_BYTES, size, all.getLong(at))) {
                return true;
            }
        }
        return false;
    }

    private boolean isBody(int from, int size, long expected) {
        if (size >= bytes.length - from || bytes[from + size] != END) {
            return false;
        }
        Adler32 computed = new Adler32();
        computed.update(bytes, from, size);
        return computed.getValue() == expected;
    }
}
