package io.fluxkeeper.core.journal;

import io.fluxkeeper.core.value.ValueName;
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
 * Finds large values by their names. Where they are is written down nowhere: a start reads it from the files themselves, so
 * moving a value changes no state. Thread-safe: the journal adds and retires segments, the store's thread moves values, and
 * any thread that may wait for a disk reads.
 */
public final class ValueFiles implements Closeable {
    static final String PREFIX = "values-";

    private static final Pattern NAME = Pattern.compile(PREFIX + "([0-7][0-9a-f]{15})(?:"
            + Pattern.quote(DataFileNames.SUFFIX) + "|" + Pattern.quote(DataFileNames.OLD_SUFFIX) + ")");

    /** Files that are kept open for reading. */
    private static final int OPEN_MAX = 128;

    /** What became of a value; the later, the better. */
    public enum Found {
        /** No file has it unharmed. */
        NOTHING,
        /** An operator has given it up. */
        LOST,
        WHOLE
    }

    private final FileSystemPort files;
    private final long fileBytes;
    private final ValueHolds holds = new ValueHolds();
    private final DamagedValues damage = new DamagedValues();

    /** Newest first. Replaced as a whole, with this object as the lock; which also guards the next three. */
    private volatile List<ValueFile> all = List.of();

    /** The one that was read last is last. */
    private final Set<ValueFile> open = new LinkedHashSet<>();

    private long lastNumber;
    private long deletions;

    /** Until a state or a history may name values, trimmed segments are deleted, as older programs expect. */
    private volatile boolean inUse;

    private volatile String suffix = DataFileNames.OLD_SUFFIX;

    private ValueFiles(FileSystemPort files, long fileBytes) {
        this.files = files;
        this.fileBytes = fileBytes;
    }

    /** Looks through the directory and changes nothing in it. */
    public static ValueFiles open(FileSystemPort files, JournalSettings settings) throws IOException {
        ValueFiles values = new ValueFiles(files, settings.segmentBytes());
        List<String> names = files.list();
        for (String name : names) {
            Matcher numbered = NAME.matcher(name);
            if (numbered.matches()) {
                values.lastNumber = HexFormat.fromHexDigitsToLong(numbered.group(1));
                values.beginUse();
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
        ValueFile file = new ValueFile(files, name);
        try (FileSystemPort.OpenFile content = files.open(name)) {
            Extents found = ValueScan.of(content);
            if (!found.isEmpty()) {
                content.force(); // a killed process may have left a copy in the cache, for which the original would go
            }
            file.grew(content.size(), found);
        }
        add(file);
    }

    /** From now on, segments with large values stay when they are trimmed. */
    public void beginUse() {
        inUse = true;
    }

    public ValueHolds holds() {
        return holds;
    }

    public DamagedValues damage() {
        return damage;
    }

    /** Whether some file should have the value. If none should, the cleaner has deleted it or it never was here. */
    public boolean shouldHave(ValueName name) {
        return all.stream()
                .anyMatch(file -> !file.ask(extents -> extents.offsetsOf(name)).isEmpty());
    }

    /** Newest first. */
    public List<ValueFile> all() {
        return all;
    }

    /** Those that are not part of the journal, newest first. */
    public List<ValueFile> retired() {
        return all.stream().filter(file -> !Segment.isName(file.name())).toList();
    }

    /** What those take on the disk. */
    public long retiredBytes() {
        return retired().stream().mapToLong(ValueFile::bytes).sum();
    }

    /** The usual size of a file. */
    public long fileBytes() {
        return fileBytes;
    }

    public long freeBytes() throws IOException {
        return files.freeBytes();
    }

    public ValueWriter writer() {
        return new ValueWriter(files, this);
    }

    /** Reads and checks a value. @param into as long as it is */
    public Found read(ValueName name, byte[] into) throws IOException {
        Found found;
        long before;
        do {
            before = deletions();
            found = read(name, into, Set.of());
        } while (found != Found.WHOLE && before != deletions()); // it may have moved meanwhile
        return found;
    }

    /** As if some files were gone; for the thread that deletes them. */
    public Found read(ValueName name, byte[] into, Set<ValueFile> without) throws IOException {
        Found found = Found.NOTHING;
        for (ValueFile file : all) {
            if (without.contains(file)) {
                continue;
            }
            for (long offset : file.ask(extents -> extents.offsetsOf(name))) {
                if (offset == Extents.NOWHERE) {
                    found = Found.LOST;
                } else if (readAt(file, offset, into) && name.names(into)) {
                    return Found.WHOLE;
                }
            }
        }
        return found;
    }

    private boolean readAt(ValueFile file, long offset, byte[] into) throws IOException {
        boolean complete = file.read(offset, into);
        ValueFile idle = used(file);
        if (idle != null) {
            idle.close();
        }
        return complete;
    }

    /** @return one that is to be closed for it; null for none */
    private synchronized @Nullable ValueFile used(ValueFile file) {
        open.remove(file);
        open.add(file);
        ValueFile idle = open.size() > OPEN_MAX ? open.iterator().next() : null;
        open.remove(idle);
        return idle;
    }

    /** Of new files. */
    String suffix() {
        return suffix;
    }

    /** Gives all files, and those to come, the current suffix. Durable with the directory. */
    void dropOldSuffix() throws IOException {
        suffix = DataFileNames.SUFFIX;
        for (ValueFile file : all) {
            file.dropOldSuffix();
        }
    }

    /** Adds a complete file, which may have been begun before the suffix changed. */
    void publish(ValueFile file) throws IOException {
        add(file);
        if (suffix.equals(DataFileNames.SUFFIX)) {
            file.dropOldSuffix();
        }
    }

    /** @return the names of the files that have vanished from the directory since the last call */
    public List<String> findVanished() throws IOException {
        Set<String> present = Set.copyOf(files.list());
        List<String> vanished = new ArrayList<>();
        for (ValueFile file : all) {
            if (!present.contains(file.name()) && file.hasJustVanished()) {
                vanished.add(file.name());
            }
        }
        return vanished;
    }

    /** The files that are part of the journal, newest first. */
    public List<ValueFile> segments() {
        return all.stream().filter(file -> Segment.isName(file.name())).toList();
    }

    ValueFile named(String name) {
        String stem = DataFileNames.stemOf(name);
        return all.stream()
                .filter(each -> DataFileNames.stemOf(each.name()).equals(stem))
                .findFirst()
                .orElseThrow();
    }

    /** The journal has begun that segment. */
    ValueFile begun(String segment) {
        ValueFile file = new ValueFile(files, segment);
        add(file);
        return file;
    }

    /** The journal is through with that segment: it is deleted, or stays for its values. Durable with the directory. */
    void retire(String segment) throws IOException {
        ValueFile file = named(segment);
        if (inUse && !file.ask(Extents::isEmpty)) {
            file.rename(freeName());
        } else {
            delete(file);
        }
    }

    /** Whatever is still needed of it must be durable elsewhere. */
    public void delete(ValueFile file) throws IOException {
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

    private synchronized void add(ValueFile file) {
        all = Stream.concat(Stream.of(file), all.stream()).toList();
    }

    synchronized String freeName() {
        return PREFIX + HexFormat.of().toHexDigits(++lastNumber) + suffix;
    }

    @Override
    public void close() throws IOException {
        for (ValueFile file : all) {
            file.close();
        }
    }
}
