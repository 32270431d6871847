package io.fluxkeeper.client.watch;

import io.fluxkeeper.client.connection.Link;
import io.fluxkeeper.link.LogRateLimit;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a client's watches and paces the requests that open them. Sending a burst of watches at once would block the
 * event loop, and heartbeats would queue behind the burst until the client failed over.
 *
 * <p>A watch without a position would miss a write that overtook it. Calls therefore wait for the watches that were
 * registered before them; see {@link #hasUnsentUpTo}. Confined to the client's event loop.
 */
public final class WatchRegistry {
    /** The maximum number of watches that await their first response, counted separately for each {@link Window}. */
    private static final int OPENING_MAX = 1_000;

    /** A busy peer rejects thousands of watches at once, and a line for each would delay the heartbeats on this loop. */
    private static final int RETRY_WARNINGS_PER_MINUTE = 2;

    private static final Logger LOG = LoggerFactory.getLogger(WatchRegistry.class);

    private final WatchHost host;
    private final Runnable sendWaitingCalls;
    private final LogRateLimit retryWarnings;

    /** Insertion-ordered, so that watches resume in the order they were created. */
    private final Set<WatchSubscription> watches = new LinkedHashSet<>();

    /** Watches without a position. They have their own window, so that calls never wait for resuming watches. */
    private final Window starting = new Window();

    private final Window resuming = new Window();

    private long lastNumber;
    private boolean sendScheduled;

    /** @param sendWaitingCalls runs after queued watches have been sent or cancelled */
    public WatchRegistry(WatchHost host, Runnable sendWaitingCalls) {
        this.host = host;
        this.sendWaitingCalls = sendWaitingCalls;
        this.retryWarnings = new LogRateLimit(RETRY_WARNINGS_PER_MINUTE, host.loop()::nanos);
    }

    /** Registers a watch and opens it as soon as possible. */
    public void add(WatchSubscription watch) {
        watch.number = ++lastNumber;
        watches.add(watch);
        open(watch);
    }

    void remove(WatchSubscription watch) {
        watches.remove(watch);
    }

    public boolean isEmpty() {
        return watches.isEmpty();
    }

    /** Returns a copy of the registered watches. */
    public List<WatchSubscription> all() {
        return List.copyOf(watches);
    }

    /** The sequence number of the watch that was registered last; 0 for none. */
    public long lastNumber() {
        return lastNumber;
    }

    /** Whether the next queued watch without a position has at most the given sequence number. */
    public boolean hasUnsentUpTo(long number) {
        return !starting.queued.isEmpty() && starting.first().number <= number;
    }

    /**
     * Reopens all watches on a new connection.
     *
     * @param resendCalls runs after the first watches without a position are sent, and before any watch resumes
     */
    public void attached(Runnable resendCalls) {
        watches.forEach(watch -> windowOf(watch).queued.add(watch));
        starting.send();
        resendCalls.run();
        resuming.send();
    }

    /** Pauses all watches after a connection loss. */
    public void detached() {
        watches.forEach(WatchSubscription::stop);
    }

    /** Opens the watch's stream, or queues the watch. While disconnected, the watch waits for {@link #attached}. */
    void open(WatchSubscription watch) {
        if (host.link() != null) {
            Window window = windowOf(watch);
            window.queued.add(watch);
            window.send();
        }
    }

    /** Frees the watch's place in its window or queue, because the peer has responded or the watch has stopped. */
    void release(WatchSubscription watch) {
        if (!sendScheduled && !(starting.queued.isEmpty() && resuming.queued.isEmpty())) {
            sendScheduled = true;
            host.loop().execute(this::sendQueued); // one task serves all the responses of a socket read
        }
        starting.remove(watch);
        resuming.remove(watch);
    }

    void reportRetry(StreamSpec spec, String reason) {
        long omitted = retryWarnings.admit();
        if (omitted != LogRateLimit.SUPPRESSED) {
            String more = omitted == 0 ? "" : " (and " + omitted + " more since the previous warning)";
            LOG.warn("{} failed and will be retried: {}{}", spec.route().name(), reason, more);
        }
    }

    /** Sends the watches and calls that no longer have to wait. */
    public void sendQueued() {
        sendScheduled = false;
        starting.send();
        sendWaitingCalls.run();
        resuming.send();
    }

    private Window windowOf(WatchSubscription watch) {
        return watch.hasPosition() ? resuming : starting;
    }

    /** The watches that await their first response, and those queued behind them. */
    private final class Window {
        private final Set<WatchSubscription> opening = new HashSet<>();
        private final Set<WatchSubscription> queued = new LinkedHashSet<>();

        WatchSubscription first() {
            return queued.iterator().next();
        }

        void send() {
            for (int free = OPENING_MAX - opening.size(); free > 0 && !queued.isEmpty(); free--) {
                Link link = host.link();
                if (link == null || host.syncIfDue()) {
                    return;
                }
                WatchSubscription watch = first();
                queued.remove(watch);
                opening.add(watch);
                watch.openOn(link);
            }
        }

        void remove(WatchSubscription watch) {
            opening.remove(watch);
            queued.remove(watch);
        }
    }
}
