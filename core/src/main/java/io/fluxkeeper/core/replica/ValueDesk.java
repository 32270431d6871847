package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.value.ValueCache;
import io.fluxkeeper.core.value.ValueName;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets large values from the disk without anybody waiting for it. An answer is made at its moment, of the state as it is
 * then, with empty arrays for what is not at hand; it leaves when the host has filled them. Asking again when the value is
 * there would show a client of ZooKeeper the writes that it sent behind its read.
 */
final class ValueDesk implements Desk {
    /** With so many bytes on their way from the disk, answers and streams that could need more wait. */
    static final long UNDER_WAY_BYTES_MAX = 8 << 20;

    /** A connection is closed for which so many answers and events wait behind a read. */
    static final int HELD_MAX = 100_000;

    /** No connection has this number. */
    private static final long ANYBODY = -1;

    private static final String READ_FAILED = "A value is damaged, and no reachable peer has a copy; try again";

    private final ReplicaContext context;
    private final Consumer<ReplicaEffect> out;
    private final ValueCache cache;
    private final ValueCache.Source forClients;
    private final ValueCache.Source forPeers;
    private final HeldEffects connections;
    private final HeldEffects subscriptions;

    /** The read for which everything to clients waits. */
    private long awaitedByAll;

    /** As the host was told; null while the history has all its payloads itself. */
    private @Nullable Zxid forgotten;

    ValueDesk(ReplicaContext context, Consumer<ReplicaEffect> out) {
        this.context = context;
        this.out = out;
        cache = new ValueCache(
                context.config.bounds().valueCacheBytes(),
                (number, name, into) -> out.accept(new ReplicaEffect.ReadValue(number, name, into)));
        forClients = cache.forClients();
        forPeers = cache.forPeers();
        connections = new HeldEffects(out);
        subscriptions = new HeldEffects(out);
        stateReplaced();
    }

    @Override
    public void stateReplaced() {
        context.state.tree().values().comeFrom(forClients);
    }

    @Override
    public void endOfDrain() {
        if (!context.state.leavesValuesInJournal()) {
            return;
        }
        if (forgotten == null) {
            context.broadcast.leaveLargeEntriesIn(forPeers);
        }
        Zxid now = context.broadcast.lastForgotten();
        if (!now.equals(forgotten)) {
            forgotten = now;
            out.accept(new ReplicaEffect.EntriesForgotten(now));
        }
    }

    void applied(List<Change> changes) {
        for (int i = 0; i < changes.size(); i++) {
            ValueName name = changes.get(i).valueName();
            byte[] data = changes.get(i).data();
            if (name != null && data != null) {
                cache.written(name, data);
            }
        }
    }

    boolean hasRoom() {
        return cache.bytesUnderWay() < UNDER_WAY_BYTES_MAX;
    }

    /** Takes what was just made for a connection. */
    void toConnection(long connection, ReplicaEffect effect) {
        connections.send(connection, effect, takeAwaited());
        if (connections.countOf(connection) == HELD_MAX) {
            out.accept(
                    new ReplicaEffect.CloseConnection(connection, HELD_MAX + " answers and events wait for the disk"));
        }
    }

    /** Takes what was just made for a subscription. */
    void toSubscription(long subscription, ReplicaEffect effect) {
        subscriptions.send(subscription, effect, takeAwaited());
    }

    /** Takes a reply that has no value in it, and may overtake those that do. */
    void toAnybody(ReplicaEffect effect) {
        connections.send(ANYBODY, effect, awaitedByAll);
    }

    /** Nothing leaves for any client before the values that were just asked for are there. */
    void holdAll() {
        awaitedByAll = takeAwaited();
    }

    private long takeAwaited() {
        return Math.max(awaitedByAll, forClients.takeAwaited());
    }

    boolean holdsBack(long subscription) {
        return subscriptions.countOf(subscription) > 0;
    }

    /** The read that a message has to wait for which was just made for a peer; 0 for none. */
    long awaitedBy(PeerMessage message) {
        return message.lane() == PeerMessage.Lane.LOG ? forPeers.takeAwaited() : 0;
    }

    /**
     * That read has failed. Answers that were made with its array cannot be taken back singly, so their connections are closed;
     * a client that retries gets an error that explains it.
     *
     * @param cancel takes the subscriptions that have ended
     */
    void failed(long read, LongConsumer cancel) {
        cache.failed(read);
        Set<Long> closed = new TreeSet<>(
                connections.failed(read, connection -> connection == ANYBODY).keySet());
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

    /** That read has ended, and all before it. @return the subscriptions that may go on */
    List<Long> filled(long read) {
        cache.filled(read);
        List<Long> served = subscriptions.filled(read); // events come before the replies that show them
        connections.filled(read);
        return served;
    }
}
