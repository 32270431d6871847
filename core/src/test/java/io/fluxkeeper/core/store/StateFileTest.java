package io.fluxkeeper.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.journal.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.WriteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFileTest {
    @TempDir
    Path directory;

    private StateFile file;
    private MVStore store;

    @BeforeEach
    void open() throws IOException {
        DiskFiles files = new DiskFiles(directory);
        file = new StateFile("state", files.create("state"));
        store = new MVStore.Builder().adoptFileStore(file).autoCommitDisabled().open();
    }

    @AfterEach
    void close() {
        store.closeImmediately();
    }

    @Test
    void largeWriteBufferIsReusedAcrossCommits() {
        write(10 << 20);
        write(10 << 20);

        assertThat(bytesKept()).isGreaterThanOrEqualTo(10 << 20);
        write(100);
        assertThat(bytesKept()).isGreaterThanOrEqualTo(10 << 20);
    }

    /** A nearly full heap may have no contiguous space for the buffer to grow into later. */
    @Test
    void largeWriteBufferGrowsStraightToTheMaximum() {
        write(5 << 20);

        assertThat(bytesKept()).isEqualTo(StateFile.KEPT_BYTES_MAX);
    }

    @Test
    void retainedWriteBufferIsCapped() {
        write(40 << 20);
        write(100);
        assertThat(bytesKept()).isEqualTo(StateFile.KEPT_BYTES_MAX);

        write(40 << 20);
        assertThat(bytesKept()).isEqualTo(StateFile.KEPT_BYTES_MAX);
    }

    @Test
    void writeBuffersInUseAtTheSameTimeAreDistinct() {
        write(100); // the buffer is kept
        WriteBuffer one = file.getWriteBuffer();
        assertThat(file.getWriteBuffer()).isNotSameAs(one);
    }

    private void write(int bytes) {
        WriteBuffer buffer = file.getWriteBuffer();
        buffer.put(new byte[bytes]);
        file.releaseWriteBuffer(buffer);
    }

    /** The size of the buffer that the next commit would get; the buffer is kept, so repeated calls agree. */
    private int bytesKept() {
        WriteBuffer buffer = file.getWriteBuffer();
        int capacity = buffer.capacity();
        file.releaseWriteBuffer(buffer);
        assertThat(file.getWriteBuffer()).isSameAs(buffer);
        file.releaseWriteBuffer(buffer);
        return capacity;
    }
}
