package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The watches and observations of a connection, whichever way they came: reserves memory for them, and tells the replica
 * of them, of their demand and of their end. Used on the connection's event loop.
 */
final class StreamDesk {
    final ConnectionServices connection;
    private final ClientServices listener;
    private final WatchBudget.Account memory;

    StreamDesk(ConnectionServices connection) {
        this.connection = connection;
        this.listener = connection.listener;
        this.memory = listener.watchBudget().newAccount();
    }

    /** Starts a watch by itself. @return the refusal, if any */
    ServerReply.@Nullable Refused start(WatchStream watch) {
        ServerReply.Refused refused = takeRoom(watch);
        if (refused == null && !connection.offer(subscribed(watch))) {
            refused = Refusal.mailboxFull();
            ended(watch, refused);
        }
        return refused;
    }

    /** Reserves memory for a watch, including what the replica may emit to it at once. @return the refusal, if any */
    ServerReply.@Nullable Refused takeRoom(WatchStream watch) {
        ServerReply.Refused turnedAway = connection.whyTurnedAway();
        if (turnedAway != null) {
            listener.metrics().answered(watch.route, turnedAway, watch.startNanos);
            return turnedAway;
        }
        if (!memory.tryCharge(watch.heapBytes())) {
            ServerReply.Refused refused = Refusal.because(
                    ErrorCode.LIMIT_REACHED, listener.watchBudget().exhaustedMessage());
            listener.metrics().answered(watch.route, refused, watch.startNanos);
            return refused;
        }
        listener.port().add(watch);
        return null;
    }

    /**
     * Starts watches whose memory is reserved. A full mailbox only delays them, since the reservation limits how many
     * can wait here.
     */
    void startAll(List<WatchStream> watches, List<Long> demands) {
        List<ReplicaInput.Subscribed> streams = new ArrayList<>(watches.size());
        List<ReplicaInput.Demanded> demanded = new ArrayList<>(watches.size());
        for (int i = 0; i < watches.size(); i++) {
            streams.add(subscribed(watches.get(i)));
            demanded.add(new ReplicaInput.Demanded(watches.get(i).number(), demands.get(i)));
        }
        connection.lane.tell(new ReplicaInput.SubscribedTogether(streams, demanded));
    }

    private ReplicaInput.Subscribed subscribed(WatchStream watch) {
        return new ReplicaInput.Subscribed(
                connection.number, watch.number(), watch.request, connection.identities.known(), true);
    }

    /** More demand of a subscriber; while it waits, it is merged into one input. */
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
        if (forget(watch) && !connection.isClosing()) { // the end of the connection says it of all its watches
            connection.lane.tell(new ReplicaInput.Cancelled(watch.number()));
        }
    }

    void ended(WatchStream watch, ServerReply.Refused why) {
        forget(watch);
        listener.metrics().answered(watch.route, why, watch.startNanos);
    }

    private boolean forget(WatchStream watch) {
        boolean there = listener.port().remove(watch);
        if (there) {
            memory.release(watch.heapBytes());
        }
        return there;
    }
}
