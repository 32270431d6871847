package io.fluxkeeper.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A single-file program ({@code java Hello.java}) must print its uncaught exception like any other program. */
@Timeout(120)
class SingleFileProgramIT {
    @Test
    void showsTheFailure(@TempDir Path directory) throws IOException, InterruptedException {
        Path program = directory.resolve("Hello.java");
        Files.writeString(program, """
                public class Hello {
                    public static void main(String[] args) {
                        throw new io.fluxkeeper.client.NotReachableException("no peer is there", null);
                    }
                }
                """);
        Path output = directory.resolve("output");
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(java.waitFor()).isEqualTo(1);
        assertThat(Files.readString(output, StandardCharsets.UTF_8).strip())
                .endsWith("Exception in thread \"main\" io.fluxkeeper.client.NotReachableException: no peer is there");
    }

    @Test
    void elsewhereThereAreNoFrames() {
        assertThat(new ClientClosedException().getStackTrace()).isEmpty();
    }
}
