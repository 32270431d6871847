package io.fluxkeeper.core.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultyFilesTest {
    private static final int BLOCKS = 3;

    @ParameterizedTest
    @ValueSource(ints = {512, 4096})
    void aCrashCanKeepEverySubsetOfAWritesBlocks(int blockBytes) throws IOException {
        Set<String> outcomes = new HashSet<>();
        for (int seed = 0; seed < 5_000 && outcomes.size() < 1 << BLOCKS; seed++) {
            FaultyFiles files = new FaultyFiles();
            FileSystemPort.OpenFile file = files.create("file");
            file.write(0, ByteBuffer.wrap("o".repeat(BLOCKS * blockBytes).getBytes(US_ASCII)));
            file.force();
            files.syncDirectory();
            file.write(0, ByteBuffer.wrap("n".repeat(BLOCKS * blockBytes).getBytes(US_ASCII)));

            files.crash(new SplittableRandom(seed));

            String blocks = new String(files.bytes("file"), US_ASCII)
                    .replace("o".repeat(blockBytes), "-")
                    .replace("n".repeat(blockBytes), "+");
            if (blocks.length() == BLOCKS) {
                outcomes.add(blocks);
            }
        }

        assertThat(outcomes).containsExactlyInAnyOrder("---", "--+", "-+-", "-++", "+--", "+-+", "++-", "+++");
    }
}
