package io.fluxkeeper.core.replica.blob;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.value.BlobCache;
import io.fluxkeeper.core.value.BlobRef;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads blobs from disk without blocking the replica. A response is built immediately from the current state, with an
 * unfilled array for each uncached blob, and is sent once the host has filled those arrays. Building the response after
 * the load would be wrong: the state may have changed by then, so a ZooKeeper client's read could show writes that the
 * client sent later.
 */
public final class BlobLoader implements ReplicaProcessor {
    /**
     * The limit on blob bytes that are being read from disk at one time. At the limit, a response or stream has to wait
     * if it might need another blob.
     */
    static final long IN_FLIGHT_BYTES_MAX = 8 << 20;

    /** A connection is closed when this many of its responses and events are queued behind a blob read. */
    static final int HELD_MAX = 100_000;

    /** A pseudo-connection for replies that need no ordering. No real connection has this number. */
    private static final long UNORDERED = -1;

    private static final String READ_FAILED =
            "A znode's data is corrupt on this peer's disk, and no reachable peer has a copy; try again";

    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> out;
    private final BlobCache cache;
    private final BlobCache.Source forClients;
    private final BlobCache.Source forPeers;
    private final HeldEffects connections;
    private final HeldEffects subscriptions;

    /** The sequence number of the blob read that all output to clients must wait for. Set by {@link #holdAll}. */
    private long awaitedByAll;

    /**
     * The zxid up to which the in-memory log has been trimmed, as last reported to the host. Null while the ensemble's
     * semantics version is too old to support blobs.
     */
    private @Nullable Zxid lastTrimmed;

    public BlobLoader(ReplicaContext context, Consumer<ReplicaEffect> out) {
        this.context = context;
        this.out = out;
        cache = new BlobCache(
                context.config.bounds().valueCacheBytes(),
                (number, name, into) -> out.accept(new ReplicaEffect.ReadBlob(number, name, into)));
        forClients = cache.forClients();
        forPeers = cache.forPeers();
        connections = new HeldEffects(out);
        subscriptions = new HeldEffects(out);
        stateReplaced();
    }

    @Override
    public void stateReplaced() {
        context.state.tree().values().setSource(forClients);
    }

    @Override
    public void endOfBatch() {
        if (!context.state.leavesValuesInJournal()) {
            return;
        }
        if (lastTrimmed == null) {
            context.broadcast.leaveLargeEntriesIn(forPeers);
        }
        Zxid now = context.broadcast.lastTrimmed();
        if (!now.equals(lastTrimmed)) {
            lastTrimmed = now;
            out.accept(new ReplicaEffect.EntriesForgotten(now));
        }
    }

    public void applied(List<Change> changes) {
        for (int i = 0; i < changes.size(); i++) {
            BlobRef name = changes.get(i).blobRef();
            byte[] data = changes.get(i).data();
            if (name != null && data != null) {
                cache.written(name, data);
            }
        }
    }

    public boolean hasCapacity() {
        return cache.bytesInFlight() < IN_FLIGHT_BYTES_MAX;
    }

    /**
     * Sends an effect to a connection once the effect's blobs are loaded. Call this immediately after building the
     * effect.
     */
    public void sendToConnection(long connection, ReplicaEffect effect) {
        connections.send(connection, effect, takeAwaited());
        if (connections.countOf(connection) == HELD_MAX) {
            out.accept(new ReplicaEffect.CloseConnection(
                    connection, HELD_MAX + " responses and events (the limit) are waiting for disk reads"));
        }
    }

    /**
     * Sends an effect to a subscription once the effect's blobs are loaded. Call this immediately after building the
     * effect.
     */
    public void sendToSubscription(long subscription, ReplicaEffect effect) {
        subscriptions.send(subscription, effect, takeAwaited());
    }

    /** Sends a reply that contains no blob. It may overtake replies that are waiting for their blobs. */
    public void sendUnordered(ReplicaEffect effect) {
        connections.send(UNORDERED, effect, awaitedByAll);
    }

    /** Delays all replies and events for clients until the most recently requested blobs are loaded. */
    public void holdAll() {
        awaitedByAll = takeAwaited();
    }

    private long takeAwaited() {
        return Math.max(awaitedByAll, forClients.takeAwaited());
    }

    public boolean holdsBack(long subscription) {
        return subscriptions.countOf(subscription) > 0;
    }

    /**
     * Returns the sequence number of the blob read that must finish before this newly built message is sent; 0 if the
     * message need not wait.
     */
    public long blobReadAwaitedBy(PeerMessage message) {
        return message.lane() == PeerMessage.Lane.LOG ? forPeers.takeAwaited() : 0;
    }

    /**
     * Handles a failed blob read. Responses that are waiting for that blob cannot be withdrawn individually, so their
     * connections are closed. A client that retries gets an error that explains the damage.
     *
     * @param cancel receives the subscriptions that were ended
     */
    public void failed(long read, LongConsumer cancel) {
        cache.failed(read);
        Set<Long> closed = new TreeSet<>(
                connections.failed(read, connection -> connection == UNORDERED).keySet());
        subscriptions.failed(read, subscription -> false).forEach((subscription, first) -> {
            if (first instanceof ReplicaEffect.Emit emit) {
                closed.add(emit.connection());
            }
            cancel.accept(subscription);
            out.accept(new ReplicaEffect.EndSubscription(
                    subscription, ServerReply.Refused.of(context.state.applied(), ErrorCode.NOT_SERVING, READ_FAILED)));
        });
        closed.forEach(connection -> out.accept(new ReplicaEffect.CloseConnection(connection, READ_FAILED)));
    }

    /**
     * Marks all blob reads with numbers up to {@code read} as complete.
     *
     * @return the subscriptions that may resume
     */
    public List<Long> filled(long read) {
        cache.filled(read);
        List<Long> served = subscriptions.filled(read); // send watch events before replies that show the same changes
        connections.filled(read);
        return served;
    }
}
