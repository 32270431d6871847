package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.BlobRef;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the file and offset of a blob (a large value) from its reference. Locations are not persisted; startup rebuilds
 * them by scanning the files. Moving a blob therefore requires no update to the stored state. Thread-safe: the journal
 * adds and retires segments, the store's thread moves blobs during compaction, and any thread that may block on disk
 * I/O can read.
 */
public final class BlobFiles implements Closeable {
    static final String PREFIX = "values-";

    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-7][0-9a-f]{15})(?:"
            + Pattern.quote(DataFileNames.SUFFIX) + "|" + Pattern.quote(DataFileNames.OLD_SUFFIX) + ")");

    /** The maximum number of files kept open for reading. */
    private static final int OPEN_MAX = 128;

    /** The result of looking up a blob, ordered from worst to best. */
    public enum Found {
        /** No file has an intact copy of the blob. */
        NOTHING,
        /** The blob has been recorded as lost. */
        LOST,
        WHOLE
    }

    private final FileSystemPort files;
    private final long fileBytes;
    private final BlobHolds holds = new BlobHolds();
    private final DamagedBlobs damage = new DamagedBlobs();

    /** All files, newest first. The list is copy-on-write, and writes are guarded by {@code this}. */
    private volatile List<BlobFile> all = List.of();

    /** The open files, least recently read first. Guarded by {@code this}. */
    private final Set<BlobFile> open = new LinkedHashSet<>();

    /** The sequence number in the name of the newest blob file. Guarded by {@code this}. */
    private long lastNumber;

    /** The number of files deleted so far, which lets a read detect concurrent compaction. Guarded by {@code this}. */
    private long deletions;

    /**
     * Whether the state or the log may refer to blobs. While this is false, trimming simply deletes old segments, as
     * older releases do, because nothing refers to their payloads.
     */
    private volatile boolean inUse;

    private volatile String suffix = DataFileNames.OLD_SUFFIX;

    private BlobFiles(FileSystemPort files, long fileBytes) {
        this.files = files;
        this.fileBytes = fileBytes;
    }

    /** Scans the directory without modifying it. */
    public static BlobFiles open(FileSystemPort files, JournalSettings settings) throws IOException {
        BlobFiles values = new BlobFiles(files, settings.segmentBytes());
        List<String> names = files.list();
        for (String name : names) {
            Matcher numbered = NAME.matcher(name);
            if (numbered.matches()) {
                values.lastNumber = HexFormat.fromHexDigitsToLong(numbered.group(1));
                values.enableRetention();
                values.scan(name);
            }
        }
        for (String name : names) {
            if (Segment.isName(name)) {
                values.scan(name);
            }
        }
        return values;
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    private void scan(String name) throws IOException {
        BlobFile file = new BlobFile(files, name);
        try (FileSystemPort.OpenFile content = files.open(name)) {
            Extents found = BlobScan.of(content);
            if (!found.isEmpty()) {
                content.force(); // after a process crash, the blobs may be only in the page cache
            }
            file.addExtents(content.size(), found);
        }
        add(file);
    }

    /** Enables blob retention: from now on, a trimmed segment is kept if it contains blobs. */
    public void enableRetention() {
        inUse = true;
    }

    public BlobHolds holds() {
        return holds;
    }

    public DamagedBlobs damage() {
        return damage;
    }

    /** Whether any file's index lists the blob. If none does, compaction has deleted it or this peer never had it. */
    public boolean isIndexed(BlobRef name) {
        return all.stream()
                .anyMatch(file ->
                        !file.queryExtents(extents -> extents.offsetsOf(name)).isEmpty());
    }

    /** All files, newest first. */
    public List<BlobFile> all() {
        return all;
    }

    /** The files that hold blobs but are not journal segments, newest first. */
    public List<BlobFile> retired() {
        return all.stream().filter(file -> !Segment.isName(file.name())).toList();
    }

    /** The total size of the {@link #retired} files. */
    public long retiredBytes() {
        return retired().stream().mapToLong(BlobFile::bytes).sum();
    }

    /** The target size of a blob file, in bytes. */
    public long fileBytes() {
        return fileBytes;
    }

    public long freeBytes() throws IOException {
        return files.freeBytes();
    }

    public PurgedFiles purged() {
        return new PurgedFiles(files, this);
    }

    public BlobWriter writer() {
        return new BlobWriter(files, this);
    }

    /**
     * Reads a blob and verifies its checksum.
     *
     * @param into an array of exactly the blob's length
     */
    public Found read(BlobRef name, byte[] into) throws IOException {
        Found found;
        long before;
        do {
            before = deletions();
            found = read(name, into, Set.of());
        } while (found != Found.WHOLE && before != deletions()); // compaction may have moved the blob
        return found;
    }

    /**
     * Reads a blob, ignoring the files in {@code without}. Compaction uses this to check for a copy outside the files
     * that it is about to delete.
     */
    public Found read(BlobRef name, byte[] into, Set<BlobFile> without) throws IOException {
        Found found = Found.NOTHING;
        for (BlobFile file : all) {
            if (without.contains(file)) {
                continue;
            }
            for (long offset : file.queryExtents(extents -> extents.offsetsOf(name))) {
                if (offset == Extents.LOST_OFFSET) {
                    found = Found.LOST;
                } else if (readAt(file, offset, into) && name.matches(into)) {
                    return Found.WHOLE;
                }
            }
        }
        return found;
    }

    private boolean readAt(BlobFile file, long offset, byte[] into) throws IOException {
        boolean complete = file.read(offset, into);
        BlobFile idle = markUsed(file);
        if (idle != null) {
            idle.close();
        }
        return complete;
    }

    /**
     * Marks the file as recently used. If more than {@link #OPEN_MAX} files are now open, returns the least recently
     * used file for the caller to close; otherwise returns null.
     */
    private synchronized @Nullable BlobFile markUsed(BlobFile file) {
        open.remove(file);
        open.add(file);
        BlobFile idle = open.size() > OPEN_MAX ? open.iterator().next() : null;
        open.remove(idle);
        return idle;
    }

    /** The file name suffix for new segments and blob files. */
    String suffix() {
        return suffix;
    }

    /**
     * Renames the existing files from {@code .log} to {@code .dat}, and uses {@code .dat} for future files. The renames
     * are durable after the next directory sync.
     */
    void migrateFileSuffix() throws IOException {
        suffix = DataFileNames.SUFFIX;
        for (BlobFile file : all) {
            file.migrateFileSuffix();
        }
    }

    /**
     * Makes a durable blob file visible to readers. If the file name suffix has changed since the file was created,
     * also renames the file.
     */
    void publish(BlobFile file) throws IOException {
        add(file);
        if (suffix.equals(DataFileNames.SUFFIX)) {
            file.migrateFileSuffix();
        }
    }

    /** Returns the names of the files that were deleted externally since the last call. */
    public List<String> findVanished() throws IOException {
        Set<String> present = Set.copyOf(files.list());
        List<String> vanished = new ArrayList<>();
        for (BlobFile file : all) {
            if (!present.contains(file.name()) && file.hasJustVanished()) {
                vanished.add(file.name());
            }
        }
        return vanished;
    }

    /** The files that are part of the journal, newest first. */
    public List<BlobFile> segments() {
        return all.stream().filter(file -> Segment.isName(file.name())).toList();
    }

    BlobFile named(String name) {
        String stem = DataFileNames.stemOf(name);
        return all.stream()
                .filter(each -> DataFileNames.stemOf(each.name()).equals(stem))
                .findFirst()
                .orElseThrow();
    }

    /** Registers a new journal segment. */
    BlobFile addSegment(String segment) {
        BlobFile file = new BlobFile(files, segment);
        add(file);
        return file;
    }

    /**
     * Deletes a trimmed segment. If the segment contains blobs, renames it to a blob file instead. Either change is
     * durable after the next directory sync.
     */
    void retire(String segment) throws IOException {
        BlobFile file = named(segment);
        if (inUse && !file.queryExtents(Extents::isEmpty)) {
            file.rename(nextFileName());
        } else {
            delete(file);
        }
    }

    /** Deletes a file. Any of its blobs that are still needed must be durable elsewhere. */
    public void delete(BlobFile file) throws IOException {
        synchronized (this) {
            all = all.stream().filter(each -> each != file).toList();
            open.remove(file);
            deletions++;
        }
        file.delete();
    }

    private synchronized long deletions() {
        return deletions;
    }

    private synchronized void add(BlobFile file) {
        all = Stream.concat(Stream.of(file), all.stream()).toList();
    }

    synchronized String nextFileName() {
        return PREFIX + HexFormat.of().toHexDigits(++lastNumber) + suffix;
    }

    @Override
    public void close() throws IOException {
        for (BlobFile file : all) {
            file.close();
        }
    }
}
