package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.link.KeepAlive;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;

/**
 * Limits on the resources that clients may use. {@code docs/reference/limits.md} describes what happens at each limit.
 * A test checks that the defaults here match that page.
 *
 * @param requestBytesMax the size of one request, metadata and data; the default fits 1 MiB of data in base64, plus
 *     overhead
 * @param connectionsMax the total number of connections; 0 for no limit
 * @param connectionsPerAddressMax connections from one IP address; 0 for no limit
 * @param handshakesMax connections that have not finished their SETUP
 * @param setupTimeout the time from accepting a connection to receiving its complete SETUP
 * @param requestsMax pending requests per connection, including cancelled ones
 * @param unansweredBytesMax the memory of the pending requests of all connections; the default is a share of the heap
 * @param unfinishedBytesMax the memory of the partly received frames of all connections; the default is a share of
 *     direct memory, which holds them
 * @param watchBytesMax the approximate heap size of the watches of all connections; the default is a share of the heap
 * @param keepAliveIntervalMin a shorter keep-alive interval is raised to this
 * @param keepAliveIntervalMax a longer keep-alive interval is lowered to this
 * @param keepAliveLifetimeMax a longer keep-alive lifetime is lowered to this
 * @param streamBytesHigh unsent bytes of a connection above which its streams are paused
 * @param unsentBytesHigh unsent bytes of a connection above which its requests are rejected
 * @param unsentBytesMax unsent bytes of a connection above which it is closed
 */
public record ClientLimits(
        int requestBytesMax,
        int connectionsMax,
        int connectionsPerAddressMax,
        int handshakesMax,
        Duration setupTimeout,
        int requestsMax,
        long unansweredBytesMax,
        long unfinishedBytesMax,
        long watchBytesMax,
        Duration keepAliveIntervalMin,
        Duration keepAliveIntervalMax,
        Duration keepAliveLifetimeMax,
        int streamBytesHigh,
        int unsentBytesHigh,
        int unsentBytesMax) {
    /**
     * {@code unfinishedBytesMax} defaults to only an eighth of direct memory, because responses and peer links need
     * direct memory too.
     */
    private static final int DIRECT_MEMORY_SHARE = 8;

    public static final ClientLimits DEFAULT = new ClientLimits(
            1_572_864,
            10_000,
            1_000,
            1_000,
            Duration.ofSeconds(5),
            2_048,
            MemoryBudgets.ofThisJvm().requests(),
            Math.max(4 << 20, PlatformDependent.maxDirectMemory() / DIRECT_MEMORY_SHARE),
            MemoryBudgets.ofThisJvm().watches(),
            Duration.ofMillis(500),
            Duration.ofSeconds(60),
            Duration.ofSeconds(120),
            256 << 10,
            4 << 20,
            64 << 20);

    public ClientLimits withRequestBytesMax(int bytes) {
        return new ClientLimits(
                bytes,
                connectionsMax,
                connectionsPerAddressMax,
                handshakesMax,
                setupTimeout,
                requestsMax,
                unansweredBytesMax,
                unfinishedBytesMax,
                watchBytesMax,
                keepAliveIntervalMin,
                keepAliveIntervalMax,
                keepAliveLifetimeMax,
                streamBytesHigh,
                unsentBytesHigh,
                unsentBytesMax);
    }

    /**
     * Returns a copy with other connection limits.
     *
     * @param all the total limit
     * @param perAddress the limit for one IP address
     */
    public ClientLimits withConnectionsMax(int all, int perAddress) {
        return new ClientLimits(
                requestBytesMax,
                all,
                perAddress,
                handshakesMax,
                setupTimeout,
                requestsMax,
                unansweredBytesMax,
                unfinishedBytesMax,
                watchBytesMax,
                keepAliveIntervalMin,
                keepAliveIntervalMax,
                keepAliveLifetimeMax,
                streamBytesHigh,
                unsentBytesHigh,
                unsentBytesMax);
    }

    public ClientLimits withWatchBytesMax(long bytes) {
        return new ClientLimits(
                requestBytesMax,
                connectionsMax,
                connectionsPerAddressMax,
                handshakesMax,
                setupTimeout,
                requestsMax,
                unansweredBytesMax,
                unfinishedBytesMax,
                bytes,
                keepAliveIntervalMin,
                keepAliveIntervalMax,
                keepAliveLifetimeMax,
                streamBytesHigh,
                unsentBytesHigh,
                unsentBytesMax);
    }

    public ClientLimits {
        requireInRange("requestBytesMax", requestBytesMax, 1_024, ApiCodec.MESSAGE_BYTES_MAX);
        requireInRange("connectionsMax", connectionsMax, 0, Integer.MAX_VALUE);
        requireInRange("connectionsPerAddressMax", connectionsPerAddressMax, 0, Integer.MAX_VALUE);
        requireInRange("handshakesMax", handshakesMax, 1, Integer.MAX_VALUE);
        requireInRange("requestsMax", requestsMax, 1, Integer.MAX_VALUE);
        requireInRange("unansweredBytesMax", unansweredBytesMax, 1, Long.MAX_VALUE);
        requireInRange("unfinishedBytesMax", unfinishedBytesMax, 1, Long.MAX_VALUE);
        requireInRange("watchBytesMax", watchBytesMax, 1, Long.MAX_VALUE);
        requireInRange("streamBytesHigh", streamBytesHigh, 1, Integer.MAX_VALUE);
        requireInRange("unsentBytesHigh", unsentBytesHigh, 1, Integer.MAX_VALUE);
        requireInRange("unsentBytesMax", unsentBytesMax, unsentBytesHigh, Integer.MAX_VALUE);
        requirePositive("setupTimeout", setupTimeout);
        requirePositive("keepAliveIntervalMin", keepAliveIntervalMin);
        if (keepAliveIntervalMax.compareTo(keepAliveIntervalMin) < 0) {
            throw new IllegalArgumentException("keepAliveIntervalMax (" + keepAliveIntervalMax
                    + ") must not be below keepAliveIntervalMin (" + keepAliveIntervalMin + ")");
        }
        if (keepAliveLifetimeMax.compareTo(keepAliveIntervalMin) < 0) {
            throw new IllegalArgumentException("keepAliveLifetimeMax (" + keepAliveLifetimeMax
                    + ") must not be below keepAliveIntervalMin (" + keepAliveIntervalMin + ")");
        }
    }

    /**
     * Returns the keep-alive settings that this peer applies to a client, based on those in the client's SETUP. The
     * client's lifetime says how long the client will wait for this peer, and clients typically ask for 5 minutes, 10
     * minutes or no limit. Rejecting such values would lock out ordinary clients, so this peer caps the lifetime
     * instead.
     */
    public KeepAlive keepAlive(KeepAlive requested) {
        Duration interval = shorter(keepAliveIntervalMax, longer(keepAliveIntervalMin, requested.interval()));
        return new KeepAlive(interval, shorter(keepAliveLifetimeMax, requested.lifetime()));
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) > 0 ? a : b;
    }

    /**
     * The memory budget for open connections, which is normally a share of the heap. If the operator has changed
     * {@code connectionsMax}, the heap is assumed to be sized for that many connections, and the budget grows to fit
     * them.
     */
    public long connectionBytesMax() {
        return connectionBytesMax(MemoryBudgets.ofThisJvm());
    }

    /** Like {@link #connectionBytesMax()}, for another heap. */
    public long connectionBytesMax(MemoryBudgets budgets) {
        long share = budgets.connections();
        return connectionsMax == DEFAULT.connectionsMax
                ? share
                : Math.max(share, 2L * connectionsMax * Admission.RSOCKET_CONNECTION_BYTES);
    }

    /**
     * Returns an upper bound on the memory that the given number of pending requests can use. The bound is the shared
     * budget, plus one oversized request, plus {@link RequestBudget#ALLOWANCE_BYTES} for each request.
     */
    public long unansweredBytesMaxOf(int requests) {
        return unansweredBytesMax + requestBytesMax + (long) requests * RequestBudget.ALLOWANCE_BYTES;
    }

    private static void requireInRange(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be in " + min + ".." + max + ", not " + value);
        }
    }

    private static void requirePositive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, not " + value);
        }
    }
}
