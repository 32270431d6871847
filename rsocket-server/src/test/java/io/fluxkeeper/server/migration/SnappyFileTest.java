package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xerial.snappy.SnappyOutputStream;

/** Reads files written by the Snappy library that ZooKeeper uses. */
class SnappyFileTest {
    private static byte[] packed(byte[] whole) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (SnappyOutputStream out = new SnappyOutputStream(file)) {
            out.write(whole);
        }
        return file.toByteArray();
    }

    private static byte[] read(byte[] file) throws IOException {
        try (SnappyFile in = new SnappyFile(new ByteArrayInputStream(file))) {
            return in.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, 32 << 10, 500_000})
    void writtenDataRoundTrips(int length) throws IOException {
        byte[] whole = new byte[length];
        Random random = new Random(length);
        for (int i = 0; i < length; i++) {
            whole[i] = (byte) (i % 1_000 < 300 ? random.nextInt() : i / 1_000); // partly compressible
        }

        assertThat(read(packed(whole))).isEqualTo(whole);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 20, 4_000})
    void truncatedFileIsRejected(int length) throws IOException {
        byte[] whole = new byte[50_000];
        new Random(1).nextBytes(whole);
        byte[] cut = Arrays.copyOf(packed(whole), length);

        assertThatThrownBy(() -> read(cut)).isInstanceOf(IOException.class);
    }
}
