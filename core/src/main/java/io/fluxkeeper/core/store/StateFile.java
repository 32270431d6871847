package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.memory.MemoryBudgets;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.Chunk;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.WriteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * MVStore's file, implemented on the peer's file system abstraction. MVStore's own implementation interprets parts of a
 * path ({@code ~}, {@code \}, {@code nio:}) and silently ignores a sync after close.
 *
 * <p>The write buffer is reused across commits. MVStore discards buffers over 4 MiB and regrows them in steps of 50%,
 * so a 10 MiB commit would leave 27 MiB of garbage. Those humongous allocations make G1 start marking long before the
 * heap is full.
 *
 * <p>Not thread-safe, like {@link StateStore}.
 */
final class StateFile extends RandomAccessStore {
    /** The largest write buffer that MVStore would reuse by itself. */
    private static final int SMALL_BYTES_MAX = 4 << 20;

    /**
     * The largest write buffer that is reused. A commit rarely needs a larger buffer, and only if the state is large.
     */
    static final int KEPT_BYTES_MAX = (int) MemoryBudgets.ofThisJvm().storeBuffer();

    /**
     * The B-tree page size, which is half of MVStore's default. An update rewrites the whole page that holds the row,
     * so the smaller page halves the cost of random updates in a million-row state.
     */
    private static final int PAGE_SPLIT_BYTES = 4096;

    /**
     * There is no page cache. Client reads never reach the store, and scans and commits go in key order, so they need each page once. Cached pages
     * would only be copied by the garbage collector, and would hide damage from the scrubber.
     */
    private static final int CACHE_MIB = 0;

    /** MVStore compacts only while its chunks are less full than it is told. */
    private static final int ANY_FILL_PERCENT = 101;

    /**
     * The header key that marks a clean shutdown. If the key is set, MVStore removes it during the next commit and must
     * therefore rewrite the header. {@link #forceHeaderWrite} sets the key to get that effect.
     */
    private static final String CLEAN_MARK = "clean";

    /** MVStore's unit for the position and the length of a chunk. */
    static final int BLOCK_BYTES = 4096;

    private static final Comparator<SFChunk> NEWEST_FIRST = Comparator.comparingLong(chunk -> -chunk.version);

    private final FileSystemPort.OpenFile file;
    private int bufferBytes = 1 << 20;
    private @Nullable WriteBuffer reusableBuffer;
    private final ReadAhead pages;

    /** The chunks that MVStore is asked to rewrite. */
    private Collection<SFChunk> chosen = List.of();

    /** Written before anything else, unless both copies of the header named the chunk at which the file was opened. */
    private @Nullable ByteBuffer correctedHeader;

    /** Wraps an open file, and closes it when this object is closed. */
    StateFile(String name, FileSystemPort.OpenFile file) throws IOException {
        // Configured here because MVStore's builder applies these settings only to files that it creates itself.
        super(new HashMap<>(Map.of("pageSplitSize", PAGE_SPLIT_BYTES, "cacheSize", CACHE_MIB)));
        this.file = file;
        this.pages = new ReadAhead(file);
        init(name, false);
        setSize(file.size());
        if (size() > SMALL_BYTES_MAX && !(file instanceof ReadOnlyFile)) {
            reusableBuffer = largestBuffer(); // allocate now, while the heap is still mostly free
        }
    }

    /** Makes the next read of a page go to the file. */
    void forgetReads() {
        pages.clear();
    }

    /** Returns a read-only view, for opening a second store on the same file. */
    FileSystemPort.OpenFile readOnly() {
        return new ReadOnlyFile(file);
    }

    @Override
    public ByteBuffer readFully(@Nullable SFChunk chunk, long position, int length) {

        try {
            ByteBuffer bytes =
                    chunk == null ? ByteBuffer.wrap(file.read(position, length)) : pages.read(position, length);
            if (bytes.remaining() < length) {
                throw new EOFException("the file ends at byte " + (position + bytes.remaining()));
            }
            return bytes;
        } catch (IOException failure) {
            throw failed(
                    DataUtils.ERROR_READING_FAILED, "cannot read " + length + " bytes at offset " + position, failure);
        }
    }

    /**
     * Forces the next commit to rewrite the header, which completes a checkpoint. By default, MVStore rewrites the header only
     * occasionally, and searches for newer chunks at startup.
     */
    void forceHeaderWrite() {
        storeHeader.put(CLEAN_MARK, 1);
    }

    /** The version that the header named when MVStore last read or wrote it. */
    long headerVersion() {
        return new StateFileHeader(storeHeader).version();
    }

    /**
     * Writes bytes to the file. A header write is preceded by an fsync, because the header must not become durable
     * before the chunk that it points to.
     */
    @Override
    protected void writeFully(@Nullable SFChunk chunk, long position, ByteBuffer source) {
        correctHeader();
        int length = source.remaining();
        pages.clear();
        try {
            if (position == 0 && hasPersistentData()) {
                file.force();
            }
            file.write(position, source);
        } catch (IOException failure) {
            throw failed(
                    DataUtils.ERROR_WRITING_FAILED, "cannot write " + length + " bytes at offset " + position, failure);
        }
        setSize(Math.max(size(), position + length));
    }

    /** The next chunk may get the id and the position that the old header names. That header would vouch for it even if it was torn. */
    private void correctHeader() {
        ByteBuffer header = correctedHeader;
        if (header != null) {
            correctedHeader = null;
            writeFully(null, 0, header);
            sync();
        }
    }

    /**
     * Opens the newest chunk that is known to have been written completely, or an older one if that is damaged. MVStore's own
     * method would take any chunk whose first and last block are present, although a power failure can lose the blocks between them. It could also
     * confuse such a chunk with a later one that has the same id.
     */
    @Override
    protected void readStoreHeader(boolean recoveryMode) {
        sync(); // a killed process may have left the header only in the page cache
        ByteBuffer headerBlocks = readFully((SFChunk) null, 0, StateFileHeader.BYTES);
        StateFileHeader header = StateFileHeader.read(headerBlocks);
        if (header == null) {
            throw new MVStoreException(DataUtils.ERROR_FILE_CORRUPT, "Store header is corrupt");
        }
        storeHeader.putAll(header.fields());
        processCommonHeaderAttributes();

        SFChunk named = readChunkHeaderAndFooter(header.block(), header.chunkId());
        if (named == null || hasSuccessor(named) || !openAt(named)) {
            openAtFirstUsable(completeChunks(header, named));
        }
        if (hasPersistentData()) {
            ByteBuffer correct = header.naming(lastChunk).encode();
            correctedHeader = correct.equals(headerBlocks) ? null : correct;
        }
        for (SFChunk chunk : chunks()) {
            if (chunk.len > 0) { // otherwise it is dead, and was overwritten before the crash
                markUsed(chunk.block * BLOCK_BYTES, chunk.len * BLOCK_BYTES);
            }
            if (chunk.maxLenLive == 0) {
                registerDeadChunk(chunk);
            }
        }
    }

    /** Looks in the two places where MVStore puts a chunk without rewriting the header. */
    private boolean hasSuccessor(SFChunk chunk) {
        SFChunk last = discoverChunk(size() / BLOCK_BYTES);
        return last != null && last.version > chunk.version
                || readChunkHeaderAndFooter(chunk.next, (chunk.id + 1) & Chunk.MAX_ID) != null;
    }

    /**
     * Scans the whole file, and returns the complete chunks, newest first. Both the header and the next chunk are written only after a
     * chunk's fsync, so either proves that it is complete. Only older releases leave more than one chunk after the header's.
     */
    private List<SFChunk> completeChunks(StateFileHeader header, @Nullable SFChunk named) {
        List<SFChunk> found = new ArrayList<>();
        if (named != null) {
            found.add(named); // the sort keeps it ahead of a torn chunk with the same version
        }
        for (SFChunk chunk = discoverChunk(size() / BLOCK_BYTES); chunk != null; chunk = discoverChunk(chunk.block)) {
            found.add(chunk);
        }
        found.sort(NEWEST_FIRST);
        // In a file of release 0.1.0, the header may name no chunk at all, and the newest may hold the only checkpoint.
        if (header.version() > 0 && !found.isEmpty()) {
            long newestComplete = Math.max(header.version(), found.get(0).version - 1);
            found.removeIf(chunk -> chunk.version > newestComplete);
        }
        return found;
    }

    private void openAtFirstUsable(List<SFChunk> candidates) {
        if (!candidates.isEmpty() && candidates.stream().noneMatch(this::openAt)) {
            throw new MVStoreException(
                    DataUtils.ERROR_FILE_CORRUPT, "File is corrupted - unable to recover a valid set of chunks");
        }
    }

    /** Makes this the newest chunk. Returns whether all chunks that it needs are in their places. */
    private boolean openAt(SFChunk chunk) {
        return findLastChunkWithCompleteValidChunkSet(NEWEST_FIRST, Map.of(chunk.block, chunk), false);
    }

    /**
     * Computes the file's space usage by visiting every chunk. The number of chunks is bounded: each commit adds one,
     * and all chunks together are at most about three times the size of the state.
     */
    StateFileUsage usage() {
        return StateFileUsage.of(size(), chunks());
    }

    private Collection<SFChunk> chunks() {
        Map<Integer, SFChunk> byId = getChunks();
        return byId.values();
    }

    Stream<SFChunk> chunksInUse() {
        return chunks().stream().filter(chunk -> chunk.maxLenLive > 0);
    }

    /** The size of the largest free region between the chunks. */
    long largestGap() {
        long largest = 0;
        long end = StateFileHeader.BLOCKS;
        for (SFChunk chunk : chunks().stream()
                .sorted(Comparator.comparingLong(each -> each.block))
                .toList()) {
            largest = Math.max(largest, chunk.block - end);
            end = Math.max(end, chunk.block + chunk.len);
        }
        return largest * BLOCK_BYTES;
    }

    /** Adds all live pages of these chunks to the next commit, including those of MVStore's own maps. Skips the chunks that exceed the limit. */
    void rewrite(Collection<SFChunk> evacuated, int bytesMax) {
        chosen = evacuated;
        try {
            compact(ANY_FILL_PERCENT, bytesMax);
        } finally {
            chosen = List.of();
        }
    }

    @Override
    public Collection<SFChunk> getRewriteCandidates() {
        return chosen;
    }

    @Override
    public void sync() {
        try {
            file.force();
        } catch (IOException failure) {
            throw failed(DataUtils.ERROR_WRITING_FAILED, "cannot fsync the state file", failure);
        }
    }

    @Override
    protected void truncate(long size) {
        try {
            file.truncate(size);
        } catch (IOException failure) {
            throw failed(
                    DataUtils.ERROR_WRITING_FAILED, "cannot truncate the state file to " + size + " bytes", failure);
        }
        setSize(Math.min(size(), size));
    }

    private static MVStoreException failed(int code, String what, IOException cause) {
        MVStoreException failure = new MVStoreException(code, what + ": " + cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    @Override
    public void close() {
        try {
            super.close();
        } finally {
            closeFile();
        }
    }

    private void closeFile() {
        try {
            file.close();
        } catch (IOException failure) {
            throw failed(DataUtils.ERROR_WRITING_FAILED, "cannot close the state file", failure);
        }
    }

    /**
     * Closes the file after MVStore failed to open it. MVStore's close may then throw, because it has no layout map.
     */
    void abandon(Throwable reason) {
        try {
            close();
        } catch (RuntimeException nothingToClose) {
            reason.addSuppressed(nothingToClose);
        }
    }

    @Override
    public void open(String fileName, boolean readOnly, char @Nullable [] encryptionKey) {
        throw new UnsupportedOperationException("the state file is already open");
    }

    @Override
    public FileStore<SFChunk> open(String fileName, boolean readOnly) {
        throw new UnsupportedOperationException("opening a second MVStore file store is not supported");
    }

    @Override
    public void backup(ZipOutputStream out) {
        throw new UnsupportedOperationException("MVStore backup is not supported; use StateStore.pin() instead");
    }

    private WriteBuffer largestBuffer() {
        bufferBytes = KEPT_BYTES_MAX;
        return new WriteBuffer(bufferBytes);
    }

    @Override
    public WriteBuffer getWriteBuffer() {
        WriteBuffer buffer = reusableBuffer;
        reusableBuffer = null;
        return buffer == null ? new WriteBuffer(bufferBytes) : buffer;
    }

    /**
     * Keeps the buffer for reuse. The first buffer to outgrow {@link #SMALL_BYTES_MAX} is dropped instead, and the next
     * one is allocated at the full {@link #KEPT_BYTES_MAX}. Allocating early is safer, because large values may later
     * fragment the heap.
     */
    @Override
    public void releaseWriteBuffer(WriteBuffer buffer) {
        if (buffer.capacity() > SMALL_BYTES_MAX && bufferBytes < KEPT_BYTES_MAX) {
            bufferBytes = KEPT_BYTES_MAX;
        } else {
            reusableBuffer = buffer.clear(); // clear() also shrinks a grown buffer to its initial size
        }
    }
}
