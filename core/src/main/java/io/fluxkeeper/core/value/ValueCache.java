package io.fluxkeeper.core.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The replica's cache of blobs, and the disk reads that it has requested from the host. Reads are numbered and complete
 * in order. Not thread-safe.
 */
public final class ValueCache {
    /**
     * Blobs that no client has read get only 1/16 of the cache, since the garbage collector copies whatever is kept.
     */
    private static final int PASSING_SHARE = 16;

    /** Reads blobs from disk. */
    @FunctionalInterface
    public interface Host {
        /** Fills the array asynchronously, and then arranges a call of {@link ValueCache#filled}. */
        void read(long number, ValueName name, byte[] into);
    }

    /** @param parts callbacks that each copy a range out of {@code bytes} once it is filled */
    private record Read(long number, ValueName name, byte[] bytes, RecentValues keptIn, List<Runnable> parts) {}

    private final Host host;
    private final RecentValues wanted;
    private final RecentValues passing;
    private final long passingBytesMax;

    /** The reads in flight, oldest first. */
    private final Map<ValueName, Read> underWay = new LinkedHashMap<>();

    private long bytesUnderWay;
    private long lastNumber;

    public ValueCache(long bytesMax, Host host) {
        this.host = host;
        this.passingBytesMax = bytesMax / PASSING_SHARE;
        this.passing = new RecentValues(passingBytesMax);
        this.wanted = new RecentValues(bytesMax - passingBytesMax);
    }

    /** The source for client reads, which are likely to be repeated. */
    public Source forClients() {
        return new Source(wanted);
    }

    /** The source for log replication, which usually sends a blob only once. */
    public Source forPeers() {
        return new Source(passing);
    }

    /** Caches a newly written blob, since watchers of its znode are about to read it. */
    public void written(ValueName name, byte[] value) {
        if (value.length <= passingBytesMax) {
            passing.put(name, value);
        }
    }

    /** The total size of the reads in flight. */
    public long bytesUnderWay() {
        return bytesUnderWay;
    }

    /** Forgets a failed read, so that its unfilled array is not cached. */
    public void failed(long number) {
        underWay.values().stream()
                .filter(read -> read.number == number)
                .findFirst()
                .ifPresent(read -> {
                    underWay.remove(read.name);
                    bytesUnderWay -= read.bytes.length;
                });
    }

    /** Marks all reads up to this one as complete, and caches their blobs. */
    public void filled(long number) {
        for (Iterator<Read> reads = underWay.values().iterator(); reads.hasNext(); ) {
            Read read = reads.next();
            if (read.number > number) {
                return;
            }
            reads.remove();
            bytesUnderWay -= read.bytes.length;
            read.parts.forEach(Runnable::run);
            read.keptIn.put(read.name, read.bytes);
        }
    }

    /** Returns blob arrays, and tracks the disk read that will fill them. */
    public final class Source implements ValueSource {
        private final RecentValues keptIn;
        private long awaited;

        private Source(RecentValues keptIn) {
            this.keptIn = keptIn;
        }

        @Override
        public byte[] partOf(ValueName name, int from, int to) {
            boolean whole = to - from == name.length();
            byte[] known = wanted.get(name);
            known = known == null ? passing.get(name) : known;
            if (known != null) {
                return whole ? known : Arrays.copyOfRange(known, from, to);
            }
            Read read = underWay.computeIfAbsent(name, this::begin);
            awaited = Math.max(awaited, read.number);
            if (whole) {
                return read.bytes;
            }
            byte[] part = new byte[to - from];
            read.parts.add(() -> System.arraycopy(read.bytes, from, part, 0, part.length));
            return part;
        }

        private Read begin(ValueName name) {
            Read read = new Read(++lastNumber, name, new byte[name.length()], keptIn, new ArrayList<>(0));
            bytesUnderWay += name.length();
            host.read(read.number, name, read.bytes);
            return read;
        }

        /** The last read needed to fill the arrays returned since the previous call; 0 if all were cached. */
        public long takeAwaited() {
            long number = awaited;
            awaited = 0;
            return number;
        }
    }
}
