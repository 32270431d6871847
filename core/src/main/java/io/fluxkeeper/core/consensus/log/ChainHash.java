package io.fluxkeeper.core.consensus.log;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.value.ChecksummedBytes;
import io.fluxkeeper.core.value.Crc;

/**
 * A running hash that links each log entry to all earlier ones. It detects divergence and corruption, but is not
 * cryptographic.
 */
public final class ChainHash {
    /** The chain hash of an empty log. */
    public static final long EMPTY = 0;

    private ChainHash() {}

    public static long extend(long previousChain, Zxid zxid, byte[] payload) {
        return extend(previousChain, zxid, payload.length, Crc.CASTAGNOLI.of(payload, 0, payload.length));
    }

    public static long extend(long previousChain, Zxid zxid, ChecksummedBytes payload) {
        return extend(previousChain, zxid, payload.bytes().length, payload.crc32c());
    }

    private static long extend(long previousChain, Zxid zxid, int payloadLength, int payloadCrc) {
        long content = Integer.toUnsignedLong(payloadCrc) | (long) payloadLength << 32;
        return mix(mix(previousChain ^ 0x9e3779b97f4a7c15L) + mix(zxid.value() ^ content * 0xff51afd7ed558ccdL));
    }

    /** MurmurHash3's finalizer: every input bit affects every output bit. */
    private static long mix(long z) {
        long x = (z ^ z >>> 33) * 0xff51afd7ed558ccdL;
        x = (x ^ x >>> 33) * 0xc4ceb9fe1a85ec53L;
        return x ^ x >>> 33;
    }
}
