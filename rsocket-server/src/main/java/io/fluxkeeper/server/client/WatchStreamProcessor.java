package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.load.LoadRequest;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Manages a connection's streams, whether dedicated or pipelined. Reserves memory for them, and
 * reports their start, demand and end to the replica. Confined to the connection's event loop.
 */
final class WatchStreamProcessor {
    /** How many of a connection's streams may be {@link #polls} at a time. */
    private static final int POLLS_MAX = 32;

    final ConnectionServices connection;
    private final ClientServices listener;
    private final WatchBudget.Account memory;

    private final ClientRequestProcessor requests;

    /**
     * The resumed lock streams that did not fit the budget, and are open only until their first item. Later waiters may hold all
     * of the budget, so a waiter without a stream must still be able to learn that its turn has come.
     */
    private final Set<WatchStream> polls = new HashSet<>();

    WatchStreamProcessor(ConnectionServices connection, ClientRequestProcessor requests) {
        this.requests = requests;
        this.connection = connection;
        this.listener = connection.listener;
        this.memory = listener.watchBudget().newAccount();
    }

    /** Decodes a stream's request. A malformed request that is also a write still consumes its cxid. */
    ClientRequest.StreamRequest read(
            RSocketRequestReader reader, RouteTable.RouteEntry route, int size, ByteBuf data, long startNanos)
            throws MalformedRequestException {
        int begin = data.readerIndex();
        try {
            return reader.readStream(route, size, data);
        } catch (MalformedRequestException malformed) {
            PendingRequest.Invalid invalid = reader.asInvalidWrite(route, data.readerIndex(begin), malformed);
            if (invalid != null) {
                requests.consumeCxid(route, invalid, startNanos);
            }
            throw malformed;
        }
    }

    /** Submits the write with which the stream starts, if it has one. A rejection of the write ends the stream. */
    void submitWrite(WatchStream stream) {
        if (stream.request instanceof RecipeRequest recipe && recipe.stamp() != null) {
            ClientRequest.Multi write = new ClientRequest.Multi(recipe.operations(), recipe.stamp());
            requests.handleStreamWrite(
                    stream.route, write, RecipeStreamCost.writeBytes(recipe), stream.startNanos, stream);
        }
    }

    /**
     * Starts a single watch.
     *
     * @return the error, or null on success
     */
    ServerReply.@Nullable Refused start(WatchStream watch) {
        ServerReply.Refused refused = reserveMemory(watch);
        if (refused == null && !connection.offer(subscribed(watch))) {
            refused = RequestRejectedException.mailboxFull();
            ended(watch, refused);
        }
        return refused;
    }

    /**
     * Reserves memory for a watch, including the items that the replica may emit immediately.
     *
     * @return the error, or null on success
     */
    ServerReply.@Nullable Refused reserveMemory(WatchStream watch) {
        ServerReply.Refused refused = admit(watch);
        // A stream that starts with a write is counted when that write is answered.
        if (refused != null || !(watch.request instanceof RecipeRequest recipe && recipe.stamp() != null)) {
            LoadRequest read =
                    LoadRequest.of(LoadRequest.Kind.READ, watch.request.path().value());
            connection.load.record(read, 0, refused != null, watch.startNanos);
        }
        return refused;
    }

    private ServerReply.@Nullable Refused admit(WatchStream watch) {
        ServerReply.Refused unauthenticated = connection.checkRequiredAuthentication();
        if (unauthenticated != null) {
            listener.metrics().answered(watch.route, unauthenticated, watch.startNanos);
            return unauthenticated;
        }
        if (!memory.tryCharge(watch.heapBytes()) && !admitPoll(watch)) {
            ServerReply.Refused refused = exhausted();
            listener.metrics().answered(watch.route, refused, watch.startNanos);
            return refused;
        }
        listener.port().add(watch);
        return null;
    }

    private ServerReply.Refused exhausted() {
        return RequestRejectedException.reply(
                ErrorCode.LIMIT_REACHED, listener.watchBudget().exhaustedMessage());
    }

    private boolean admitPoll(WatchStream watch) {
        return watch.request instanceof RecipeRequest.Lock lock
                && lock.stamp() == null
                && polls.size() < POLLS_MAX
                && memory.tryOverdraw(watch.heapBytes())
                && polls.add(watch);
    }

    /** Returns the error that ends a poll at this item; null if the stream stays open, as a holder's does if possible. */
    ServerReply.@Nullable Refused endOfPoll(WatchStream watch, WatchItem item) {
        if (polls.isEmpty() || !polls.remove(watch) || item instanceof RecipeItem.Lost) {
            return null;
        }
        return item instanceof RecipeItem.Granted && listener.watchBudget().hasSpareReserve() ? null : exhausted();
    }

    /**
     * Starts watches whose memory is already reserved. If the mailbox is full, the watches wait and are not rejected.
     * The watch budget limits how many can wait, because each one holds a reservation.
     */
    void startAll(List<WatchStream> watches, List<Long> demands) {
        List<ReplicaInput.Subscribed> streams = new ArrayList<>(watches.size());
        List<ReplicaInput.Demanded> demanded = new ArrayList<>(watches.size());
        for (int i = 0; i < watches.size(); i++) {
            streams.add(subscribed(watches.get(i)));
            demanded.add(new ReplicaInput.Demanded(watches.get(i).number(), demands.get(i)));
        }
        connection.lane.send(new ReplicaInput.SubscribedTogether(streams, demanded));
    }

    private ReplicaInput.Subscribed subscribed(WatchStream watch) {
        return new ReplicaInput.Subscribed(
                connection.number, watch.number(), watch.request, connection.identities.known(), true);
    }

    /**
     * Forwards a subscriber's demand to the replica. While the mailbox is full, the demand is added up, and the total
     * is sent later as one input.
     */
    void demand(WatchStream watch, long items) {
        if (connection.isClosing()
                || watch.heldDemand == 0 && connection.offer(new ReplicaInput.Demanded(watch.number(), items))) {
            return;
        }
        if (watch.heldDemand == 0) {
            connection.lane.hold(watch);
        }
        long sum = watch.heldDemand + items;
        watch.heldDemand = sum < 0 ? Long.MAX_VALUE : sum;
    }

    void cancelled(WatchStream watch) {
        if (unregister(watch) && !connection.isClosing()) { // closing the connection cancels all of its watches
            connection.lane.send(new ReplicaInput.Cancelled(watch.number()));
        }
    }

    void ended(WatchStream watch, ServerReply.Refused why) {
        unregister(watch);
        listener.metrics().answered(watch.route, why, watch.startNanos);
    }

    boolean unregister(WatchStream watch) {
        boolean registered = listener.port().remove(watch);
        if (registered) {
            memory.release(watch.heapBytes());
            if (!polls.isEmpty()) {
                polls.remove(watch);
            }
        }
        return registered;
    }
}
