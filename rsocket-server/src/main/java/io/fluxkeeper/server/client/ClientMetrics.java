package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.front.FrontServices;
import io.fluxkeeper.server.front.RequestTimers;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.loop.RecentTimes;
import io.micrometer.core.instrument.Counter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The meters of the client API, used by all event loops.
 */
final class ClientMetrics {
    private final PeerMeters meters;
    private final RequestTimers requests;
    private final Counter closedBeforeSetup;
    private final Counter rejectedSetups;
    private final Counter droppedFrames;
    private final Counter closedForUnsentBytes;
    private final Counter closedForUnfinishedBytes;
    private final Counter watchItems;

    ClientMetrics(PeerMeters meters, FrontServices front, WatchBudget watchBudget) {
        this.meters = meters;
        this.requests = new RequestTimers(meters);
        this.closedBeforeSetup =
                counter("closed.before.setup", "Connections closed for want of a SETUP in time or room");
        this.rejectedSetups = counter("rejected.setups", "Connections refused in words at their SETUP");
        this.droppedFrames =
                counter("dropped.frames", "Frames of kinds that get no answer: fire-and-forget, metadata-push");
        this.closedForUnsentBytes = counter("closed.unsent", "Connections closed for their unsent bytes");
        this.closedForUnfinishedBytes =
                counter("closed.unfinished", "Connections closed for a frame that did not come whole");
        this.watchItems = counter("watch.items", "Items sent on watches");
        gauge("connections", front.admission()::connections, "Connections that finished their SETUP");
        gauge("handshakes", front.admission()::handshakes, "Connections that have not finished their SETUP");
        gauge("connection.bytes", front.admission()::bytes, "Estimated heap of open connections");
        gauge("unanswered.bytes", front.unanswered()::counted, "Bytes of requests that are not answered yet");
        gauge("unread.bytes", front.unread()::counted, "Memory of responses that clients have not read");
        gauge("unfinished.bytes", front.unfinished()::counted, "Bytes held by frames that have not come whole yet");
        gauge("subscriptions", front.port()::subscriptions, "Watches");
        gauge("watch.bytes", watchBudget::used, "Bytes that watches take of the heap, about");
    }

    /** How long the journal took of late. */
    RecentTimes journalAppends() {
        return meters.journalAppends();
    }

    /** -1 while it is not known. */
    long diskFreeBytes() {
        return meters.diskFreeBytes().get();
    }

    /** A request got its last answer. @return how many nanoseconds that took */
    long answered(RouteTable.Entry route, ServerReply answer, long startNanos) {
        long took = System.nanoTime() - startNanos;
        requests.record(route.index(), RequestTimers.refusal(answer), took);
        return took;
    }

    /**
     * @param route the place of the route in {@link Routes#ALL}, or -1 when it is not known
     * @param refused null for an answer
     */
    void request(int route, @Nullable ErrorCode refused, long nanos) {
        requests.record(route < 0 ? RequestTimers.UNKNOWN : route, refused, nanos);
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
