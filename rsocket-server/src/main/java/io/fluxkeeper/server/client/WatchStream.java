package io.fluxkeeper.server.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.memory.WatchBudget;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ItemSize;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.front.FrontStream;
import io.fluxkeeper.server.front.ReplicaInputQueue;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A watch, observe, lock or consume stream, and the destination of its items. The subscriber's demand is forwarded to the replica,
 * which never exceeds it, so nothing is buffered here. Confined to the connection's event loop, except for the methods
 * of {@link FrontStream}.
 */
final class WatchStream implements FrontStream, ReplicaInputQueue.Waiting, PendingRequest.ResponseSink {
    /** The approximate size of an item about a znode, excluding its path and data. */
    private static final long ZNODE_BYTES = 200;

    /** The approximate size of a watch item that does not describe a znode. */
    private static final long ITEM_BYTES = 40;

    /**
     * The heap size of a watch, excluding its path: this object, its counterpart in the replica, and their table
     * entries. Measured with the class histogram of a peer with 50,000 watches from one client.
     */
    private static final int WATCH_BYTES = 1_000;

    /**
     * The additional heap size of a subtree watch. It covers up to two trie nodes and the table that groups watches by
     * depth.
     */
    private static final int SUBTREE_BYTES = 400;

    /** The destination of a stream's items. */
    interface Watcher {
        /**
         * Sends an item to the client.
         *
         * @param number the stream number that the watcher assigned
         */
        void next(int number, WatchItem item);

        /** Ends the stream with an error, or completes it if {@code why} is null. */
        void ended(int number, ServerReply.@Nullable Refused why);

        /** The heap that the watcher uses per stream. */
        int streamBytes();

        /** The bytes of memory that each watch item needs, in addition to its content, while it waits to be sent. */
        int itemBytes();
    }

    final RouteTable.RouteEntry route;
    final ClientRequest.StreamRequest request;
    final long startNanos;

    /** Demand that has not been forwarded because the mailbox was full; see {@link WatchStreamProcessor#demand}. */
    long heldDemand;

    private final WatchStreamProcessor processor;
    private final ConnectionServices connection;
    private final Watcher watcher;
    private final int watcherNumber;

    /** Identifies the watch to the replica; never reused. */
    private final long number;

    /** Whether the stream has ended or been cancelled. */
    private boolean done;

    /** For a consumer, the state in which this stream began. */
    private Zxid joined = Zxid.ZERO;

    WatchStream(
            WatchStreamProcessor processor,
            RouteTable.RouteEntry route,
            ClientRequest.StreamRequest request,
            long startNanos,
            Watcher watcher,
            int watcherNumber) {
        this.processor = processor;
        this.connection = processor.connection;
        this.route = route;
        this.request = request;
        this.startNanos = startNanos;
        this.watcher = watcher;
        this.watcherNumber = watcherNumber;
        this.number = connection.listener.port().nextNumber();
    }

    /**
     * Starts a watch that has its own RSocket stream. Watches on a pipeline are started in groups by
     * {@link WatchStreamProcessor#startAll} instead.
     *
     * @return the error, or null on success
     */
    ServerReply.@Nullable Refused start() {
        ServerReply.Refused refused = processor.start(this);
        done = refused != null;
        return refused;
    }

    void demand(long items) {
        if (!done) {
            processor.demand(this, items);
        }
    }

    void cancel() {
        if (!done) {
            done = true;
            processor.cancelled(this);
        }
    }

    /** The estimated heap size of this watch. */
    long heapBytes() {
        if (request instanceof RecipeRequest recipe) {
            return WATCH_BYTES + watcher.streamBytes() + RecipeStreamCost.heapBytes(recipe);
        }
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

    /** The estimated memory that the items occupy until the socket has accepted them. */
    private long bytesOf(List<WatchItem> items) {
        long bytes = (long) items.size() * watcher.itemBytes();
        for (WatchItem item : items) {
            if (item instanceof WatchItem.Changed changed) {
                bytes += ZNODE_BYTES + changed.path().value().length() + lengthOf(changed.data());
            } else if (item instanceof WatchItem.Present present) {
                bytes += ZNODE_BYTES + present.path().value().length() + lengthOf(present.data());
            } else if (item instanceof RecipeItem recipe) {
                bytes += recipe.size();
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

    /** Builds the input that passes {@link #heldDemand} to the replica once the mailbox accepts inputs again. */
    @Override
    public ReplicaInput input() {
        return new ReplicaInput.Demanded(number, heldDemand);
    }

    @Override
    public void onAccepted() {
        heldDemand = 0;
    }

    @Override
    public void emit(List<WatchItem> items) {
        long bytes = bytesOf(items);
        connection.unsent.emitted(bytes);
        connection.outbox.add(() -> {
            try {
                connection.sentItems.track(ItemSize.of(items), () -> send(items, bytes));
            } catch (RuntimeException | LinkageError defect) {
                connection.onSendFailure(defect);
            }
        });
    }

    @Override
    public void end(ServerReply.Refused why) {
        connection.outbox.add(() -> {
            if (!done) {
                done = true;
                processor.ended(this, why);
                watcher.ended(watcherNumber, why);
            }
        });
    }

    /**
     * Passes the items to the watcher, unless the stream has ended.
     *
     * @param bytes the size that {@link #bytesOf} returned for the items
     */
    private void send(List<WatchItem> items, long bytes) {
        int sent = 0;
        try {
            for (WatchItem item : items) {
                if (done) {
                    break; // cancelled while these items were in flight
                }
                if (item instanceof RecipeItem.End) {
                    done = true;
                    processor.unregister(this);
                    watcher.ended(watcherNumber, null);
                } else {
                    sent += send(item) ? 1 : 0;
                }
            }
        } finally {
            connection.unsent.encoded(bytes);
            connection.listener.metrics().watchItems(sent);
        }
    }

    /** Returns whether the item was sent. A poll omits {@code queued}, because any item resets the client's backoff. */
    private boolean send(WatchItem item) {
        ServerReply.Refused end = processor.endOfPoll(this, item);
        boolean wanted = end == null || item instanceof RecipeItem.Granted;
        if (wanted) {
            audit(item);
            watcher.next(watcherNumber, item);
        }
        if (end != null) {
            connection.listener.metrics().answered(route, end, startNanos);
            answered(0, end);
        }
        return wanted;
    }

    /** Audits a claim, which is a write that the peer has made for the client. */
    private void audit(WatchItem item) {
        AuditTrail trail = connection.trail;
        joined = item instanceof RecipeItem.Joined ? item.zxid() : joined;
        // A resumed stream repeats earlier claims, and resuming is not throttled, so those lines must not fill the
        // backlog.
        if (trail != null
                && item instanceof RecipeItem.Claimed claimed
                && request instanceof RecipeRequest consume
                && (claimed.token().isAfter(joined) || trail.hasCapacity())) {
            ZnodePath claim = QueueLayout.of(consume.path()).claims().child(claimed.element());
            trail.inTrace(null);
            trail.done("claim", claim.value(), consume.owner(), new ServerReply.Synced(claimed.token()));
        }
    }

    void submitWrite() {
        processor.submitWrite(this);
    }

    @Override
    public boolean isCancelled() {
        return done;
    }

    /** Receives the reply to the stream's write. The client learns of a success from the first item. */
    @Override
    public void answered(int unused, ServerReply answer) {
        if (answer instanceof ServerReply.Refused refused && !done) {
            cancel();
            watcher.ended(watcherNumber, refused);
        }
    }
}
