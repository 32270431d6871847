package io.fluxkeeper.core.consensus.lead;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Pending read index requests. A request waits for proof that this peer was still the leader when the request arrived.
 * The proof is a quorum's response to any ping round that started after the request.
 */
public final class ReadIndexes {
    /** Read index requests that arrived after the last ping round started. */
    private final List<Read> waiting = new ArrayList<>();
    /**
     * Requests that have been assigned to a ping round, oldest first. Each completes when a quorum responds to that
     * round or a later one.
     */
    private final ArrayDeque<InFlightRead> inFlight = new ArrayDeque<>();

    private record Read(long token, Zxid index) {}

    private record InFlightRead(Read read, long round) {}

    /**
     * Queues a request for the next ping round.
     *
     * @param index the last entry that can be committed by now
     */
    public void request(long token, Zxid index) {
        waiting.add(new Read(token, index));
    }

    /** Whether any read index request is waiting for a new ping round. */
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Assigns all waiting requests to the ping round that is starting. */
    public void roundBegins(long round) {
        waiting.forEach(read -> inFlight.add(new InFlightRead(read, round)));
        waiting.clear();
    }

    /**
     * Completes the requests of the given ping round and all earlier rounds. Call this when a quorum has responded to
     * the round.
     */
    public void confirm(long round, Consumer<Effect> effects) {
        while (!inFlight.isEmpty() && inFlight.getFirst().round() <= round) {
            Read read = inFlight.removeFirst().read();
            effects.accept(new Effect.ReadIndexReady(read.token(), read.index()));
        }
    }

    /** Fails all pending requests, because leadership has ended. */
    public void failAll(Consumer<Effect> effects) {
        inFlight.forEach(
                each -> effects.accept(new Effect.ReadIndexLost(each.read().token())));
        waiting.forEach(read -> effects.accept(new Effect.ReadIndexLost(read.token())));
        inFlight.clear();
        waiting.clear();
    }
}
