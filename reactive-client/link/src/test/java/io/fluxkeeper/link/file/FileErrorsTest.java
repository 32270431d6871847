package io.fluxkeeper.link.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class FileErrorsTest {

    @Test
    void namesTheReasonWhereJavaNamesOnlyTheFile() {
        assertThat(FileErrors.unreadable("a.yml", new AccessDeniedException("a.yml")))
                .isEqualTo("a.yml cannot be read: permission denied");
        assertThat(FileErrors.unreadable("a.yml", new NoSuchFileException("a.yml")))
                .isEqualTo("a.yml cannot be read: no such file or directory");
    }

    @Test
    void keepsTheSystemsReasonWithoutRepeatingTheFileName() {
        assertThat(FileErrors.reason(new FileSystemException("a.yml", null, "Read-only file system")))
                .isEqualTo("Read-only file system");
        assertThat(FileErrors.reason(new IOException("Is a directory"))).isEqualTo("Is a directory");
    }
}
