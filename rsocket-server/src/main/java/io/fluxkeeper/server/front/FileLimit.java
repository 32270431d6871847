package io.fluxkeeper.server.front;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * Divides the process's limit on open files between clients and the peer. A peer that cannot open a journal segment has
 * to exit, so clients must be refused first.
 *
 * @param max the limit, as {@code ulimit -n} shows it
 * @param open the number of files that were open when the client ports were opened
 */
public record FileLimit(long max, long open) {
    public static final FileLimit NONE = new FileLimit(Integer.MAX_VALUE, 0);

    /**
     * The descriptors that clients cannot take: 128 for blob files, 100 for the admin port, 64 for the peer port, and
     * the rest for the journal, state files and sockets that were accepted but not yet counted.
     */
    static final int RESERVED = 400;

    /** Under a limit that leaves less than the reserve, clients still get one in this many of the free descriptors. */
    private static final int CLIENT_SHARE_MIN = 8;

    /** Returns {@link #NONE} on a platform without such a limit. */
    public static FileLimit ofThisProcess() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        && system.getMaxFileDescriptorCount() > 0
                ? new FileLimit(system.getMaxFileDescriptorCount(), system.getOpenFileDescriptorCount())
                : NONE;
    }

    /** The number of sockets that clients may hold, including those whose handshake is not complete. */
    public int socketsMax() {
        long free = max - open;
        return (int) Math.min(Integer.MAX_VALUE, Math.max(free - RESERVED, free / CLIENT_SHARE_MIN));
    }

    /** Returns a warning if this limit refuses clients that the configured limit would admit; otherwise null. */
    public @Nullable String warning(ClientLimits limits) {
        int wanted = limits.connectionsMax() == 0 ? ClientLimits.DEFAULT.connectionsMax() : limits.connectionsMax();
        return socketsMax() >= wanted
                ? null
                : "the limit on open files (ulimit -n) is " + max + ", which leaves room for only " + socketsMax()
                        + " client connections; raise it to at least " + (wanted + open + RESERVED)
                        + ", or lower limits.connectionsMax";
    }
}
