package io.fluxkeeper.core.journal;

import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory file system for fault injection. A write is visible immediately and durable after {@code force}. A crash keeps an
 * arbitrary subset of the blocks of each unsynced write, and may tear a block. A lost block has its earlier content, or zeros if the write
 * extended the file. Creations, renames and deletions become durable in order, and at the latest with {@code syncDirectory}.
 */
public final class FaultyFiles implements FileSystemPort {
    /** The units in which a write can be lost: a disk's sector, and a page of the operating system's cache. */
    private static final int[] BLOCK_BYTES = {512, 4096};

    private TreeMap<String, Content> visible = new TreeMap<>();
    private TreeMap<String, Content> durable = new TreeMap<>();
    private final List<TreeMap<String, Content>> unsyncedDirectories = new ArrayList<>();
    private long freeBytes = Long.MAX_VALUE;
    private int forcesUntilFailure = Integer.MAX_VALUE;
    private int deletionsUntilCrash = Integer.MAX_VALUE;
    private int forces;
    private long bytesWritten;
    private int generation;
    private final Set<String> locked = new HashSet<>();

    /** Simulates a power loss: a random part of the unsynced changes survives, and open files become unusable. */
    public void crash(RandomGenerator random) {
        if (!unsyncedDirectories.isEmpty()) {
            int kept = random.nextInt(unsyncedDirectories.size() + 1);
            durable = kept == 0 ? durable : unsyncedDirectories.get(kept - 1);
        }
        unsyncedDirectories.clear();
        for (Content content : durable.values()) {
            content.crash(random);
        }
        visible = new TreeMap<>(durable);
        killProcess();
    }

    /** Simulates a process crash: nothing is lost and nothing becomes durable, but open files become unusable. */
    public void killProcess() {
        generation++;
        locked.clear();
        forcesUntilFailure = Integer.MAX_VALUE;
        deletionsUntilCrash = Integer.MAX_VALUE;
        freeBytes = Long.MAX_VALUE;
    }

    /** Returns an independent copy of this file system, including the writes that are not durable yet. */
    public FaultyFiles copy() throws IOException {
        FaultyFiles copy = new FaultyFiles();
        for (String name : visible.keySet()) {
            try (OpenFile file = copy.create(name)) {
                file.write(0, ByteBuffer.wrap(bytes(name)));
                file.force();
            }
        }
        copy.syncDirectory();
        return copy;
    }

    /** Makes the {@code n}-th force from now fail. The writes that it should have made durable may be lost. */
    public void failForce(int n) {
        forcesUntilFailure = n;
    }

    /** Simulates a process crash just before the {@code n}-th deletion from now. */
    public void killBeforeDeletion(int n) {
        deletionsUntilCrash = n;
    }

    /** Sets the free space. Writes that grow a file consume it, and fail when it runs out. */
    public void setFreeBytes(long bytes) {
        freeBytes = bytes;
    }

    /** Flips a bit in both the visible and the durable contents. */
    public void flipBit(String name, long position, int bit) {
        Content content = existing(name);
        int at = (int) Objects.checkIndex(position, content.size);
        content.damage(at, at + 1, old -> old ^ (1 << bit));
    }

    /** Zeroes a range in both the visible and the durable contents. */
    public void zero(String name, int from, int to) {
        existing(name).damage(from, to, old -> 0);
    }

    /** Whether there are no files. */
    public boolean isEmpty() {
        return visible.isEmpty();
    }

    /** Durably truncates a file, as a faulty file system repair might. */
    public void cut(String name, long size) throws IOException {
        try (OpenFile file = open(name)) {
            file.truncate(size);
            file.force();
        }
    }

    public byte[] bytes(String name) {
        Content content = existing(name);
        return Arrays.copyOf(content.seen, content.size);
    }

    /** The number of fsyncs so far, of both files and the directory. */
    public int forces() {
        return forces;
    }

    public long bytesWritten() {
        return bytesWritten;
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public List<String> list() {
        return List.copyOf(visible.keySet());
    }

    @Override
    public OpenFile open(String name) throws IOException {
        Content content = visible.get(name);
        if (content == null) {
            throw new FileNotFoundException(name);
        }
        return new Handle(content, generation);
    }

    @Override
    public OpenFile create(String name) throws IOException {
        if (visible.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        visible.put(name, new Content());
        directoryChanged();
        return open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Content content = visible.remove(from);
        if (content == null) {
            throw new FileNotFoundException(from);
        }
        visible.put(to, content);
        directoryChanged();
    }

    @Override
    public void delete(String name) throws IOException {
        if (--deletionsUntilCrash == 0) {
            killProcess();
            throw new IOException("simulated process crash before a file deletion");
        }
        visible.remove(name);
        directoryChanged();
    }

    @Override
    public void syncDirectory() throws IOException {
        countForce();
        durable = new TreeMap<>(visible);
        unsyncedDirectories.clear();
    }

    @Override
    public long freeBytes() {
        return freeBytes;
    }

    @Override
    public @Nullable Closeable tryLock(String name) {
        if (!locked.add(name)) {
            return null;
        }
        int held = generation;
        return () -> {
            if (held == generation) {
                locked.remove(name);
            }
        };
    }

    private Content existing(String name) {
        return Objects.requireNonNull(visible.get(name), name);
    }

    private void directoryChanged() {
        unsyncedDirectories.add(new TreeMap<>(visible));
    }

    private void countForce() throws IOException {
        forces++;
        if (--forcesUntilFailure == 0) {
            throw new IOException("Input/output error");
        }
    }

    /**
     * A write or a truncation that is not durable yet.
     *
     * @param bytes the bytes written; null for a truncation to {@code position}
     */
    private record Change(int position, byte @Nullable [] bytes) {
        /**
         * Returns what survives of a write whose first loss is in the block of this offset. The offset determines the rest, so that the
         * length of a write does not shift the caller's later random numbers.
         */
        List<Change> tornAt(int offset) {
            byte[] written = Objects.requireNonNull(bytes);
            RandomGenerator random = new SplittableRandom((long) position << 32 | offset);
            int blockBytes = BLOCK_BYTES[random.nextInt(BLOCK_BYTES.length)];
            int blockStart = offset - (position + offset) % blockBytes;
            boolean losesWholeBlock = written.length > blockBytes && random.nextBoolean();
            int percentKept = 50 * random.nextInt(3);

            List<Change> kept = new ArrayList<>();
            kept.add(part(0, losesWholeBlock ? Math.max(0, blockStart) : offset));
            for (int from = blockStart + blockBytes; from < written.length; from += blockBytes) {
                if (random.nextInt(100) < percentKept) {
                    kept.add(part(from, Math.min(written.length, from + blockBytes)));
                }
            }
            if (random.nextBoolean()) {
                kept.add(part(written.length, written.length)); // the file's new length survives without the data
            }
            return kept;
        }

        private Change part(int from, int to) {
            return new Change(position + from, Arrays.copyOfRange(Objects.requireNonNull(bytes), from, to));
        }
    }

    private static final class Content {
        private byte[] seen = new byte[0];
        private int size;
        private byte[] synced = new byte[0];
        private int syncedSize;
        private final List<Change> unsynced = new ArrayList<>();

        void change(Change change) {
            seen = applied(seen, size, change);
            size = sizeAfter(size, change);
            unsynced.add(change);
        }

        /** Damages the unsynced writes too. A later sync would otherwise heal the durable contents unnoticed. */
        void damage(int from, int to, IntUnaryOperator how) {
            damage(seen, from, Math.min(to, size), how);
            damage(synced, from, Math.min(to, syncedSize), how);
            unsynced.replaceAll(change -> {
                byte[] written = change.bytes();
                if (written == null) {
                    return change;
                }
                byte[] damaged = written.clone();
                int start = change.position();
                damage(damaged, Math.max(0, from - start), Math.min(to - start, damaged.length), how);
                return new Change(start, damaged);
            });
        }

        private static void damage(byte[] bytes, int from, int to, IntUnaryOperator how) {
            for (int i = from; i < to; i++) {
                bytes[i] = (byte) how.applyAsInt(bytes[i]);
            }
        }

        void sync() {
            for (Change change : unsynced) {
                synced = applied(synced, syncedSize, change);
                syncedSize = sizeAfter(syncedSize, change);
            }
            unsynced.clear();
        }

        void crash(RandomGenerator random) {
            List<Change> kept = new ArrayList<>();
            int crashMode = random.nextInt(4);
            for (Change change : unsynced) {
                if (crashMode == 0 || crashMode == 1 && random.nextBoolean()) {
                    kept.add(change);
                } else if (crashMode == 2 && change.bytes() != null && random.nextBoolean()) {
                    kept.addAll(change.tornAt(random.nextInt(change.bytes().length + 1)));
                }
            }
            unsynced.clear();
            unsynced.addAll(kept);
            sync();
            seen = synced.clone();
            size = syncedSize;
        }

        private static byte[] applied(byte[] image, int size, Change change) {
            byte[] bytes = change.bytes();
            if (bytes == null) {
                if (change.position() < size) {
                    Arrays.fill(image, change.position(), size, (byte) 0);
                }
                return image;
            }
            int end = change.position() + bytes.length;
            byte[] grown = end > image.length ? Arrays.copyOf(image, Math.max(end, image.length * 2)) : image;
            System.arraycopy(bytes, 0, grown, change.position(), bytes.length);
            return grown;
        }

        private static int sizeAfter(int size, Change change) {
            byte[] bytes = change.bytes();
            return bytes == null ? Math.min(size, change.position()) : Math.max(size, change.position() + bytes.length);
        }
    }

    private final class Handle implements OpenFile {
        private final Content content;
        private final int openedInGeneration;
        private boolean closed;

        Handle(Content content, int openedInGeneration) {
            this.content = content;
            this.openedInGeneration = openedInGeneration;
        }

        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            bytesWritten += bytes.remaining();
            requireAlive();
            long growth = Math.max(0, position + bytes.remaining() - content.size);
            if (growth > freeBytes) {
                throw new IOException("No space left on device");
            }
            freeBytes -= growth;
            byte[] copy = new byte[bytes.remaining()];
            bytes.get(copy);
            content.change(new Change((int) position, copy));
        }

        @Override
        public byte[] read(long position, int length) throws IOException {
            requireAlive();
            int end = (int) Math.min(content.size, position + length);
            return Arrays.copyOfRange(content.seen, (int) Math.min(position, end), end);
        }

        @Override
        public void force() throws IOException {
            requireAlive();
            countForce();
            content.sync();
        }

        @Override
        public long size() throws IOException {
            requireAlive();
            return content.size;
        }

        @Override
        public void truncate(long size) throws IOException {
            requireAlive();
            if (size < content.size) {
                content.change(new Change((int) size, null));
            }
        }

        @Override
        public void close() {
            closed = true;
        }

        private void requireAlive() throws IOException {
            if (closed || openedInGeneration != generation) {
                throw new IOException("the file is closed");
            }
        }
    }
}
