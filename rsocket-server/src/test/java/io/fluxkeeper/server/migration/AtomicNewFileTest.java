package io.fluxkeeper.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicNewFileTest {
    @TempDir
    Path directory;

    /** A file system without hard links. */
    private FileSystem zip;

    @BeforeEach
    void open() throws IOException {
        zip = FileSystems.newFileSystem(directory.resolve("files.zip"), Map.of("create", "true"));
    }

    @AfterEach
    void close() throws IOException {
        zip.close();
    }

    private Path target(boolean hardLinks) throws IOException {
        return Files.createDirectory(hardLinks ? directory.resolve("out") : zip.getPath("/out"))
                .resolve("backup");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFileAppearsOnlyWhenItIsComplete(boolean hardLinks) throws Exception {
        Path file = target(hardLinks);

        AtomicNewFile.write(file, unfinished -> {
            Files.writeString(unfinished, "new");
            assertThat(file).doesNotExist();
        });

        assertOnlyFile(file, "new");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFileCreatedInTheMeantimeIsNotOverwritten(boolean hardLinks) throws Exception {
        Path file = target(hardLinks);

        assertThatThrownBy(() -> AtomicNewFile.write(file, unfinished -> {
                    Files.writeString(unfinished, "new");
                    Files.writeString(file, "other");
                }))
                .isInstanceOf(IOException.class)
                .hasMessage(file + " already exists; choose another file");

        assertOnlyFile(file, "other");
    }

    private static void assertOnlyFile(Path file, String content) throws IOException {
        assertThat(Files.readString(file)).isEqualTo(content);
        try (Stream<Path> files = Files.list(file.getParent())) {
            assertThat(files).containsExactly(file);
        }
    }
}
