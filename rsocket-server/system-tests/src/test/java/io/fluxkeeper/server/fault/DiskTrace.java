package io.fluxkeeper.server.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the znode names that writes have left in the files of a data directory. */
final class DiskTrace {
    private static final String KEPT = "kept-";

    private DiskTrace() {}

    /** Searches the active files. On a serving peer, matches may be remnants of discarded data. */
    static TreeSet<String> inUse(Path data, Pattern names) {
        return read(data, names, false);
    }

    /** Searches the files that a peer has set aside for its operator. */
    static TreeSet<String> kept(Path data, Pattern names) {
        return read(data, names, true);
    }

    private static TreeSet<String> read(Path data, Pattern names, boolean kept) {
        TreeSet<String> found = new TreeSet<>();
        if (!Files.isDirectory(data)) {
            return found;
        }
        try (Stream<Path> all = Files.list(data)) {
            List<Path> files = all.filter(Files::isRegularFile)
                    .filter(file -> data.relativize(file).toString().startsWith(KEPT) == kept)
                    .toList();
            for (Path file : files) {
                names.matcher(contents(file)).results().forEach(match -> found.add(match.group()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    private static String contents(Path file) throws IOException {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException deleted) {
            return ""; // deleted by the running peer
        }
    }
}
