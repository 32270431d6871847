package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.Zxid;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/** Tracks the segments and blob files that may hold purged data, and records in an empty marker file that none is left. */
public final class PurgedFiles {
    private static final String MARKER_PREFIX = "erased-";

    private final FileSystemPort files;
    private final BlobFiles blobs;

    PurgedFiles(FileSystemPort files, BlobFiles blobs) {
        this.files = files;
        this.blobs = blobs;
    }

    /** Whether the journal still has a batch with a lower number. */
    public boolean hasBatchBefore(long batch) {
        return blobs.all().stream()
                .map(BlobFile::name)
                .anyMatch(name -> Segment.isName(name) && Segment.firstNumber(name) < batch);
    }

    /** The files that a repair has set aside. They may hold the last copy of other data, so a purge does not delete them. */
    public List<String> setAside() throws IOException {
        return files.list().stream()
                .filter(name -> name.startsWith("kept-") || name.startsWith("damaged-"))
                .toList();
    }

    /** Makes compaction check every current blob file for purged data. */
    public void markBlobFiles() {
        blobs.retired().forEach(file -> file.predatesPurge = true);
    }

    public boolean hasMarkedFiles() {
        return blobs.all().stream().anyMatch(file -> file.predatesPurge);
    }

    public boolean logNeedsMarkedFiles() {
        return blobs.all().stream()
                .anyMatch(file -> file.predatesPurge && blobs.holds().isNeededByLog(file));
    }

    public boolean isErased(Zxid purge) throws IOException {
        return files.list().contains(markerOf(purge));
    }

    /** Replaces the marker. If a crash loses it, the erasure is merely repeated. */
    public void recordErased(Zxid purge) throws IOException {
        for (String name : files.list()) {
            if (name.startsWith(MARKER_PREFIX)) {
                files.delete(name);
            }
        }
        files.syncDirectory(); // no deleted file may come back once the marker exists
        files.create(markerOf(purge)).close();
        files.syncDirectory();
    }

    private static String markerOf(Zxid purge) {
        return MARKER_PREFIX + HexFormat.of().toHexDigits(purge.value());
    }
}
