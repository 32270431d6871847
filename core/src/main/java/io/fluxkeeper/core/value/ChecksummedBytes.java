package io.fluxkeeper.core.value;

/**
 * Bytes with their checksum. The checksum of a log entry's payload is computed once, when the entry arrives. The chain
 * hash, the history hash and the entry's blob references all reuse it.
 *
 * @param bytes must not be modified
 * @param checksum the CRC32C and CRC32 of the bytes, concatenated. The CRC32 half is zero if there are fewer than
 *     {@link BlobRef#LENGTH_MIN} bytes
 */
public record ChecksummedBytes(byte[] bytes, long checksum) {
    public static ChecksummedBytes of(byte[] bytes) {
        return new ChecksummedBytes(bytes, checksumOf(bytes, 0, bytes.length));
    }

    public int crc32c() {
        return (int) (checksum >>> Integer.SIZE);
    }

    /**
     * Returns the checksum of a range. If the range covers most of a large array, the result is derived from the known
     * checksum of the whole array, which requires reading only the bytes outside the range.
     */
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
