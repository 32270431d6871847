package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.FileCopy;
import io.fluxkeeper.core.journal.FileSystemPort;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.Page;
import org.jspecify.annotations.Nullable;

/**
 * A state store in one MVStore file. This class works around three properties of MVStore: page contents have no
 * checksum, auto-commit has to be disabled by two settings, and {@code sync} does not report a closed file
 * ({@code core/docs/internals/formats.md} has the format).
 */
final class MvStateStore implements StateStore {
    /**
     * The state file format number for the first semantics version. Each later semantics version adds one to this
     * number, so that an older server can report that a file is too new. Format 1 was never released and is not
     * supported.
     */
    static final int FIRST_FORMAT = 2;

    /**
     * The number of older MVStore versions that are protected from overwriting, as a fallback if the newest is corrupt.
     */
    private static final int VERSIONS_TO_KEEP = 1;

    /** Disables MVStore's time-based retention, which relies on a wall clock that can jump backwards. */
    private static final int NO_RETENTION = -1;

    /**
     * The heap that the rows of an unfinished file may take before they are written out. Frequent writes keep MVStore's
     * write buffer small. Allocating a large buffer could fail, because a heap full of large values may have no
     * contiguous free space.
     */
    private static final int UNFINISHED_BYTES_MAX = 3 << 20;

    /** An update rewrites each page above its row too. With MVStore's default of 48 keys, those take more bytes than the leaf. */
    private static final int KEYS_PER_PAGE = 16;

    static final String META_MAP = "meta";
    static final String META_KEY = "meta";

    private final FileSystemPort files;
    private final StateFile file;
    private final MVStore store;
    private final Closeable lock;
    private final String fileName;
    private final PeerId peer;
    private final Map<StateTable, BalancedMap> tables = new EnumMap<>(StateTable.class);
    private final MVMap<String, byte[]> metaMap;
    private final StateFileCompactor compactor;
    private final PendingChanges pending = new PendingChanges();
    private final List<SpoolingPin> readers = new ArrayList<>();
    private final List<MvRowScan> scans = new ArrayList<>();
    private StateMeta meta = new StateMeta(Zxid.ZERO, 0, 0);

    /** The size of the live pages at the last commit. It is cached, because computing it visits every chunk. */
    private long stateBytes;

    private int pins;
    private boolean damageFound;
    private boolean maintenanceMetDamage;

    private MvStateStore(FileSystemPort files, StateFile file, Closeable lock, String fileName, PeerId peer) {
        this.files = files;
        this.file = file;
        this.store = mvStore(file);
        this.lock = lock;
        this.fileName = fileName;
        this.peer = peer;
        for (StateTable table : StateTable.STORED) {
            tables.put(table, openMap(store, table.name()));
        }
        this.metaMap = openMap(store, META_MAP);
        this.compactor = new StateFileCompactor(files, file, store, tables.values());
    }

    /** Opens an existing state file. */
    static MvStateStore open(FileSystemPort files, String name, PeerId peer, int supportedVersion) throws IOException {
        MvStateStore opened = start(files, name, peer);
        try {
            opened.meta = opened.readMeta(formatOf(supportedVersion));
            opened.stateBytes = opened.file.usage().state();
            opened.dropBlocksAhead();
            return opened;
        } catch (IOException | RuntimeException unusable) {
            opened.close();
            throw readError(path(files, name), unusable);
        }
    }

    /**
     * Removes the blocks that were written early and that no checkpoint covers yet. Replaying the journal
     * rebuilds these blocks. The stored copies cannot be reused: if the journal has lost its last entries, the rebuilt
     * blocks may differ from them.
     */
    private void dropBlocksAhead() {
        for (StateTable table : StateTable.STORED) {
            String end = meta.endOf(table);
            if (end != null) {
                for (MvRows ahead = new MvRows(table, table(table), end); ahead.hasNext(); ) {
                    table(table).remove(ahead.nextKey());
                }
            }
        }
    }

    /** Starts a new state in an empty file. The file cannot be opened before {@link #finish} is called. */
    static MvStateStore create(FileSystemPort files, String name, PeerId peer) throws IOException {
        return start(files, name, peer);
    }

    private static MvStateStore start(FileSystemPort files, String name, PeerId peer) throws IOException {
        Closeable lock = files.tryLock(name);
        if (lock == null) {
            throw new DataDirectoryException(
                    path(files, name) + " is in use by another process: stop that process first.");
        }
        return start(files, name, peer, lock, null);
    }

    /**
     * Opens MVStore on a state file.
     *
     * @param shared the file if it is already open, otherwise null
     */
    private static MvStateStore start(
            FileSystemPort files, String name, PeerId peer, Closeable lock, FileSystemPort.@Nullable OpenFile shared)
            throws IOException {
        StateFile file = null;
        try {
            file = new StateFile(name, shared == null ? files.open(name) : shared);
            return new MvStateStore(files, file, lock, name, peer);
        } catch (IOException | RuntimeException | AssertionError | OutOfMemoryError unreadable) {
            // Treat all of these exceptions as corruption, since the exception type depends on which bytes are corrupt.
            // Opening reads very little, so even running out of memory means that MVStore trusted a corrupt length.
            if (file != null) {
                file.abandon(unreadable);
            }
            lock.close();
            throw readError(path(files, name), unreadable);
        }
    }

    static MVStore mvStore(StateFile file) {
        MVStore store = new MVStore.Builder()
                .adoptFileStore(file)
                .keysPerPage(KEYS_PER_PAGE)
                .autoCommitDisabled()
                .autoCommitBufferSize(0)
                .open();
        store.setRetentionTime(NO_RETENTION);
        store.setVersionsToKeep(VERSIONS_TO_KEEP);
        return store;
    }

    private static String path(FileSystemPort files, String name) {
        return files.location() + File.separator + name;
    }

    static BalancedMap openMap(MVStore store, String name) {
        return store.openMap(name, new BalancedMap.Builder());
    }

    @Override
    public StateMeta meta() {
        return meta;
    }

    @Override
    public void load(StateVisitor visitor) throws IOException {

        try {
            visitAll(visitor);
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        } finally {
            file.forgetReads();
        }
    }

    private void visitAll(StateVisitor visitor) throws DamagedStateException {
        for (StateTable table : StateTable.STORED) {
            MvRows rows = new MvRows(table, table(table), null);
            while (rows.hasNext()) {
                String key = rows.nextKey();
                visitor.accept(table, key, StoredRow.decode(table, key, rows.stored()));
            }
        }
    }

    /**
     * Reads rows from the last checkpoint. Staged changes are not visible, because the maps change only during a
     * commit.
     */
    @Override
    public StateChunk read(StateTable table, String fromKey, int bytesMax) throws IOException {
        try {
            return ChunkIterator.chunk(table, new MvRows(table, table(table), fromKey), bytesMax);
        } catch (UncheckedIOException unreadable) {
            throw unreadable.getCause();
        }
    }

    @Override
    public void stage(StateDelta delta) {
        pending.add(delta);
    }

    @Override
    public StateMeta stagedMeta() {
        return Objects.requireNonNullElse(pending.meta(), meta);
    }

    @Override
    public long uncommittedBytes() {
        return pending.bytes();
    }

    @Override
    public void commit() throws IOException {
        StateMeta next = pending.meta();
        if (next != null || needsCompaction()) {

            try {
                scans.removeIf(MvRowScan::isOver);
                tables.values().forEach(this::rebalance);
                pending.drainTo(this::put);
                readers.removeIf(SpoolingPin::isClosed);
                readers.forEach(reader -> reader.beforeCommit(
                        store.getUnsavedMemory(), file.usage().state()));
                if (mayCompact()) {
                    compact(next != null);
                }
                writeMeta(next == null ? meta : next);
            } catch (RuntimeException | AssertionError failure) {
                throw writeError(failure);
            }
            compactor.afterCommit(next != null);
            damageFound |= maintenanceMetDamage;
        }
    }

    /** Compaction cannot free space while a version is pinned. */
    private boolean mayCompact() {
        return pins == 0 && !maintenanceMetDamage;
    }

    private void compact(boolean hasChanges) throws IOException {
        try {
            compactor.beforeCommit(hasChanges);
        } catch (DamagedStateException | RuntimeException | AssertionError failure) {
            stopMaintenance(failure);
        }
    }

    private void rebalance(BalancedMap map) {
        try {
            if (!maintenanceMetDamage) {
                map.rebalance();
            }
        } catch (DamagedStateException | RuntimeException | AssertionError failure) {
            stopMaintenance(failure);
        }
    }

    /**
     * Damage that only compaction or rebalancing meets must not fail the checkpoint, because the disk may have no room for a new file yet.
     * Any other failure does.
     */
    private void stopMaintenance(Throwable failure) {
        if (!(writeError(failure) instanceof DamagedStateException)) {
            throw new IllegalStateException(failure);
        }
        maintenanceMetDamage = true;
    }

    @Override
    public long reclaimCost() {
        return stateBytes;
    }

    @Override
    public boolean idleStep() {
        return readers.stream().anyMatch(reader -> reader.copy(1));
    }

    @Override
    public boolean needsCompaction() {
        return mayCompact() && compactor.isWorthwhile();
    }

    /**
     * Writes an encoded row, or removes it if {@code stored} is null, and returns the previous one.
     */
    private byte @Nullable [] put(StateTable table, String key, byte @Nullable [] stored) {
        byte[] before = stored == null ? table(table).remove(key) : table(table).put(key, stored);
        rebalance(table(table));
        for (int i = 0; i < scans.size(); i++) {
            scans.get(i).replaced(table, key, before, stored);
        }
        return before;
    }

    /** Like {@link #put}, for a file that is not a valid state before {@link #finish}. Keeps the heap use bounded. */
    byte @Nullable [] putUnfinished(StateTable table, String key, byte @Nullable [] stored) throws IOException {
        try {
            byte[] previous = put(table, key, stored);
            if (store.getUnsavedMemory() > UNFINISHED_BYTES_MAX) {
                store.commit();
            }
            return previous;
        } catch (RuntimeException | AssertionError failure) {
            throw writeError(failure);
        }
    }

    /** Writes {@code next} as the meta record and makes all rows durable. */
    void finish(StateMeta next) throws IOException {
        try {
            writeMeta(next);
        } catch (RuntimeException | AssertionError failure) {
            throw writeError(failure);
        }
    }

    /**
     * Converts a failed commit to an {@code IOException}. A commit also reads pages, and MVStore may throw anything on a
     * corrupt one, so a failure without another known cause counts as damage. Otherwise the message names the root
     * cause, because MVStore's own gives only a file position.
     */
    private IOException writeError(Throwable failure) {
        boolean isDamage = true;
        Throwable reason = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            reason = cause;
            isDamage &= !(cause instanceof OutOfMemoryError
                    || cause instanceof Invariant.Broken
                    || cause instanceof MVStoreException known
                            && known.getErrorCode() == DataUtils.ERROR_WRITING_FAILED);
        }
        return isDamage
                ? readError(fileName, failure)
                : new IOException("cannot write to " + fileName + ": " + reason.getMessage(), failure);
    }

    private void writeMeta(StateMeta next) throws IOException {
        next.checkFollows(meta, fileName);
        metaMap.put(META_KEY, encode(next));
        file.forceHeaderWrite();
        store.commit();
        store.sync();
        checkOpen();
        Invariant.check(
                !store.hasUnsavedChanges() && file.headerVersion() == store.getCurrentVersion(),
                "the header of %s must name a version that has all changes, or a restart would not find the checkpoint",
                fileName);

        meta = next;
        stateBytes = file.usage().state();
    }

    @Override
    public Pin pin() {

        readers.removeIf(SpoolingPin::isClosed);
        SpoolingPin reader = new SpoolingPin(new VersionPin(), files);
        readers.add(reader);
        return reader;
    }

    @Override
    public RowScan scan(RowScan.Visitor visitor) {
        scans.removeIf(MvRowScan::isOver);
        file.forgetReads();
        MvRowScan scan = new MvRowScan(tables, meta, visitor, () -> damageFound = true);
        scans.add(scan);
        return scan;
    }

    /** Opens a second MVStore on the file, as a restart would. */
    @Override
    public void verifyRoots() throws IOException {
        if (isDeleted()) {
            throw new DamagedStateException("it has been deleted");
        }
        try (MvStateStore second = start(files, fileName, peer, () -> {}, file.readOnly())) {
            second.meta = second.readMeta(Integer.MAX_VALUE);
            if (!second.meta.equals(meta)) {
                throw new DamagedStateException(fileName + " on disk is at zxid " + second.meta.applied()
                        + ", but the last checkpoint was at zxid " + meta.applied());
            }
            for (StateTable table : StateTable.STORED) {
                Page<String, byte[]> root = table(table).getRootPage();
                if (root.isSaved()
                        && !Arrays.deepEquals(
                                contentOf(root), contentOf(second.table(table).getRootPage()))) {
                    throw new DamagedStateException("the root page of table " + table + " has changed on disk");
                }
            }
        } catch (RuntimeException | AssertionError unreadable) {
            throw readError(fileName, unreadable);
        }
    }

    private static Object[] contentOf(Page<String, byte[]> page) {
        List<Object> content = new ArrayList<>(List.of(page.getTotalCount()));
        for (int i = 0; i < page.getKeyCount(); i++) {
            content.add(page.getKey(i));
            content.add(page.isLeaf() ? page.getValue(i) : page.getChildPagePos(i + 1));
        }
        if (!page.isLeaf()) {
            content.add(page.getChildPagePos(0));
        }
        return content.toArray();
    }

    @Override
    public void recreateIfDeleted() throws IOException {
        if (isDeleted()) {
            FileCopy.write(file.readOnly(), files, fileName);
        }
    }

    @Override
    public boolean isDeleted() throws IOException {
        return !files.list().contains(fileName);
    }

    @Override
    public boolean hasRoomForCopy(long spareBytes) throws IOException {
        return files.freeBytes() - spareBytes > (isDeleted() ? 2 : 1) * file.size();
    }

    @Override
    public boolean pollDamage() {
        boolean found = damageFound;
        damageFound = false;
        return found;
    }

    @Override
    public StateSalvage salvage() {
        return new MvSalvage(fileName, peer, file.readOnly(), () -> {});
    }

    @Override
    public String fileName() {
        return fileName;
    }

    /**
     * Closes the file without writing to it; every commit is already durable. MVStore's normal close would write once
     * more with a retention time of zero, which allows it to overwrite older versions.
     */
    @Override
    public void close() throws IOException {
        try {
            store.closeImmediately();
            readers.forEach(SpoolingPin::close);
            scans.forEach(MvRowScan::close);
        } finally {
            lock.close();
        }
    }

    private BalancedMap table(StateTable table) {
        BalancedMap map = tables.get(table);
        if (map == null) {
            throw new IllegalStateException("the state file has no MVStore map for table " + table);
        }
        return map;
    }

    /**
     * Fails if a thread interrupt has closed the file. MVStore's {@code sync} returns normally on a closed file, so
     * this method attempts a small read, which does fail.
     */
    private void checkOpen() throws IOException {
        if (store.isClosed() || store.getPanicException() != null) {
            throw new IOException("state file " + fileName + " was closed unexpectedly by MVStore");
        }
        try {
            store.getFileStore().readFully(null, 0, 16);
        } catch (MVStoreException closed) {
            throw new IOException("state file " + fileName + " was closed during a write", closed);
        }
    }

    private static int formatOf(long semanticsVersion) {
        return (int) (FIRST_FORMAT + semanticsVersion - SemanticsVersion.FOUNDING);
    }

    /** Derives the file format from the semantics version in the settings table. */
    private int format() throws DamagedStateException {
        String key = SemanticsVersion.SETTING;
        byte[] stored = table(StateTable.SETTINGS).get(key);
        return stored == null
                ? FIRST_FORMAT
                : formatOf(new BinaryReader(StoredRow.decode(StateTable.SETTINGS, key, stored)).readLong());
    }

    private byte[] encode(StateMeta of) throws DamagedStateException {
        byte[] content = new BinaryWriter(64)
                .writeInt(format())
                .writeInt(peer.value())
                .writeLong(of.applied().value())
                .writeLong(of.chain())
                .writeLong(of.digest())
                .toByteArray();
        return StoredRow.encode(StateTable.SETTINGS, META_KEY, content);
    }

    private StateMeta readMeta(int formatMax) throws IOException {
        return readMeta(metaMap, fileName, peer, formatMax);
    }

    static StateMeta readMeta(MVMap<String, byte[]> metaMap, String fileName, PeerId peer, int formatMax)
            throws IOException {
        byte[] stored = metaMap.get(META_KEY);
        if (stored == null) {
            throw new DamagedStateException(fileName + " has no complete checkpoint");
        }
        BinaryReader in = new BinaryReader(StoredRow.decode(StateTable.SETTINGS, META_KEY, stored));
        try {
            int format = in.readInt();
            if (format < FIRST_FORMAT || format > formatMax) {
                throw new DataDirectoryException("The state file " + fileName + " has format " + format
                        + "; this version reads formats " + FIRST_FORMAT + " to " + formatMax + ": start "
                        + (format > formatMax ? "a newer" : "an older") + " version.");
            }
            int owner = in.readInt();
            if (owner != peer.value()) {
                throw new DataDirectoryException("The state file " + fileName + " belongs to peer " + owner
                        + ", and this is peer " + peer + ": correct the peer id or the data directory.");
            }
            return new StateMeta(new Zxid(in.readLong()), in.readLong(), in.readLong());
        } catch (MalformedBytesException | IllegalArgumentException invalid) {
            throw new DamagedStateException(fileName + " has invalid checkpoint metadata");
        }
    }

    /** Treats any MVStore exception during a read as corruption. */
    private static IOException readError(String file, Throwable cause) {
        if (cause instanceof IOException already) {
            return already;
        }
        if (cause instanceof MVStoreException known && known.getErrorCode() == DataUtils.ERROR_WRITING_FAILED) {
            // Opening a file also writes to it, and a full disk is not damage.
            return new IOException("cannot write to " + file + ": " + known.getMessage(), known);
        }
        // Strip the file object and the version number that MVStore appends to its messages.
        String reason =
                String.valueOf(cause.getMessage()).replaceAll("(:? (file )?io\\.fluxkeeper\\.\\S+)| \\[[\\d./]+]$", "");
        IOException damage = new DamagedStateException(file + " cannot be read: " + reason);
        damage.initCause(cause);
        return damage;
    }

    /** A view of the maps at the last commit. The maps do not change between commits. */
    private final class VersionPin implements Pin {
        private final StateMeta pinned = meta;
        private final MVStore.TxCounter usage = store.registerVersionUsage();
        private final Map<StateTable, MVMap<String, byte[]>> versions = new EnumMap<>(StateTable.class);

        private boolean closed;

        VersionPin() {
            pins++;
            long version = store.getCurrentVersion();
            for (StateTable table : StateTable.STORED) {
                versions.put(table, table(table).openVersion(version));
            }
        }

        @Override
        public StateMeta meta() {
            return pinned;
        }

        @Override
        public Iterator<StateChunk> chunks(int chunkBytes) {
            return new ChunkIterator(chunkBytes, () -> damageFound = true, table -> {
                MVMap<String, byte[]> version = versions.get(table);
                if (version == null || closed) {
                    throw new IllegalStateException("cannot read the checkpoint: its reader is already closed");
                }
                return new MvRows(table, version, null, pinned.endOf(table));
            });
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                pins--;
                if (!store.isClosed()) {
                    store.deregisterVersionUsage(usage);
                }
            }
        }
    }
}
