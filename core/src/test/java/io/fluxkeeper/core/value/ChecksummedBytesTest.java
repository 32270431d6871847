package io.fluxkeeper.core.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.junit.jupiter.api.Test;

class ChecksummedBytesTest {
    private static final long SEED = Long.getLong("checksum.seed", 1);

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    void theChecksumOfAnyRangeIsThatOfTheJdk() {
        for (int i = 0; i < 500; i++) {
            int from = anyLength(16);
            int to = from + BlobRef.LENGTH_MIN + anyLength(21);
            byte[] bytes = randomBytes(to + anyLength(16));

            assertThat(ChecksummedBytes.of(bytes).checksumOf(from, to))
                    .as("bytes %d to %d of %d; replay with -Dchecksum.seed=%d", from, to, bytes.length, SEED)
                    .isEqualTo(jdk(new CRC32C(), bytes, from, to) << 32 | jdk(new CRC32(), bytes, from, to));
        }
    }

    @Test
    void aLargeRangeIsNotReadAgain() {
        ChecksummedBytes payload = ChecksummedBytes.of(randomBytes(100_000));
        long intact = payload.checksumOf(50, 99_990);

        payload.bytes()[50_000]++;

        assertThat(payload.checksumOf(50, 99_990)).isEqualTo(intact);
    }

    /** Zero, short and long lengths are all frequent. */
    private int anyLength(int bits) {
        return random.nextInt(1 << random.nextInt(bits));
    }

    private byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static long jdk(Checksum crc, byte[] bytes, int from, int to) {
        crc.update(bytes, from, to - from);
        return crc.getValue();
    }
}
