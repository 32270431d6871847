package io.fluxkeeper.core.windows;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class WindowsFileSystemTest {
    private final WindowsFileSystem windows = new WindowsFileSystem();

    @Test
    void anOpenFileCannotBeDeletedRenamedOrReplaced(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(windows.wrapPath(directory).resolve("file"));
        Path other = Files.createFile(file.resolveSibling("other"));
        try (FileChannel open = FileChannel.open(file)) {
            assertThatThrownBy(() -> Files.deleteIfExists(file)).hasMessageEndingWith("is open");
            assertThatThrownBy(() -> Files.move(file, other, StandardCopyOption.ATOMIC_MOVE))
                    .hasMessageEndingWith("is open");
            assertThatThrownBy(() -> Files.move(other, file, StandardCopyOption.ATOMIC_MOVE))
                    .hasMessageEndingWith("is open");
        }
        Files.delete(file);
    }

    @Test
    void lockedBytesBelongToOneChannel(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(windows.wrapPath(directory).resolve("file"));
        try (FileChannel owner = FileChannel.open(file, StandardOpenOption.WRITE);
                FileChannel other = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileLock lock = owner.tryLock()) {
            owner.write(ByteBuffer.allocate(1), 0);
            assertThatThrownBy(() -> other.read(ByteBuffer.allocate(1), 0)).hasMessageContaining("locked");
            assertThatThrownBy(() -> other.write(ByteBuffer.allocate(1), 0)).hasMessageContaining("locked");
        }
    }
}
