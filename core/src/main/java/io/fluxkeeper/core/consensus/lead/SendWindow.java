package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.Zxid;
import java.util.ArrayDeque;

/**
 * The entries in flight to one follower, for flow control. Their sizes are recorded here, because the log may be
 * trimmed before they are acknowledged.
 */
public final class SendWindow {
    private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
    private long bytes;

    private record Sent(Zxid zxid, int bytes) {}

    public void sent(Zxid zxid, int size) {
        inFlight.add(new Sent(zxid, size));
        bytes += size;
    }

    /** Records that the follower has received all entries up to {@code zxid}. */
    public void arrived(Zxid zxid) {
        while (!inFlight.isEmpty() && !inFlight.getFirst().zxid().isAfter(zxid)) {
            bytes -= inFlight.removeFirst().bytes();
        }
    }

    public long bytes() {
        return bytes;
    }

    public void clear() {
        inFlight.clear();
        bytes = 0;
    }
}
