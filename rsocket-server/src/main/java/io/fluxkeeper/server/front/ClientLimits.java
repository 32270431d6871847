package io.fluxkeeper.server.front;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.link.KeepAlive;
import io.netty.util.internal.PlatformDependent;
import java.time.Duration;

/**
 * Bounds of what clients may take; {@code docs/limits.md} says what happens at each. Whoever changes a default here
 * changes it there: a test compares them.
 *
 * @param requestBytesMax bytes of one request, metadata and data; the default is 1 MiB of data as base64, and room
 * @param connectionsMax connections in all; 0 for no limit
 * @param connectionsPerAddressMax connections from one IP address; 0 for no limit
 * @param handshakesMax connections that have not finished their SETUP
 * @param setupTimeout from accepting a connection to its complete SETUP
 * @param requestsMax requests of one connection that are not answered yet, given up or not
 * @param unansweredBytesMax memory of such requests, of all connections; the default is a share of the heap
 * @param unfinishedBytesMax bytes held by frames that have not come whole yet, of all connections; the default is a share
 *     of the direct memory, which they are in
 * @param watchBytesMax bytes that the watches of all connections take of the heap, about; the default is a share of it
 * @param keepAliveIntervalMin what counts instead of a shorter keep-alive interval
 * @param keepAliveIntervalMax what counts instead of a longer keep-alive interval
 * @param keepAliveLifetimeMax what counts instead of a longer keep-alive lifetime
 * @param streamBytesHigh unsent bytes of a connection above which its streams rest
 * @param unsentBytesHigh unsent bytes of a connection above which its requests are refused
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
    /** Of the direct memory, for {@code unfinishedBytesMax}: what is sent, and other peers, need it too. */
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

    /** @param all of them @param perAddress of those, from one IP address */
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
        within("requestBytesMax", requestBytesMax, 1_024, ApiCodec.MESSAGE_BYTES_MAX);
        within("connectionsMax", connectionsMax, 0, Integer.MAX_VALUE);
        within("connectionsPerAddressMax", connectionsPerAddressMax, 0, Integer.MAX_VALUE);
        within("handshakesMax", handshakesMax, 1, Integer.MAX_VALUE);
        within("requestsMax", requestsMax, 1, Integer.MAX_VALUE);
        within("unansweredBytesMax", unansweredBytesMax, 1, Long.MAX_VALUE);
        within("unfinishedBytesMax", unfinishedBytesMax, 1, Long.MAX_VALUE);
        within("watchBytesMax", watchBytesMax, 1, Long.MAX_VALUE);
        within("streamBytesHigh", streamBytesHigh, 1, Integer.MAX_VALUE);
        within("unsentBytesHigh", unsentBytesHigh, 1, Integer.MAX_VALUE);
        within("unsentBytesMax", unsentBytesMax, unsentBytesHigh, Integer.MAX_VALUE);
        positive("setupTimeout", setupTimeout);
        positive("keepAliveIntervalMin", keepAliveIntervalMin);
        if (keepAliveIntervalMax.compareTo(keepAliveIntervalMin) < 0) {
            throw new IllegalArgumentException("keepAliveIntervalMax (" + keepAliveIntervalMax
                    + ") is not below keepAliveIntervalMin (" + keepAliveIntervalMin + ")");
        }
        if (keepAliveLifetimeMax.compareTo(keepAliveIntervalMin) < 0) {
            throw new IllegalArgumentException("keepAliveLifetimeMax (" + keepAliveLifetimeMax
                    + ") is not below keepAliveIntervalMin (" + keepAliveIntervalMin + ")");
        }
    }

    /**
     * How this peer watches over a connection whose SETUP says that. The lifetime there is how long the client waits for
     * this peer, which is the client's business: ordinary ones say 5 minutes, 10, or for ever.
     */
    public KeepAlive keepAlive(KeepAlive wished) {
        Duration interval = shorter(keepAliveIntervalMax, longer(keepAliveIntervalMin, wished.interval()));
        return new KeepAlive(interval, shorter(keepAliveLifetimeMax, wished.lifetime()));
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private static Duration longer(Duration a, Duration b) {
        return a.compareTo(b) > 0 ? a : b;
    }

    /**
     * The memory for open connections. An operator who sets {@code connectionsMax} has sized the heap for that many, so the
     * budget grows to hold them.
     */
    public long connectionBytesMax() {
        long share = MemoryBudgets.ofThisJvm().connections();
        return connectionsMax == DEFAULT.connectionsMax
                ? share
                : Math.max(share, 2L * connectionsMax * Admission.RSOCKET_CONNECTION_BYTES);
    }

    /** The most bytes that so many unanswered requests take: the budget, one oversized request, and the allowances. */
    public long unansweredBytesMaxOf(int requests) {
        return unansweredBytesMax + requestBytesMax + (long) requests * UnansweredBytes.ALLOWANCE_BYTES;
    }

    private static void within(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " is " + min + ".." + max + ", not " + value);
        }
    }

    private static void positive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " is above 0, not " + value);
        }
    }
}
