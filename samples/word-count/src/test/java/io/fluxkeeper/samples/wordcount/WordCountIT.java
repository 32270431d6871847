package io.fluxkeeper.samples.wordcount;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged jar as the sample's README describes. {@code -Dword-count.rounds=10} repeats the run. */
@Tag("slow")
class WordCountIT {
    private static final int ROUNDS = Integer.getInteger("word-count.rounds", 1);

    @TempDir
    private Path temporary;

    @Test
    void countsAreExactWhicheverProcessIsKilled() throws Exception {
        for (int seed = 1; seed <= ROUNDS; seed++) {
            Path output = temporary.resolve("output-" + seed);
            long begun = System.nanoTime();
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-jar",
                            Path.of("target", "word-count.jar").toString(),
                            Integer.toString(seed))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(process.waitFor(SOON.toSeconds(), TimeUnit.SECONDS))
                        .as("ends by itself")
                        .isTrue();
            } finally {
                process.destroyForcibly();
            }
            String printed = Files.readString(output);
            assertThat(process.exitValue()).as(printed).isZero();
            assertThat(printed)
                    .contains("Killed ")
                    .contains("200 of 200 files are counted")
                    .contains("All 400000 words were counted, each exactly once");
            System.out.printf("seed %d: exact after %d s%n", seed, (System.nanoTime() - begun) / 1_000_000_000);
        }
    }
}
