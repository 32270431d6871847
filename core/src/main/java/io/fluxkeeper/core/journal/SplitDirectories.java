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
 * Presents two directories as one: the data directory, and a journal directory on a dedicated disk. The {@link
 * SyncMarker} stays in the data directory, so that startup can detect a lost or rolled-back journal disk.
 */
public final class SplitDirectories implements FileSystemPort {
    private final FileSystemPort data;
    private final FileSystemPort journal;
    private final Consumer<Runnable> background;

    /**
     * Counts creations, renames and deletions in the data directory. Starts at 1, because the previous process may have
     * left unsynced changes. Guarded by {@code this}.
     */
    private long dataChanges = 1;

    private long dataChangesSynced;

    SplitDirectories(FileSystemPort data, FileSystemPort journal, Consumer<Runnable> background) {
        this.data = data;
        this.journal = journal;
        this.background = background;
    }

    /**
     * Opens both directories and runs all fsyncs inline. For offline tools, which can afford to wait for either disk.
     */
    public static FileSystemPort of(DiskFiles data, @Nullable Path journal) throws IOException {
        return of(data, journal, Runnable::run);
    }

    /**
     * Opens both directories, and creates the journal directory if the peer has never had a journal.
     *
     * @param journal the journal directory; null to use the data directory
     * @param background runs fsyncs of the data disk on another thread; at most two are pending
     * @throws DataDirectoryException if the journal directory has disappeared, or if the data directory also contains a
     *     journal, so that it is unclear which one is current
     */
    public static FileSystemPort of(DiskFiles data, @Nullable Path journal, Consumer<Runnable> background)
            throws IOException {
        check(data, journal);
        return journal == null || isSame(data, journal)
                ? data
                : new SplitDirectories(data, new DiskFiles(journal), background);
    }

    private static boolean isSame(DiskFiles data, Path journal) {
        return journal.toAbsolutePath()
                .normalize()
                .equals(Path.of(data.location()).toAbsolutePath().normalize());
    }

    /** Fails as {@link #of} would, but creates nothing. */
    public static void check(DiskFiles data, @Nullable Path journal) throws IOException {
        if (journal == null || isSame(data, journal)) {
            return;
        }
        if (data.list().stream().anyMatch(SplitDirectories::isJournalFile)) {
            throw new DataDirectoryException("The data directory " + data.location()
                    + " has a journal, but journal.directory is " + journal + ": move the files "
                    + Segment.PREFIX + "* and " + BlobFiles.PREFIX + "*"
                    + " to the journal directory, unless a newer journal is already there.");
        }
        if (Files.notExists(journal) && SyncMarker.exists(data)) {
            throw new DataDirectoryException("The data directory " + data.location()
                    + " has been used before, but journal.directory " + journal
                    + " does not exist: mount its disk, or correct the setting. If the journal is lost,"
                    + " create an empty journal directory.");
        }
    }

    private static boolean isJournalFile(String name) {
        return Segment.isName(name) || BlobFiles.isName(name);
    }

    private FileSystemPort directoryOf(String name) {
        return isJournalFile(name) ? journal : data;
    }

    private synchronized void changed(String name) {
        if (!isJournalFile(name)) {
            dataChanges++;
        }
    }

    @Override
    public String location() {
        return data.location() + " with its journal in " + journal.location();
    }

    @Override
    public List<String> list() throws IOException {
        return Stream.concat(data.list().stream(), journal.list().stream().filter(SplitDirectories::isJournalFile))
                .sorted()
                .toList();
    }

    @Override
    public OpenFile open(String name) throws IOException {
        return directoryOf(name).open(name);
    }

    @Override
    public OpenFile create(String name) throws IOException {
        OpenFile created = directoryOf(name).create(name);
        changed(name);
        return created;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (isJournalFile(from) != isJournalFile(to)) {
            throw new IOException(
                    "cannot rename " + from + " to " + to + ": the two names map to different directories");
        }
        directoryOf(from).rename(from, to);
        changed(from);
    }

    @Override
    public void delete(String name) throws IOException {
        directoryOf(name).delete(name);
        changed(name);
    }

    /**
     * Syncs the data directory only if it changed, so creating or trimming a segment does not wait for the data disk.
     */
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
    public void runInBackground(Runnable fsync) {
        background.accept(fsync);
    }

    /** The smaller of the two disks' free space, because the peer needs both. */
    @Override
    public long freeBytes() throws IOException {
        return Math.min(data.freeBytes(), journal.freeBytes());
    }

    /**
     * Locks both the data directory and the journal directory. With only one lock, a second process could run on a copy
     * of the locked directory while sharing the unlocked one.
     */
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
