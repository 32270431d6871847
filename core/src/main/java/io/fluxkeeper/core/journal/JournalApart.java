package io.fluxkeeper.core.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A data directory whose journal is in another one, on a disk that nothing else keeps busy. Whoever uses the files sees one
 * directory.
 */
public final class JournalApart implements FileSystemPort {
    private final DiskFiles data;
    private final DiskFiles journal;

    private JournalApart(DiskFiles data, DiskFiles journal) {
        this.data = data;
        this.journal = journal;
    }

    /**
     * Makes the other directory when it is not there.
     *
     * @param journal null for the same one
     * @throws DataDirectoryException if there is a journal among the data too, so that nobody knows which one counts
     */
    public static FileSystemPort of(DiskFiles data, @Nullable Path journal) throws IOException {
        if (journal == null
                || journal.toAbsolutePath()
                        .normalize()
                        .equals(Path.of(data.location()).toAbsolutePath().normalize())) {
            return data;
        }
        if (data.list().stream().anyMatch(JournalApart::isOfJournal)) {
            throw new DataDirectoryException("The data directory " + data.location()
                    + " has a journal, but journal.directory is " + journal + ": move the files "
                    + Segment.PREFIX + "*" + Segment.SUFFIX + " and " + ValueFiles.PREFIX + "*" + Segment.SUFFIX
                    + " there, unless it has newer ones.");
        }
        return new JournalApart(data, new DiskFiles(journal));
    }

    private static boolean isOfJournal(String name) {
        return Segment.isName(name) || ValueFiles.isName(name);
    }

    private DiskFiles placeOf(String name) {
        return isOfJournal(name) ? journal : data;
    }

    @Override
    public String location() {
        return data.location() + " with its journal in " + journal.location();
    }

    @Override
    public List<String> list() throws IOException {
        return Stream.concat(data.list().stream(), journal.list().stream().filter(JournalApart::isOfJournal))
                .sorted()
                .toList();
    }

    @Override
    public OpenFile open(String name) throws IOException {
        return placeOf(name).open(name);
    }

    @Override
    public OpenFile create(String name) throws IOException {
        return placeOf(name).create(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (isOfJournal(from) != isOfJournal(to)) {
            throw new IOException(from + " cannot become " + to + " on another disk");
        }
        placeOf(from).rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        placeOf(name).delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        journal.syncDirectory();
        data.syncDirectory();
    }

    /** Of the disk that is fuller: the peer needs both. */
    @Override
    public long freeBytes() throws IOException {
        return Math.min(data.freeBytes(), journal.freeBytes());
    }

    /** In both directories: neither a copy of one nor the other alone is for another process. */
    @Override
    public @Nullable Closeable tryLock(String name) throws IOException {
        Closeable first = data.tryLock(name);
        if (first == null) {
            return null;
        }
        Closeable second = journal.tryLock(name);
        if (second == null) {
            first.close();
            return null;
        }
        return () -> {
            try (first) {
                second.close();
            }
        };
    }
}
