package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.protocol.TraceParent;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.link.LogRateLimit;
import io.fluxkeeper.server.loop.Delays;
import io.fluxkeeper.server.loop.PeerMeters;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs slow requests, and what they waited for. Requests are not timed step by step, so a fast request costs only one
 * comparison. For a slow request, this class works out the waits afterwards from this peer's recent stalls.
 * Thread-safe.
 */
public final class SlowRequests {
    /** A disabled slow request log. */
    public static final SlowRequests OFF =
            new SlowRequests(Long.MAX_VALUE, new LogThread(), new Delays(), System::nanoTime);

    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);

    /** The maximum number of slow requests logged per minute. Further slow requests are only counted. */
    static final int LINES_MAX = 10;

    private final long slowNanos;
    private final LogThread thread;
    private final Delays delays;
    private final LogRateLimit limit;
    private final AtomicLong count = new AtomicLong();

    /** The client that sent a request. */
    public record Requester(String protocol, InetSocketAddress address, List<Identity> identities) {}

    /**
     * A description of the request.
     *
     * @param path the znode's path, or empty if there is none
     * @param writes whether the request waits for the disk and a quorum
     * @param traceParent null if the request is not traced
     */
    public record Request(
            String route,
            String path,
            boolean writes,
            @Nullable String traceParent) {}

    SlowRequests(long slowNanos, LogThread thread, Delays delays, LongSupplier nanoTime) {
        this.slowNanos = slowNanos;
        this.thread = thread;
        this.delays = delays;
        this.limit = new LogRateLimit(LINES_MAX, nanoTime);
    }

    static SlowRequests of(Duration slowAfter, LogThread thread, Delays delays, PeerMeters meters) {
        long slowNanos = slowAfter.isZero() ? Long.MAX_VALUE : slowAfter.toNanos();
        SlowRequests slow = new SlowRequests(slowNanos, thread, delays, System::nanoTime);
        meters.counter("fluxkeeper.client.slow", "Requests that took longer than log.slowAfter", slow.count::get);
        return slow;
    }

    public boolean isSlow(long tookNanos) {
        return tookNanos > slowNanos;
    }

    /**
     * Counts a slow request, and logs it unless the rate limit is reached.
     *
     * @param startNanos when the request arrived, by {@link System#nanoTime}
     */
    public void log(Requester requester, Request request, long startNanos, long tookNanos) {
        count.incrementAndGet();
        long more = limit.admit();
        if (more != LogRateLimit.SUPPRESSED) {
            thread.write(() -> LOG.warn("{}", line(requester, request, startNanos, tookNanos, more)));
        }
    }

    private String line(Requester requester, Request request, long start, long took, long more) {
        long mailbox = delays.turns().within(start, start + took);
        long fsync = request.writes ? Math.min(took - mailbox, delays.appends().within(start, start + took)) : 0;
        StringBuilder out = new StringBuilder("slow request: operation=").append(request.route);
        if (!request.path.isEmpty()) {
            out.append(" path=").append(LogText.quote(LogText.truncate(request.path)));
        }
        out.append(" took=").append(millis(took)).append(" mailbox=").append(millis(mailbox));
        if (request.writes) {
            out.append(" fsync=").append(millis(fsync)).append(" quorum=").append(millis(took - mailbox - fsync));
        } else {
            out.append(" other=").append(millis(took - mailbox));
        }
        if (request.traceParent != null) {
            out.append(" trace=").append(TraceParent.traceOf(request.traceParent));
        }
        out.append(" protocol=")
                .append(requester.protocol)
                .append(" address=")
                .append(LogText.address(requester.address));
        out.append(" identities=").append(LogText.identities(requester.identities));
        return more == 0 ? out.toString() : out + "; " + more + " similar messages were suppressed";
    }

    private static String millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos) + "ms";
    }
}
