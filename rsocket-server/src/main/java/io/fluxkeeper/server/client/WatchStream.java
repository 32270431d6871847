package io.fluxkeeper.server.client;

import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.FrontStream;
import io.fluxkeeper.server.front.ReplicaLane;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch or observation with the place for its items. The subscriber's demand goes to the replica, which sends no more
 * than that; so nothing is buffered here. Everything but {@link FrontStream}'s methods happens on the connection's event
 * loop.
 */
final class WatchStream implements FrontStream, ReplicaLane.Waiting {
    /** Rough bytes of an item about a znode, without its path and data. */
    private static final long ZNODE_BYTES = 200;

    /** Rough bytes of any other. */
    private static final long ITEM_BYTES = 40;

    /**
     * What a watch takes of the heap beside its path: this object, the replica's of it, and their places in the tables of
     * both. Seen in the class histogram of a peer with 50,000 watches of one client.
     */
    private static final int WATCH_BYTES = 1_000;

    /** What a watch of a subtree takes in addition: up to two nodes of a trie, and its table of depths. */
    private static final int SUBTREE_BYTES = 400;

    /** Where items go. */
    interface Watcher {
        /** @param number of the stream, as the watcher gave it; here and below */
        void next(int number, WatchItem item);

        /** Nothing more comes. */
        void ended(int number, ServerReply.Refused why);

        /** What a stream takes of the heap there. */
        int streamBytes();

        /** What goes with an item in memory on its way to the socket. */
        int itemBytes();
    }

    final RouteTable.Entry route;
    final ClientRequest.StreamRequest request;
    final long startNanos;

    /** Demand that the mailbox had no room for; see {@link StreamDesk#demand}. */
    long heldDemand;

    private final StreamDesk desk;
    private final ConnectionServices connection;
    private final Watcher watcher;
    private final int watcherNumber;

    /** Never used again; the replica knows the watch by it. */
    private final long number;

    /** Whether its subscriber hears no more. */
    private boolean over;

    WatchStream(
            StreamDesk desk,
            RouteTable.Entry route,
            ClientRequest.StreamRequest request,
            long startNanos,
            Watcher watcher,
            int watcherNumber) {
        this.desk = desk;
        this.connection = desk.connection;
        this.route = route;
        this.request = request;
        this.startNanos = startNanos;
        this.watcher = watcher;
        this.watcherNumber = watcherNumber;
        this.number = connection.listener.port().nextNumber();
    }

    /** Starts it by itself. @return the refusal, if any */
    ServerReply.@Nullable Refused start() {
        ServerReply.Refused refused = desk.start(this);
        over = refused != null;
        return refused;
    }

    void demand(long items) {
        if (!over) {
            desk.demand(this, items);
        }
    }

    void cancel() {
        if (!over) {
            over = true;
            desk.cancelled(this);
        }
    }

    /** About how much of the heap it takes. */
    long heapBytes() {
        String path = request.path().value();
        long text = WatchBudget.bytesOf(path);
        boolean subtree = !(request instanceof ClientRequest.Watch watch) || watch.scope() == WatchScope.SUBTREE;
        ZnodePath shown = request.shown();
        return WATCH_BYTES
                + watcher.streamBytes()
                + text
                + ByteBufUtil.utf8Bytes(path)
                + (subtree ? SUBTREE_BYTES + text : 0)
                + (shown == null ? 0 : WatchBudget.bytesOf(shown.value()));
    }

    /** Roughly what the items take in memory until the socket has them. */
    private long bytesOf(List<WatchItem> items) {
        long bytes = (long) items.size() * watcher.itemBytes();
        for (WatchItem item : items) {
            if (item instanceof WatchItem.Changed changed) {
                bytes += ZNODE_BYTES + changed.path().value().length() + lengthOf(changed.data());
            } else if (item instanceof WatchItem.Present present) {
                bytes += ZNODE_BYTES + present.path().value().length() + lengthOf(present.data());
            } else {
                bytes += ITEM_BYTES;
            }
        }
        return bytes;
    }

    private static int lengthOf(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }

    @Override
    public long number() {
        return number;
    }

    /** The demand that is held. */
    @Override
    public ReplicaInput input() {
        return new ReplicaInput.Demanded(number, heldDemand);
    }

    @Override
    public void told() {
        heldDemand = 0;
    }

    @Override
    public void emit(List<WatchItem> items) {
        long bytes = bytesOf(items);
        connection.unsent.emitted(bytes);
        connection.outbox.gather(() -> {
            try {
                connection.sentItems.track(ItemSize.of(items), () -> send(items, bytes));
            } catch (RuntimeException | LinkageError defect) {
                connection.cannotSend(defect);
            }
        });
    }

    @Override
    public void end(ServerReply.Refused why) {
        connection.outbox.gather(() -> {
            if (!over) {
                over = true;
                desk.ended(this, why);
                watcher.ended(watcherNumber, why);
            }
        });
    }

    /** @param bytes as {@link #bytesOf} said */
    private void send(List<WatchItem> items, long bytes) {
        int sent = 0;
        try {
            for (WatchItem item : items) {
                if (over) {
                    break; // cancelled while these items were on their way
                }
                watcher.next(watcherNumber, item);
                sent++;
            }
        } finally {
            connection.unsent.encoded(bytes);
            connection.listener.metrics().watchItems(sent);
        }
    }
}
