package io.fluxkeeper.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fluxkeeper.core.znode.ZnodePath;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Keeps the latest line for each path. Paths are held in memory, lines in a temporary file. Not thread-safe. */
final class SpooledLines implements Closeable {
    private record FileRange(long position, int length) {}

    private final FileChannel file;
    private final SortedMap<ZnodePath, FileRange> ranges = new TreeMap<>();

    SpooledLines() throws IOException {
        file = FileChannel.open(
                Files.createTempFile("fluxkeeper-export", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void put(ZnodePath path, String line) throws IOException {
        byte[] bytes = line.getBytes(UTF_8);
        ranges.put(path, new FileRange(file.position(), bytes.length));
        Channels.newOutputStream(file).write(bytes);
    }

    void remove(ZnodePath path) {
        ranges.remove(path);
    }

    void clear() throws IOException {
        ranges.clear();
        file.truncate(0);
    }

    /** Visits the lines in path order. No line may be added afterwards. */
    void forEach(Consumer<String> consumer) throws IOException {
        for (FileRange range : ranges.values()) {
            consumer.accept(new String(
                    Channels.newInputStream(file.position(range.position)).readNBytes(range.length), UTF_8));
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
