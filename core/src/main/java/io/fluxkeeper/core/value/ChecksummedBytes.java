package io.fluxkeeper.core.value;

/**
 * Bytes with their checksum. A log entry's payload is read once, when it arrives; the chain hash, the history hash and
 * the references of its blobs all use that result.
 *
 * @param bytes must not be modified
 * @param checksum as in {@link BlobRef}. Its CRC32 is zero if the bytes are too few to contain a blob
 */
public record ChecksummedBytes(byte[] bytes, long checksum) {
    public static ChecksummedBytes of(byte[] bytes) {
        return new ChecksummedBytes(bytes, checksumOf(bytes, 0, bytes.length));
    }

    public int crc32c() {
        return (int) (checksum >>> Integer.SIZE);
    }

    /** The checksum of a range. Reads the range or the bytes around it, whichever is cheaper. */
    public long checksumOf(int from, int to) {
        int inside = to - from;
        int outside = bytes.length - inside;
        if (inside - outside < Crc.DERIVED_BYTES_MIN) {
            return checksumOf(bytes, from, to);
        }
        return pair(
                Crc.CASTAGNOLI.ofRange(crc32c(), bytes, from, to), Crc.IEEE.ofRange((int) checksum, bytes, from, to));
    }

    private static long checksumOf(byte[] bytes, int from, int to) {
        return pair(
                Crc.CASTAGNOLI.of(bytes, from, to), to - from < BlobRef.LENGTH_MIN ? 0 : Crc.IEEE.of(bytes, from, to));
    }

    private static long pair(int crc32c, int crc32) {
        return (long) crc32c << Integer.SIZE | Integer.toUnsignedLong(crc32);
    }
}
