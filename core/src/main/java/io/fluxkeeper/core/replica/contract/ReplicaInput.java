package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.repair.RewriteProgress;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.BlockPlaceholder;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Identity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An event that the host (the server or the simulator) passes to a replica. Connection, subscription and link numbers
 * are never reused.
 */
public sealed interface ReplicaInput {
    /** Calls the handler method for this kind of input. */
    void handledBy(Handler handler);

    /** A visitor with one method per kind of input, so that an unhandled kind causes a compile error. */
    interface Handler {
        void onConsensus(Consensus input);

        void onRequested(Requested input);

        void onFifoRequested(FifoRequested input);

        void onInvalidWrite(InvalidWrite input);

        void onForeignPeer(ForeignPeer input);

        void onCalled(Called input);

        void onSubscribed(Subscribed input);

        void onSubscribedTogether(SubscribedTogether input);

        void onDemanded(Demanded input);

        void onCancelled(Cancelled input);

        void onConnectionClosed(ConnectionClosed input);

        void onConnectionCongested(ConnectionCongested input);

        void onConnectionPaused(ConnectionPaused input);

        void onItemsSent(ItemsSent input);

        void onResponsesSent(ResponsesSent input);

        void onChangesRead(ChangesRead input);

        void onStoredAhead(StoredAhead input);

        void onStoreRewriting(StoreRewriting input);

        void onErasureStep(ErasureStep input);

        void onBlobsRead(BlobsRead input);

        void onReadFailed(ReadFailed input);

        void onBlobChecked(BlobChecked input);

        void onFetchEnded(FetchEnded input);

        void onStateFetched(StateFetched input);

        void onStateLoaded(StateLoaded input);

        void onDiskSpace(DiskSpace input);

        void onFreeSpace(FreeSpace input);

        void onSpaceRecovered(SpaceRecovered input);

        void onStoreBehind(StoreBehind input);

        void onInspect(Inspect input);

        void onShutDown(ShutDown input);
    }

    /**
     * An input for the consensus layer: a tick, a link event, a peer message, or a completed journal or store write.
     */
    record Consensus(Input input) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConsensus(this);
        }
    }

    /**
     * A client request.
     *
     * @param connection the connection on which it arrived
     * @param handle returned with the request's single reply
     * @param freshPassword 16 random bytes if the request may open a session; otherwise empty
     * @param identities the client's authenticated identities
     */
    record Requested(
            long connection, ReplyHandle handle, ClientRequest request, byte[] freshPassword, List<Identity> identities)
            implements ReplicaInput, Caller {
        @Override
        public void handledBy(Handler handler) {
            handler.onRequested(this);
        }
    }

    /**
     * A request from a ZooKeeper client; see {@link FifoRequest}.
     *
     * @param handle returned with the request's single reply
     */
    record FifoRequested(long connection, ReplyHandle handle, FifoRequest request, List<Identity> identities)
            implements ReplicaInput {
        /** Returns a copy with a different request. */
        public FifoRequested with(FifoRequest other) {
            return new FifoRequested(connection, handle, other, identities);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onFifoRequested(this);
        }
    }

    /**
     * A session's write that failed validation. It is rejected, but still consumes its cxid.
     *
     * @param code the error to return, with {@code message}
     */
    record InvalidWrite(long connection, ReplyHandle handle, WriteStamp stamp, ErrorCode code, String message)
            implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onInvalidWrite(this);
        }
    }

    /**
     * A client subscribes to a stream. Nothing is sent before {@link Demanded}.
     *
     * @param flowControlled whether the host reports sent items with {@link ItemsSent}; false for an in-process
     *     subscriber, which consumes them at once
     */
    record Subscribed(
            long connection,
            long subscription,
            ClientRequest.StreamRequest request,
            List<Identity> identities,
            boolean flowControlled)
            implements ReplicaInput {
        /** Creates a subscription without flow control. */
        public Subscribed(
                long connection, long subscription, ClientRequest.StreamRequest request, List<Identity> identities) {
            this(connection, subscription, request, identities, false);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onSubscribed(this);
        }
    }

    /** Several subscriptions in one request, each with its initial demand. Handled as if they arrived one by one. */
    record SubscribedTogether(List<Subscribed> streams, List<Demanded> demands) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onSubscribedTogether(this);
        }
    }

    /** The subscriber requests {@code items} more items. */
    record Demanded(long subscription, long items) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onDemanded(this);
        }
    }

    /** The subscriber has cancelled its subscription. */
    record Cancelled(long subscription) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onCancelled(this);
        }
    }

    /** The connection has closed, ending its requests and subscriptions. Its sessions stay alive. */
    record ConnectionClosed(long connection) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConnectionClosed(this);
        }
    }

    /**
     * The connection's unsent bytes rose above the high-water mark, or fell again. Streams pause while their connection
     * is congested.
     */
    record ConnectionCongested(long connection, boolean congested) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConnectionCongested(this);
        }
    }

    /** The host is not reading the connection, and so cannot see its heartbeats. Renews the connection's sessions once. */
    record ConnectionPaused(long connection) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConnectionPaused(this);
        }
    }

    /**
     * Watch items have been written to the socket.
     *
     * @param bytes the size of those items, as counted by {@link io.fluxkeeper.core.protocol.ItemSize}. A value of 0
     *     means that part of a large item was written, which shows that the client is still reading
     */
    record ItemsSent(long connection, long bytes) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onItemsSent(this);
        }
    }

    /** The client has read this many response bytes, as counted by {@link ResponseSize}. */
    record ResponsesSent(long connection, long bytes) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onResponsesSent(this);
        }
    }

    /**
     * A connection with a peer of another ensemble was rejected.
     *
     * @param claims whether that ensemble counts this peer as a member, which is inferred when a non-member dials in.
     *     A peer that has data and uses TLS believes this only if the caller's certificate matches the caller's address
     */
    record ForeignPeer(PeerId peer, long ensembleId, boolean claims) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onForeignPeer(this);
        }
    }

    /**
     * A peer of this ensemble has reached this one, whether or not it got a link.
     *
     * @param dialled the {@code HOST:PEERPORT} that the caller used
     */
    record Called(String dialled) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onCalled(this);
        }
    }

    /** The change log rows requested by {@code ReadChanges}, by key. Rows that the store lacks are omitted. */
    record ChangesRead(Map<String, byte[]> rows) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onChangesRead(this);
        }

        public static ChangesRead of(StateChunk chunk) {
            Map<String, byte[]> rows = new HashMap<>();
            for (int i = 0; i < chunk.keys().size(); i++) {
                if (!BlockPlaceholder.matches(chunk.values().get(i))) {
                    rows.put(chunk.keys().get(i), chunk.values().get(i));
                }
            }
            return new ChangesRead(rows);
        }
    }

    /**
     * The store has committed the blocks of the change log and the undo log up to this zxid. These are the full blocks that the replica flushed
     * early, without the other dirty rows.
     */
    record StoredAhead(Zxid upTo) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStoredAhead(this);
        }
    }

    /** The {@code ReadBlob} with this number has loaded its blob. All earlier reads have completed too. */
    record BlobsRead(long number) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onBlobsRead(this);
        }
    }

    /** The {@code ReadBlob} with this number failed because its blob is lost. All earlier reads have completed. */
    record ReadFailed(long number, BlobRef name) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadFailed(this);
        }
    }

    /** Reports the current condition of a blob on this peer's disk. */
    record BlobChecked(BlobRef name, BlobCondition condition) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onBlobChecked(this);
        }
    }

    /** A {@code FetchBlobs} has finished, and every blob that it repaired has been reported. */
    record FetchEnded() implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onFetchEnded(this);
        }
    }

    /**
     * A snapshot has been received and verified. If the snapshot's tree did not fit into the heap, {@code state} holds
     * only a part of the tree.
     */
    record StateFetched(Input.SnapshotFetched input, StateMachine state) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateFetched(this);
        }
    }

    /** The response to {@code LoadState}. */
    record StateLoaded(StateMachine state) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateLoaded(this);
        }
    }

    /** Free disk space has crossed a threshold derived from {@code journal.freeBytesMin}. */
    record DiskSpace(DiskSpaceLevel room) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onDiskSpace(this);
        }
    }

    /**
     * A measurement of the free disk space. It precedes the {@link DiskSpace} that it causes.
     *
     * @param bytesMin {@code journal.freeBytesMin}, which is positive
     */
    record FreeSpace(long bytes, long bytesMin) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onFreeSpace(this);
        }
    }

    /** The response to {@link ReplicaEffect.RecoverSpace}. */
    record SpaceRecovered() implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onSpaceRecovered(this);
        }
    }

    /**
     * Signals back-pressure from the store. {@code behind} is true when the store's queue has reached its limit, and
     * false when the queue has fallen below the limit again.
     */
    record StoreBehind(boolean behind) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStoreBehind(this);
        }
    }

    /** Runs {@code reader} on the replica between two other inputs. The callback must be quick and must not throw. */
    record Inspect(Consumer<ReplicaInspector> reader) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onInspect(this);
        }
    }

    /** Starts a graceful shutdown: reject new requests, transfer leadership, then emit {@code ReadyToStop}. */
    record ShutDown() implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onShutDown(this);
        }
    }

    /**
     * The store is writing a new state file.
     *
     * @param progress null once it has finished or given up
     */
    record StoreRewriting(@Nullable RewriteProgress progress) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStoreRewriting(this);
        }
    }

    /** The response to {@link ReplicaEffect.ErasePurged}. */
    record ErasureStep(PurgeErasure.Status status) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onErasureStep(this);
        }
    }
}
