package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Observes a ZooKeeper server through its files. */
record ZooKeeperProbe(Path directory) implements ServerProbe {
    private static final String SNAPSHOT = "snapshot.";

    @Override
    public Counters counters() {
        return new Counters(0, 0, 0, fileBytes(SNAPSHOT));
    }

    @Override
    public Optional<LogStarts> logStarts() {
        return Optional.empty();
    }

    /** Reads what a restore needs: the newest snapshot, and the transaction logs from its zxid on. */
    @Override
    public long backUp() throws IOException {
        Map.Entry<Long, Path> snapshot = filesByZxid(SNAPSHOT).lastEntry();
        if (snapshot == null) {
            throw new IOException("there is no snapshot in " + directory);
        }
        NavigableMap<Long, Path> logs = filesByZxid("log.");
        long first = Objects.requireNonNullElse(logs.floorKey(snapshot.getKey()), 0L);
        long bytes = read(snapshot.getValue());
        for (Path log : logs.tailMap(first).values()) {
            bytes += read(log);
        }
        return bytes;
    }

    private static long read(Path file) throws IOException {
        return Files.copy(file, OutputStream.nullOutputStream());
    }

    private NavigableMap<Long, Path> filesByZxid(String prefix) throws IOException {
        NavigableMap<Long, Path> found = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory.resolve("version-2"), prefix + "*")) {
            for (Path file : files) {
                found.put(Long.parseLong(file.getFileName().toString().substring(prefix.length()), 16), file);
            }
        }
        return found;
    }
}
