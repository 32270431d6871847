package io.fluxkeeper.core.replica.recipe;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.replica.session.StallEvictor;
import io.fluxkeeper.core.replica.write.RecipeChecks;
import io.fluxkeeper.core.replica.write.WriteProcessor;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.tree.ChangeType;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.watch.WatchOutput;
import io.fluxkeeper.core.watch.Watches;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Opens, ends and sends the streams of contenders and consumers. The host submits a new stream's write like any other,
 * and the stream begins when that write has been applied. The host also charges each stream to the watch memory budget.
 */
public final class RecipeStreams implements ReplicaProcessor {
    private record WriteId(SessionId session, long cxid) {}

    private final ReplicaContext context;
    private final Attachments attachments;
    private final Watches watches;
    private final WatchOutput output;
    private final LockGrants locks;
    private final QueueDispatcher queues;

    private final Map<Long, RecipeStream> byId = new HashMap<>();
    private final Map<Long, Set<RecipeStream>> byConnection = new TreeMap<>();
    private final Map<String, RecipeStream> byNode = new HashMap<>();
    private final Map<WriteId, RecipeStream> byPendingWrite = new HashMap<>();
    private final Map<RecipeStream, WriteId> pendingWrites = new HashMap<>();

    /** The streams that may have something to send, by connection. */
    private final Map<Long, Set<RecipeStream>> sendable = new LinkedHashMap<>();

    public RecipeStreams(
            ReplicaContext context,
            Attachments attachments,
            WriteProcessor writes,
            Watches watches,
            WatchOutput output) {
        this.context = context;
        this.attachments = attachments;
        this.watches = watches;
        this.output = output;
        this.locks = new LockGrants(context, this);
        this.queues = new QueueDispatcher(context, this, attachments, writes);
    }

    /** The number of streams, which count as watches. */
    public int size() {
        return byId.size();
    }

    public int sizeOf(long connection) {
        return byConnection.getOrDefault(connection, Set.of()).size();
    }

    public void subscribe(ReplicaInput.Subscribed input, RecipeRequest request) {
        Refused refused = check(input, request);
        if (refused != null) {
            output.end(input.subscription(), refused);
            return;
        }
        RecipeStream stream = request instanceof RecipeRequest.Lock lock
                ? locks.newContender(input, lock)
                : queues.newConsumer(input, (RecipeRequest.Consume) request);
        byId.put(stream.id, stream);
        byConnection
                .computeIfAbsent(stream.connection, first -> new LinkedHashSet<>())
                .add(stream);
        WriteStamp stamp = request.stamp();
        if (stamp == null) {
            begin(stream, Objects.requireNonNull(request.token()));
            return;
        }
        WriteId write = new WriteId(stamp.session(), stamp.cxid());
        replace(byPendingWrite.get(write));
        byPendingWrite.put(write, stream);
        pendingWrites.put(stream, write);
        written(write, context.state.recordedReply(stamp.session(), stamp.cxid()));
    }

    private @Nullable Refused check(ReplicaInput.Subscribed input, RecipeRequest request) {
        Zxid applied = context.state.applied();
        SessionId session = request.owner();
        if (attachments.findOn(session, input.connection()) == null) {
            return Refusals.notAttached(context, session);
        }
        if (context.loadingSnapshot) {
            return Refused.of(applied, ErrorCode.NOT_SERVING, StallEvictor.LOADING);
        }
        if (request.stamp() != null) {
            return null; // the write is checked, and its rejection ends the stream
        }
        for (Operation operation : request.operations()) {
            String invalid = RecipeChecks.violation((RecipeOperation) operation);
            if (invalid != null) {
                return Refused.of(applied, ErrorCode.BAD_ARGUMENTS, invalid);
            }
        }
        return null;
    }

    private void written(WriteId write, @Nullable ServerReply reply) {
        RecipeStream stream = reply == null || reply instanceof Refused ? null : byPendingWrite.remove(write);
        if (reply != null && stream != null) {
            pendingWrites.remove(stream);
            begin(stream, reply.zxid());
        }
    }

    private void begin(RecipeStream stream, Zxid token) {
        stream.token = token;
        Refused denied = context.state.tree().hasAcls() ? checkRead(stream) : null;
        if (denied != null) {
            fail(stream, denied);
            return;
        }
        List<ZnodePath> nodes = stream.findNodes();
        boolean intact = !nodes.isEmpty();
        for (ZnodePath node : nodes) {
            intact &= owns(stream, node, token);
        }
        if (!intact) {
            stream.lost();
            return;
        }
        for (ZnodePath node : nodes) {
            replace(byNode.get(node.value()));
            byNode.put(node.value(), stream);
        }
        stream.nodes = nodes;
        stream.start();
    }

    private @Nullable Refused checkRead(RecipeStream stream) {
        for (ZnodePath path : stream.revealed()) {
            if (context.state.checkRead(path, Acl.READ, stream.identities) instanceof Refused denied) {
                return denied;
            }
        }
        return null;
    }

    /** Whether the znode belongs to the stream's session, and the transaction {@code token} created it. */
    boolean owns(RecipeStream stream, ZnodePath path, Zxid token) {
        Znode znode = context.state.tree().get(path.value());
        return znode != null
                && znode.ephemeralOwner().equals(stream.session)
                && znode.stat().czxid().equals(token);
    }

    private void replace(@Nullable RecipeStream older) {
        if (older != null) {
            fail(
                    older,
                    Refused.of(
                            context.state.applied(),
                            ErrorCode.BAD_ARGUMENTS,
                            "a newer request with the same stamp or token has replaced this stream"));
        }
    }

    public void demand(long id, long items) {
        RecipeStream stream = byId.get(id);
        if (stream != null && items > 0) {
            stream.demand = stream.demand + items < 0 ? Long.MAX_VALUE : stream.demand + items;
            wake(stream);
            stream.demandGrew();
        }
    }

    public void cancel(long id) {
        RecipeStream stream = byId.get(id);
        if (stream != null) {
            remove(stream);
        }
    }

    /** Call this after each transaction, before its reply is delivered. */
    public void executed(Applied applied) {
        Transaction transaction = applied.transaction();
        if (byId.isEmpty() || transaction == null) {
            return;
        }
        for (Change change : applied.changes()) {
            if (change.type() == ChangeType.DELETED) {
                deleted(change.path(), transaction.body());
            }
            queues.changed(change, transaction.body());
        }
        WriteStamp stamp = transaction.body().stamp();
        if (stamp != null && !byPendingWrite.isEmpty()) {
            written(new WriteId(stamp.session(), stamp.cxid()), applied.reply());
        } else if (transaction.body() instanceof Transaction.Claim claim
                && applied.reply() instanceof ServerReply.MultiDone done) {
            queues.claimed(claim, done);
        }
    }

    private void deleted(ZnodePath path, Transaction.Body by) {
        locks.deleted(path);
        RecipeStream stream = byNode.get(path.value());
        if (stream == null) {
            return;
        }
        WriteStamp stamp = by.stamp();
        if (stamp != null
                && stamp.session().equals(stream.session)
                && by.operations().stream().anyMatch(stream::isEndedBy)) {
            complete(stream);
        } else {
            stream.lost();
        }
    }

    /** Completes the stream after its unsent items. */
    void complete(RecipeStream stream) {
        stop(stream);
        stream.unsent.removeIf(RecipeItem.Granted.class::isInstance);
        send(stream, new RecipeItem.End(context.state.applied(), stream.token));
    }

    void fail(RecipeStream stream, Refused why) {
        remove(stream);
        output.end(stream.id, why);
    }

    /** Sends the item at the end of this batch, or later if the stream has no demand or send budget. */
    void send(RecipeStream stream, RecipeItem item) {
        stream.unsent.add(item);
        wake(stream);
    }

    void wake(RecipeStream stream) {
        sendable.computeIfAbsent(stream.connection, first -> new LinkedHashSet<>())
                .add(stream);
    }

    /** Whether an item of this {@link ItemSize} can be sent now. */
    boolean hasRoom(RecipeStream stream, long bytes, boolean loadsBlob) {
        return (!loadsBlob || output.canLoadBlobs()) && watches.hasRoomFor(stream.connection, bytes);
    }

    /** Sends an item for which the stream has demand and room. */
    void emit(RecipeStream stream, RecipeItem item) {
        stream.demand--;
        watches.charge(stream.connection, item.size());
        output.emit(stream.connection, stream.id, List.of(item));
    }

    @Override
    public void endOfBatch() {
        if (byId.isEmpty()) {
            return;
        }
        locks.grant();
        queues.dispatch();
        for (Long connection : sendable.isEmpty() ? List.<Long>of() : List.copyOf(sendable.keySet())) {
            Set<RecipeStream> streams = sendable.getOrDefault(connection, Set.of());
            while (!streams.isEmpty()) {
                RecipeStream first = streams.iterator().next();
                if (!flush(first)) {
                    break;
                }
                removeFrom(sendable, first);
            }
        }
    }

    /** Returns false if the stream must wait for send budget. */
    private boolean flush(RecipeStream stream) {
        for (RecipeItem item = stream.unsent.peek(); item != null; item = stream.unsent.peek()) {
            if (item instanceof RecipeItem.End) {
                remove(stream);
                output.emit(stream.connection, stream.id, List.of(item));
                return true;
            }
            if (stream.demand == 0 || !hasRoom(stream, item.size(), false)) {
                return stream.demand == 0;
            }
            emit(stream, stream.unsent.remove());
        }
        return stream.sendMore();
    }

    /** Whether a consumer has got credit after this batch was dispatched. */
    public boolean hasMoreToDo() {
        return queues.hasMoreToDo();
    }

    @Override
    public void tick() {
        queues.tick();
    }

    @Override
    public void connectionClosed(long connection) {
        List.copyOf(byConnection.getOrDefault(connection, Set.of())).forEach(this::remove);
    }

    /** A snapshot skips the changes that the streams follow, so their clients must resume them. */
    @Override
    public void stateReplaced() {
        for (long connection : List.copyOf(byConnection.keySet())) {
            connectionClosed(connection);
            output.closeConnection(
                    connection, "this peer is installing a snapshot; reconnect to resume locks and consumers");
        }
    }

    private void stop(RecipeStream stream) {
        if (!stream.nodes.isEmpty()) {
            stream.nodes.forEach(node -> byNode.remove(node.value()));
            stream.nodes = List.of();
            stream.stop();
        }
    }

    private void remove(RecipeStream stream) {
        stop(stream);
        byId.remove(stream.id);
        WriteId write = pendingWrites.remove(stream);
        if (write != null) {
            byPendingWrite.remove(write);
        }
        removeFrom(byConnection, stream);
        removeFrom(sendable, stream);
    }

    private static void removeFrom(Map<Long, Set<RecipeStream>> index, RecipeStream stream) {
        Set<RecipeStream> streams = index.get(stream.connection);
        if (streams != null && streams.remove(stream) && streams.isEmpty()) {
            index.remove(stream.connection);
        }
    }
}
