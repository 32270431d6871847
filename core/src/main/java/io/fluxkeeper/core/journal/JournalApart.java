package io.fluxkeeper.core.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A data directory whose journal is in another one, on a disk that nothing else keeps busy. Whoever uses the files sees one
 * directory. The {@link Sidecar} stays with the data, where it shows that the journal's disk was lost or set back.
 */
public final class JournalApart implements FileSystemPort {
    private final FileSystemPort data;
    private final FileSystemPort journal;
    private final Consumer<Runnable> background;

    /** Of the data directory's entries; the first stands for what an earlier process left. With this object as the lock. */
    private long dataChanges = 1;

    private long dataChangesSynced;

    JournalApart(FileSystemPort data, FileSystemPort journal, Consumer<Runnable> background) {
        this.data = data;
        this.journal = journal;
        this.background = background;
    }

    /** For a tool, which may wait for either disk. */
    public static FileSystemPort of(DiskFiles data, @Nullable Path journal) throws IOException {
        return of(data, journal, Runnable::run);
    }

    /**
     * Makes the other directory for a peer that has never had a journal.
     *
     * @param journal null for the same one
     * @param background runs fsyncs of the data's disk on another thread; at most two are under way
     * @throws DataDirectoryException if the other directory is gone, or if there is a journal among the data too, so that nobody
     *     knows which one counts
     */
    public static FileSystemPort of(DiskFiles data, @Nullable Path journal, Consumer<Runnable> background)
            throws IOException {
        if (journal == null
                || journal.toAbsolutePath()
                        .normalize()
                        .equals(Path.of(data.location()).toAbsolutePath().normalize())) {
            return data;
        }
        if (data.list().stream().anyMatch(JournalApart::isOfJournal)) {
            throw new DataDirectoryException("The data directory " + data.location()
                    + " has a journal, but journal.directory is " + journal + ": move the files "
                    + Segment.PREFIX + "* and " + ValueFiles.PREFIX + "*"
                    + " there, unless it has newer ones.");
        }
        if (Files.notExists(journal) && Sidecar.exists(data)) {
            throw new DataDirectoryException(
                    "The data directory " + data.location()
                            + " has had a journal, but journal.directory " + journal
                            + " does not exist: mount its disk, or correct the key. If the journal is lost, create the directory.");
        }
        return new JournalApart(data, new DiskFiles(journal), background);
    }

    private static boolean isOfJournal(String name) {
        return Segment.isName(name) || ValueFiles.isName(name);
    }

    private FileSystemPort placeOf(String name) {
        return isOfJournal(name) ? journal : data;
    }

    private synchronized void changed(String name) {
        if (!isOfJournal(name)) {
            dataChanges++;
        }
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
        OpenFile created = placeOf(name).create(name);
        changed(name);
        return created;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (isOfJournal(from) != isOfJournal(to)) {
            throw new IOException(from + " cannot become " + to + " on another disk");
        }
        placeOf(from).rename(from, to);
        changed(from);
    }

    @Override
    public void delete(String name) throws IOException {
        placeOf(name).delete(name);
        changed(name);
    }

    /** A new or trimmed segment does not wait for the data's disk. */
    @Override
    public void syncDirectory() throws IOException {
        journal.syncDirectory();
        long changes;
        synchronized (this) {
            changes = dataChanges;
            if (changes == dataChangesSynced) {
                return;
            }
        }
        data.syncDirectory();
        synchronized (this) {
            dataChangesSynced = Math.max(dataChangesSynced, changes);
        }
    }

    @Override
    public void aside(Runnable fsync) {
        background.accept(fsync);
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
