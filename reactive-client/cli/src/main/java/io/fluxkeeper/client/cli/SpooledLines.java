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

/** The latest line for each path. Only the paths are in memory; the lines are in a temporary file. For one thread at a time. */
final class SpooledLines implements Closeable {
    private record Place(long position, int length) {}

    private final FileChannel file;
    private final SortedMap<ZnodePath, Place> places = new TreeMap<>();

    SpooledLines() throws IOException {
        file = FileChannel.open(
                Files.createTempFile("fluxkeeper-export", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    void put(ZnodePath path, String line) throws IOException {
        byte[] bytes = line.getBytes(UTF_8);
        places.put(path, new Place(file.position(), bytes.length));
        Channels.newOutputStream(file).write(bytes);
    }

    void remove(ZnodePath path) {
        places.remove(path);
    }

    void clear() throws IOException {
        places.clear();
        file.truncate(0);
    }

    /** In the order of their paths; nothing is put afterwards. */
    void forEach(Consumer<String> taker) throws IOException {
        for (Place place : places.values()) {
            taker.accept(new String(
                    Channels.newInputStream(file.position(place.position)).readNBytes(place.length), UTF_8));
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
