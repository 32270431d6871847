package io.fluxkeeper.server.migration;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.Adler32;

/** One entry of a ZooKeeper transaction log, read with the length in its header. No checksum covers that length. */
final class TxnLogEntry {
    private static final int END = 'B';

    /** The header consists of a checksum and a length. */
    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

    /** The size of session, cxid, zxid, time and type, which every entry has. */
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

    boolean isIntact() {
        return isBody(0, length, sum);
    }

    JuteFileReader body() {
        return new JuteFileReader(Arrays.copyOf(bytes, length));
    }

    /**
     * Fails unless this invalid entry is a torn write. An entry whose length field is corrupt and too large also looks
     * torn, because it extends over intact transactions into the zero padding or past the end of the file.
     */
    void requireTorn() throws DamagedFileException {
        if (endsEarlier() || coversAnother()) {
            throw new DamagedFileException("the length field of a transaction is corrupt");
        }
    }

    private boolean endsEarlier() {
        Adler32 computed = new Adler32();
        for (byte next : bytes) {
            if (next == END && computed.getValue() == sum) {
                return true;
            }
            computed.update(next);
        }
        return false;
    }

    private boolean coversAnother() {
        ByteBuffer all = ByteBuffer.wrap(bytes);
        for (int at = 0; at + HEAD_BYTES < bytes.length; at++) {
            int size = all.getInt(at + Long.BYTES);
            boolean isSum = all.getInt(at) == 0; // an Adler-32 checksum has zero upper bits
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
