package io.fluxkeeper.core.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches blobs for the replica, and tracks the disk reads requested through {@link Host}. Reads are numbered and
 * complete in order. Not thread-safe.
 */
public final class BlobCache {
    /**
     * Blobs that no client has read get only 1/16 of the cache. Most of them are never read again, and every cached
     * blob adds copying work for the garbage collector.
     */
    private static final int TRANSIENT_DIVISOR = 16;

    /** Reads blobs from disk. */
    @FunctionalInterface
    public interface Host {
        /**
         * Starts an asynchronous read of the blob into the array. {@link BlobCache#filled} must be called when the read
         * is complete.
         */
        void read(long number, BlobRef name, byte[] into);
    }

    /**
     * A disk read in flight.
     *
     * @param parts callbacks that each copy a range out of {@code bytes} once the read has filled it
     */
    private record Read(long number, BlobRef name, byte[] bytes, BlobLru keptIn, List<Runnable> parts) {}

    private final Host host;
    private final BlobLru clientCache;
    private final BlobLru transientCache;
    private final long transientBytesMax;

    /** The reads in flight, oldest first. */
    private final Map<BlobRef, Read> inFlight = new LinkedHashMap<>();

    private long bytesInFlight;
    private long lastNumber;

    public BlobCache(long bytesMax, Host host) {
        this.host = host;
        this.transientBytesMax = bytesMax / TRANSIENT_DIVISOR;
        this.transientCache = new BlobLru(transientBytesMax);
        this.clientCache = new BlobLru(bytesMax - transientBytesMax);
    }

    /** Returns a blob source for client reads. It uses the main cache, because clients often repeat their reads. */
    public Source forClients() {
        return new Source(clientCache);
    }

    /**
     * Returns a blob source for log replication. It uses the small transient cache, because replication usually sends a
     * blob only once.
     */
    public Source forPeers() {
        return new Source(transientCache);
    }

    /** Caches a newly written blob, since watchers of its znode are about to read it. */
    public void written(BlobRef name, byte[] value) {
        if (value.length <= transientBytesMax) {
            transientCache.put(name, value);
        }
    }

    /** The total size of the reads in flight. */
    public long bytesInFlight() {
        return bytesInFlight;
    }

    /** Forgets a failed read, so that its unfilled array is not cached. */
    public void failed(long number) {
        inFlight.values().stream()
                .filter(read -> read.number == number)
                .findFirst()
                .ifPresent(read -> {
                    inFlight.remove(read.name);
                    bytesInFlight -= read.bytes.length;
                });
    }

    /** Marks all reads up to and including {@code number} as complete, and caches their blobs. */
    public void filled(long number) {
        for (Iterator<Read> reads = inFlight.values().iterator(); reads.hasNext(); ) {
            Read read = reads.next();
            if (read.number > number) {
                return;
            }
            reads.remove();
            bytesInFlight -= read.bytes.length;
            read.parts.forEach(Runnable::run);
            read.keptIn.put(read.name, read.bytes);
        }
    }

    /**
     * Returns the bytes of blobs. For a blob that is not cached, it returns an unfilled array and remembers which disk
     * read will fill that array.
     */
    public final class Source implements BlobSource {
        private final BlobLru keptIn;
        private long awaited;

        private Source(BlobLru keptIn) {
            this.keptIn = keptIn;
        }

        @Override
        public byte[] partOf(BlobRef name, int from, int to) {
            boolean whole = to - from == name.length();
            byte[] known = clientCache.get(name);
            known = known == null ? transientCache.get(name) : known;
            if (known != null) {
                return whole ? known : Arrays.copyOfRange(known, from, to);
            }
            Read read = inFlight.computeIfAbsent(name, this::begin);
            awaited = Math.max(awaited, read.number);
            if (whole) {
                return read.bytes;
            }
            byte[] part = new byte[to - from];
            read.parts.add(() -> System.arraycopy(read.bytes, from, part, 0, part.length));
            return part;
        }

        private Read begin(BlobRef name) {
            Read read = new Read(++lastNumber, name, new byte[name.length()], keptIn, new ArrayList<>(0));
            bytesInFlight += name.length();
            host.read(read.number, name, read.bytes);
            return read;
        }

        /**
         * Returns the sequence number of the last disk read that the caller must wait for, or 0 if all requested blobs
         * were cached. The result covers only the blobs requested from this source since the previous call.
         */
        public long takeAwaited() {
            long number = awaited;
            awaited = 0;
            return number;
        }
    }
}
