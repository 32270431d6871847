package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.LimitLog;
import io.fluxkeeper.server.front.RequestTimers;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.RecentTimes;
import io.micrometer.core.instrument.Counter;
import java.util.function.Supplier;

/**
 * The meters of the client API, used by all event loops.
 */
final class ClientPortMetrics {
    private final PeerMeters meters;
    private final RequestTimers requests;
    private final LimitLog limits;
    private final Counter closedBeforeSetup;
    private final Counter rejectedSetups;
    private final Counter droppedFrames;
    private final Counter closedForUnsentBytes;
    private final Counter closedForUnfinishedBytes;
    private final Counter watchItems;

    ClientPortMetrics(PeerMeters meters, FrontServices front, WatchBudget watchBudget) {
        this.meters = meters;
        this.requests = new RequestTimers(meters);
        this.limits = front.limitLog();
        this.closedBeforeSetup =
                counter("closed.before.setup", "Connections closed before SETUP, by a timeout or the handshake limit");
        this.rejectedSetups = counter("rejected.setups", "Connections whose SETUP was rejected with an error");
        this.droppedFrames =
                counter("dropped.frames", "Dropped frames of unsupported types: fire-and-forget, metadata-push");
        this.closedForUnsentBytes = counter("closed.unsent", "Connections closed because of too many unsent bytes");
        this.closedForUnfinishedBytes =
                counter("closed.unfinished", "Connections closed because of an incomplete frame");
        this.watchItems = counter("watch.items", "Items sent to clients on watch and observe streams");
        meters.counter(
                "fluxkeeper.client.closed.slow",
                "Connections closed because their clients read too slowly",
                front.unread()::evictions);
        gauge("connections", front.admission()::connections, "Connections that finished their SETUP");
        gauge("handshakes", front.admission()::handshakes, "Connections that have not finished their SETUP");
        gauge("connection.bytes", front.admission()::bytes, "Estimated heap used by open connections");
        gauge("unanswered.bytes", front.unanswered()::counted, "Bytes of requests that are not answered yet");
        gauge("unread.bytes", front.unread()::counted, "Memory used by responses that clients have not read");
        gauge("unfinished.bytes", front.unfinished()::counted, "Bytes held by partly received frames");
        gauge("subscriptions", front.port()::subscriptions, "Open watch and observe streams");
        gauge("watch.bytes", watchBudget::used, "Estimated heap size of watches");
    }

    RequestTimers requests() {
        return requests;
    }

    /** The durations of recent journal appends. */
    RecentTimes journalAppends() {
        return meters.journalAppends();
    }

    /** Free disk space, or -1 while it is unknown. */
    long diskFreeBytes() {
        return meters.diskFreeBytes().get();
    }

    /** Records a stream, or a request that was rejected before it was decoded. */
    void answered(RouteTable.RouteEntry route, ServerReply answer, long startNanos) {
        requests.record(route.index(), RequestTimers.refusal(answer), System.nanoTime() - startNanos);
        limits.answered(answer);
    }

    /**
     * Records a request that could not be decoded.
     *
     * @param route an index into {@link Routes#ALL}, or -1 if the route is unknown
     */
    void refused(int route, ErrorCode code, String message, long nanos) {
        requests.record(route < 0 ? RequestTimers.UNKNOWN : route, code, nanos);
        limits.refusedRequest(code, message);
    }

    void closedBeforeSetup() {
        closedBeforeSetup.increment();
    }

    void rejectedSetup() {
        rejectedSetups.increment();
    }

    void droppedFrame() {
        droppedFrames.increment();
    }

    void closedForUnsentBytes() {
        closedForUnsentBytes.increment();
    }

    void closedForUnfinishedBytes() {
        closedForUnfinishedBytes.increment();
    }

    void watchItems(int count) {
        watchItems.increment(count);
    }

    private Counter counter(String name, String description) {
        return meters.counter("fluxkeeper.client." + name, description);
    }

    private void gauge(String name, Supplier<Number> value, String description) {
        meters.gauge("fluxkeeper.client." + name, description, value);
    }
}
