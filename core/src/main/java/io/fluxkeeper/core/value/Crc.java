package io.fluxkeeper.core.value;

import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * Computes CRCs, and combines known CRCs into new ones without reading the bytes again. A CRC is the remainder of a
 * polynomial division over GF(2), so {@code crc(A + B) = crc(A) * x^(8 * length(B)) + crc(B)}. As in the JDK, the
 * highest bit of a CRC is the coefficient of {@code x^0}.
 */
public final class Crc {
    public static final Crc CASTAGNOLI = new Crc(0x82f63b78);
    static final Crc IEEE = new Crc(0xedb88320);

    /**
     * The minimum saving, in bytes not read, at which deriving a CRC from known CRCs is worthwhile. The derivation
     * itself costs about as much as reading a few kilobytes.
     */
    public static final int DERIVED_BYTES_MIN = 16 << 10;

    private static final int X = 1 << 30;

    private final int polynomial;

    /** At index {@code i}, the factor that shifts a CRC past {@code 2^i} bytes. */
    private final int[] forward;

    /**
     * At index {@code i}, the factor that undoes shifting a CRC past {@code 2^i} bytes. It is the multiplicative
     * inverse of {@code forward[i]}.
     */
    private final int[] backward;

    private Crc(int polynomial) {
        this.polynomial = polynomial;
        int inverseOfX = polynomial << 1 | 1;
        forward = factors(X);
        backward = factors(inverseOfX);
    }

    /** Computes the CRC of the bytes from {@code from} (inclusive) to {@code to} (exclusive). */
    public int of(byte[] bytes, int from, int to) {
        if (this == CASTAGNOLI) { // separate variables per CRC type let the JIT eliminate the allocations
            CRC32C crc32c = new CRC32C();
            crc32c.update(bytes, from, to - from);
            return (int) crc32c.getValue();
        }
        CRC32 crc32 = new CRC32();
        crc32.update(bytes, from, to - from);
        return (int) crc32.getValue();
    }

    /** The CRC of two consecutive ranges, given the CRC of each. */
    public int concat(int first, int second, int secondLength) {
        return shift(first, forward, secondLength) ^ second;
    }

    /**
     * Derives the CRC of a range from {@code whole}, the CRC of the entire array. Reads only the bytes outside the
     * range.
     */
    int ofRange(int whole, byte[] bytes, int from, int to) {
        int upToEnd = shift(whole ^ of(bytes, to, bytes.length), backward, bytes.length - to);
        return concat(of(bytes, 0, from), upToEnd, to - from); // XOR removes the prefix's contribution to the CRC
    }

    private int shift(int crc, int[] factors, int bytes) {
        int shifted = crc;
        for (int bits = bytes; bits != 0; bits &= bits - 1) {
            shifted = multiply(shifted, factors[Integer.numberOfTrailingZeros(bits)]);
        }
        return shifted;
    }

    private int[] factors(int perBit) {
        int[] factors = new int[Integer.SIZE];
        factors[0] = square(square(square(perBit)));
        for (int i = 1; i < factors.length; i++) {
            factors[i] = square(factors[i - 1]);
        }
        return factors;
    }

    private int square(int factor) {
        return multiply(factor, factor);
    }

    private int multiply(int left, int right) {
        int product = 0;
        int term = right;
        for (int bits = left; bits != 0; bits <<= 1) {
            product ^= (bits >> 31) & term;
            term = (term >>> 1) ^ (-(term & 1) & polynomial);
        }
        return product;
    }
}
