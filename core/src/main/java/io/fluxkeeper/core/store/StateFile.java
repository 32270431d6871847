package io.fluxkeeper.core.store;

import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.memory.MemoryBudgets;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipOutputStream;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.FileStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.RandomAccessStore;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.WriteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The file below an MVStore, on the disk that everything else of a peer is on: MVStore's own file reads more into a path
 * than its name ({@code ~}, {@code \}, {@code nio:}), and says nothing when it is synced after it was closed.
 *
 * <p>Its write buffer is kept from commit to commit. MVStore keeps none of over 4 MiB and grows the next one anew, by
 * halves: a commit of 10 MiB leaves 27 MiB of garbage, in arrays so large that G1 begins to mark the heap for them long
 * before it is full ("humongous allocation").
 *
 * <p>For one thread at a time, as {@link StateStore} is.
 */
final class StateFile extends RandomAccessStore {
    /** Up to there MVStore keeps a buffer itself. */
    private static final int SMALL_BYTES_MAX = 4 << 20;

    /** A larger buffer is not kept: scattered writes to a large state need one only now and then. */
    static final int KEPT_BYTES_MAX = (int) MemoryBudgets.ofThisJvm().storeBuffer();

    /** Half of MVStore's default for random updates of a million rows costs half as much. */
    private static final int PAGE_SPLIT_BYTES = 4096;

    /** For inner pages. No read of a client comes here, and a larger cache would fill with blocks that nobody reads again. */
    private static final int CACHE_MIB = 4;

    /** MVStore removes it from the header with the first chunk that it writes, and writes the header therefore. */
    private static final String CLEAN_MARK = "clean";

    /** MVStore's: of this size is the header, twice. */
    private static final int BLOCK_BYTES = 4096;

    private static final Pattern BLOCK = Pattern.compile("\\bblock:([0-9a-f]{1,15})\\b");
    private static final Pattern CHUNK = Pattern.compile("\\bchunk:([0-9a-f]{1,7})\\b");

    private final FileSystemPort.OpenFile file;
    private int bufferBytes = 1 << 20;
    private @Nullable WriteBuffer kept;

    /** @param file closed with this */
    StateFile(String name, FileSystemPort.OpenFile file) throws IOException {
        // Here and not with MVStore's builder, which says it only to files of its own making.
        super(new HashMap<>(Map.of("pageSplitSize", PAGE_SPLIT_BYTES, "cacheSize", CACHE_MIB)));
        this.file = file;
        init(name, false);
        setSize(file.size());
        if (size() > SMALL_BYTES_MAX && !(file instanceof ReadOnlyFile)) {
            kept = largestBuffer(); // before what is read fills the heap
        }
    }

    /** For a second store on the same file. */
    FileSystemPort.OpenFile readOnly() {
        return new ReadOnlyFile(file);
    }

    @Override
    public ByteBuffer readFully(@Nullable SFChunk chunk, long position, int length) {
        try {
            byte[] bytes = file.read(position, length);
            if (bytes.length < length) {
                throw new EOFException("it ends at " + (position + bytes.length));
            }
            return ByteBuffer.wrap(bytes);
        } catch (IOException failure) {
            throw failed(DataUtils.ERROR_READING_FAILED, "cannot read " + length + " bytes at " + position, failure);
        }
    }

    /**
     * Lets the next commit write the header too, which says where the newest chunk is. MVStore does so now and then, and
     * finds what came later by a chain of chunks: after a crash that chain ends where a chunk in it was written over.
     */
    void nameNextChunk() {
        storeHeader.put(CLEAN_MARK, 1);
    }

    /** The header comes behind the chunk that it names, and must not be durable before it. */
    @Override
    protected void writeFully(@Nullable SFChunk chunk, long position, ByteBuffer source) {
        int length = source.remaining();
        try {
            if (position == 0 && hasPersistentData()) {
                file.force();
            }
            file.write(position, source);
        } catch (IOException failure) {
            throw failed(DataUtils.ERROR_WRITING_FAILED, "cannot write " + length + " bytes at " + position, failure);
        }
        setSize(Math.max(size(), position + length));
    }

    /**
     * Looks at the whole file where the header names a chunk that is not sound: MVStore would take the last one in the file
     * for the newest, and that may be any.
     */
    @Override
    protected void readStoreHeader(boolean recoveryMode) {
        super.readStoreHeader(recoveryMode || !isNewestSound());
    }

    /** What the header's two copies name; a new file's header names nothing. */
    private boolean isNewestSound() {
        String header = new String(readFully((SFChunk) null, 0, 2 * BLOCK_BYTES).array(), StandardCharsets.ISO_8859_1);
        return isNewestSound(header.substring(0, BLOCK_BYTES)) && isNewestSound(header.substring(BLOCK_BYTES));
    }

    private boolean isNewestSound(String header) {
        Matcher block = BLOCK.matcher(header);
        Matcher chunk = CHUNK.matcher(header);
        if (!block.find() || !chunk.find()) {
            return !hasChunks();
        }
        return readChunkHeaderAndFooter(Long.parseLong(block.group(1), 16), Integer.parseInt(chunk.group(1), 16))
                != null;
    }

    private boolean hasChunks() {
        return size() > 2 * BLOCK_BYTES;
    }

    /** How the file is filled. Walks over all chunks, of which there are about as many as commits in three states. */
    StateFileUse use() {
        Map<Integer, SFChunk> chunks = getChunks();
        return StateFileUse.of(size(), chunks.values());
    }

    @Override
    public void sync() {
        try {
            file.force();
        } catch (IOException failure) {
            throw failed(DataUtils.ERROR_WRITING_FAILED, "cannot sync", failure);
        }
    }

    @Override
    protected void truncate(long size) {
        try {
            file.truncate(size);
        } catch (IOException failure) {
            throw failed(DataUtils.ERROR_WRITING_FAILED, "cannot truncate to " + size, failure);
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
            throw failed(DataUtils.ERROR_WRITING_FAILED, "cannot close", failure);
        }
    }

    /** Closes a file that came to be no store: MVStore closes a layout first, which there may not be. */
    void abandon(Throwable reason) {
        try {
            close();
        } catch (RuntimeException nothingToClose) {
            reason.addSuppressed(nothingToClose);
        }
    }

    @Override
    public void open(String fileName, boolean readOnly, char @Nullable [] encryptionKey) {
        throw new UnsupportedOperationException("it is open");
    }

    @Override
    public FileStore<SFChunk> open(String fileName, boolean readOnly) {
        throw new UnsupportedOperationException("only MVStore's tools open a second one");
    }

    @Override
    public void backup(ZipOutputStream out) {
        throw new UnsupportedOperationException("a state is pinned to be copied");
    }

    private WriteBuffer largestBuffer() {
        bufferBytes = KEPT_BYTES_MAX;
        return new WriteBuffer(bufferBytes);
    }

    @Override
    public WriteBuffer getWriteBuffer() {
        WriteBuffer buffer = kept;
        kept = null;
        return buffer == null ? new WriteBuffer(bufferBytes) : buffer;
    }

    /**
     * Where a small one does not do, the next one is as large as may be, and stays: in a heap full of large values there
     * is in the end no room in one piece into which a buffer could grow, though there is enough in all.
     */
    @Override
    public void releaseWriteBuffer(WriteBuffer buffer) {
        if (buffer.capacity() > SMALL_BYTES_MAX && bufferBytes < KEPT_BYTES_MAX) {
            bufferBytes = KEPT_BYTES_MAX;
        } else {
            kept = buffer.clear(); // and as small again as it was made, if it grew beyond
        }
    }
}
