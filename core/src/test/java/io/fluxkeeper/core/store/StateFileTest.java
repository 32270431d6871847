package io.fluxkeeper.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.journal.DiskFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.SFChunk;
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

    @Test
    void aScanReturnsEveryRowWithoutFillingThePageCache() {
        MVMap<String, byte[]> map = MvStateStore.openMap(store, "rows");
        List<String> keys =
                IntStream.range(100_000, 150_000).mapToObj(Integer::toString).toList();
        keys.forEach(key -> map.put(key, key.getBytes(UTF_8)));
        store.commit();
        assertThat(file.getCacheSizeUsed()).as("MiB cached by the commit").isZero();

        List<String> rows = map.entrySet().stream()
                .map(row -> row.getKey() + new String(row.getValue(), UTF_8))
                .toList();

        assertThat(rows).isEqualTo(keys.stream().map(key -> key + key).toList());
        assertThat(file.getCacheSizeUsed()).as("MiB cached after the scan").isZero();
    }

    @Test
    void readingAheadReportsTheEndOfTheFile() {
        SFChunk chunk = file.createChunk("chunk:1,block:2,len:1");

        assertThatThrownBy(() -> file.readFully(chunk, file.size() - 10, 11))
                .hasMessageContaining("the file ends at byte " + file.size());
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
