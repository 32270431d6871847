package io.fluxkeeper.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single-file program ({@code java Hello.java}) must print its uncaught exception like any other program. */
class SingleFileProgramIT {
    @Test
    void singleFileProgramPrintsItsUncaughtException(@TempDir Path directory) throws IOException {
        Path program = directory.resolve("Hello.java");
        Files.writeString(program, """
                public class Hello {
                    public static void main(String[] args) {
                        throw new io.fluxkeeper.client.NotReachableException("no peer is there", null);
                    }
                }
                """);
        ChildProcess.Result java = Launcher.java().main(program.toString()).run();

        assertThat(java.code()).isEqualTo(1);
        assertThat(java.output().strip())
                .endsWith("Exception in thread \"main\" io.fluxkeeper.client.NotReachableException: no peer is there");
    }

    @Test
    void exceptionsOtherwiseHaveNoStackTrace() {
        assertThat(new ClientClosedException().getStackTrace()).isEmpty();
    }
}
