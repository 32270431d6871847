package io.fluxkeeper.core.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The large values that a replica has at hand, and those that it has asked its host for. Reads are numbered and end in order.
 * Not for several threads.
 */
public final class ValueCache {
    /** Values that no client has asked for get this part of the room: the garbage collector copies all that is kept. */
    private static final int PASSING_SHARE = 16;

    /** Reads from the disk. */
    @FunctionalInterface
    public interface Host {
        /** Fills the array, and then has {@link ValueCache#filled} called. */
        void read(long number, ValueName name, byte[] into);
    }

    /** @param parts each copies a part out of the bytes, once they are there */
    private record Read(long number, ValueName name, byte[] bytes, RecentValues keptIn, List<Runnable> parts) {}

    private final Host host;
    private final RecentValues wanted;
    private final RecentValues passing;
    private final long passingBytesMax;

    /** Oldest first. */
    private final Map<ValueName, Read> underWay = new LinkedHashMap<>();

    private long bytesUnderWay;
    private long lastNumber;

    public ValueCache(long bytesMax, Host host) {
        this.host = host;
        this.passingBytesMax = bytesMax / PASSING_SHARE;
        this.passing = new RecentValues(passingBytesMax);
        this.wanted = new RecentValues(bytesMax - passingBytesMax);
    }

    /** For what may well be asked for again. */
    public Source forClients() {
        return new Source(wanted);
    }

    /** For what is sent once. */
    public Source forPeers() {
        return new Source(passing);
    }

    /** A value was just written: whoever watches its znode is about to read it. */
    public void written(ValueName name, byte[] value) {
        if (value.length <= passingBytesMax) {
            passing.put(name, value);
        }
    }

    /** Of the arrays that are not filled yet. */
    public long bytesUnderWay() {
        return bytesUnderWay;
    }

    /** That read has left its array unfilled, which must not be cached. */
    public void failed(long number) {
        underWay.values().stream()
                .filter(read -> read.number == number)
                .findFirst()
                .ifPresent(read -> {
                    underWay.remove(read.name);
                    bytesUnderWay -= read.bytes.length;
                });
    }

    /** That read has ended, and all before it. */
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

    /** Gives bytes, and remembers what they wait for. */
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

        /** The read with which all arrays are filled that were given since this was last asked; 0 if they were at once. */
        public long takeAwaited() {
            long number = awaited;
            awaited = 0;
            return number;
        }
    }
}
