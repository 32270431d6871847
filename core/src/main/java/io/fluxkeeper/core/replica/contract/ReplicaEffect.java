package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.watch.EventBatch;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An action that a replica asks its host (the server or the simulator) to perform. The host must perform effects in
 * order.
 */
public sealed interface ReplicaEffect {
    /** Calls the handler method for this kind of effect. */
    void handledBy(Handler handler);

    /** A visitor with one method per kind of effect, so that an unhandled kind causes a compile error. */
    interface Handler {
        void onPersist(Persist effect);

        void onSendFrame(SendFrame effect);

        void onDisconnect(Disconnect effect);

        void onVersionNeeded(VersionNeeded effect);

        void onReply(Reply effect);

        void onFifoReply(FifoReply effect);

        void onSendEvents(SendEvents effect);

        void onEmit(Emit effect);

        void onReadChanges(ReadChanges effect);

        void onReadBlob(ReadBlob effect);

        void onFetchBlobs(FetchBlobs effect);

        void onDeclareBlobsLost(DeclareBlobsLost effect);

        void onEntriesForgotten(EntriesForgotten effect);

        void onEndSubscription(EndSubscription effect);

        void onCloseConnection(CloseConnection effect);

        void onCloseAllConnections(CloseAllConnections effect);

        void onAppliedUpTo(AppliedUpTo effect);

        void onFlushRows(FlushRows effect);

        void onRewriteRows(RewriteRows effect);

        void onErasePurged(ErasePurged effect);

        void onRecoverSpace(RecoverSpace effect);

        void onStateTransfer(StateTransfer effect);

        void onLoadState(LoadState effect);

        void onTrimJournal(TrimJournal effect);

        void onStatusChanged(StatusChanged effect);

        void onSynchronized(Synchronized effect);

        void onMembersChanged(MembersChanged effect);

        void onPeersWanted(PeersWanted effect);

        void onDefect(Defect effect);

        void onWouldRefuse(WouldRefuse effect);

        void onQuotaReached(QuotaReached effect);

        void onWarning(Warning effect);

        void onSessionExpired(SessionExpired effect);

        void onStateDiverged(StateDiverged effect);

        void onStatesDiffer(StatesDiffer effect);

        void onReadyToStop(ReadyToStop effect);
    }

    /** Make the batch durable, then report {@code Persisted} with its number. */
    record Persist(JournalBatch batch) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onPersist(this);
        }
    }

    /** Send the messages in order on that link and lane. Drop them silently if the link is gone. */
    record SendFrame(PeerId to, long link, PeerMessage.Lane lane, List<PeerMessage> messages) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSendFrame(this);
        }
    }

    /** Close the given connection to another peer. */
    record Disconnect(PeerId peer, long link, String reason) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDisconnect(this);
        }
    }

    /**
     * Reports that this peer's log now requires {@code semanticsVersion}. The host should reject peers that do not
     * support this version, preferably during the handshake.
     */
    record VersionNeeded(int semanticsVersion) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onVersionNeeded(this);
        }
    }

    /** Send a reply. Everything that the reply depends on is already durable. */
    record Reply(ReplyHandle handle, ServerReply reply) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReply(this);
        }
    }

    /**
     * Answer a ZooKeeper client's request.
     *
     * @param applied the newest zxid that the client may be shown; all events up to it have been sent
     */
    record FifoReply(ReplyHandle handle, ServerReply reply, Zxid applied) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onFifoReply(this);
        }
    }

    /** Send watch events to a ZooKeeper client. */
    record SendEvents(long connection, EventBatch.Selection events) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSendEvents(this);
        }
    }

    /** Send watch items to a subscription. There are never more items than the subscriber has requested. */
    record Emit(long connection, long subscription, List<WatchItem> items) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onEmit(this);
        }
    }

    /**
     * Read change log rows from the store, starting at {@code fromKey}, and report them as {@code ChangesRead}. Results
     * must be reported in the order of the requests.
     */
    record ReadChanges(String fromKey, int bytesMax) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadChanges(this);
        }
    }

    /**
     * Load a blob into the given array. The host must at once protect the blob from compaction. It must perform blob
     * reads in order, and report {@code BlobsRead} when this array is filled. If the blob is damaged, the host waits
     * for the repair. If the blob is lost, the host reports {@code ReadFailed}.
     */
    record ReadBlob(long number, BlobRef name, byte[] into) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadBlob(this);
        }
    }

    /**
     * Fetch these blobs from peer {@code from}, and store the received ones durably. Then report {@code FetchEnded},
     * even if the fetch failed.
     */
    record FetchBlobs(PeerId from, long link, List<BlobRef> names) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onFetchBlobs(this);
        }
    }

    /**
     * No reachable peer has these blobs, so reads must stop waiting for them.
     *
     * @param description lists the affected znodes, for the operator
     */
    record DeclareBlobsLost(Set<BlobRef> names, String description) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDeclareBlobsLost(this);
        }
    }

    /**
     * Tell blob compaction that the in-memory log has been trimmed up to this zxid. No later {@link ReadBlob} will
     * request the full payload of a trimmed entry.
     */
    record EntriesForgotten(Zxid upTo) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onEntriesForgotten(this);
        }
    }

    /** End the stream with this error. */
    record EndSubscription(long subscription, ServerReply.Refused why) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onEndSubscription(this);
        }
    }

    /** Close a client's connection, for example because its session has moved or it has exceeded a limit. */
    record CloseConnection(long connection, String reason) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onCloseConnection(this);
        }
    }

    /** Close the connections of all clients, including those that the replica keeps no state for. */
    record CloseAllConnections(String reason) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onCloseAllConnections(this);
        }
    }

    /** Reports the last committed transaction that has been applied to the state. */
    record AppliedUpTo(Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onAppliedUpTo(this);
        }
    }

    /** Pass the dirty rows to the store thread, for the next checkpoint. */
    record FlushRows(StateDelta delta) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onFlushRows(this);
        }
    }

    /**
     * Perform a step of a snapshot transfer.
     *
     * @param local this peer's recent changes and free heap, used to validate and load a fetched snapshot
     */
    record StateTransfer(Effect.SnapshotStep step, LocalState local) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateTransfer(this);
        }
    }

    /** Load the state file that was just installed, and respond with {@code StateLoaded}. */
    record LoadState() implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onLoadState(this);
        }
    }

    /** Delete the journal segments that contain nothing after this zxid. */
    record TrimJournal(Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onTrimJournal(this);
        }
    }

    /** Reports a change of role or status, for metrics, logs and the startup message. */
    record StatusChanged(Effect.Status status) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatusChanged(this);
        }
    }

    /** Reports that this peer has synchronized with its leader, for metrics and logs. */
    record Synchronized(Effect.Synchronized how) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSynchronized(this);
        }
    }

    /** Reports that a membership change has started or committed, for logs. */
    record MembersChanged(JointConfig members) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onMembersChanged(this);
        }
    }

    /** Applying this transaction hit an internal error, and every peer rejected it. For logs and alerts. */
    record Defect(Zxid zxid, RuntimeException defect) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDefect(this);
        }
    }

    /**
     * Reports a request that succeeded only because ACLs are not enforced. For logs and metrics.
     *
     * @param who the client's identities, without secrets
     * @param what the missing permission and its path
     * @param first whether this denial is reported for the first time
     */
    record WouldRefuse(String who, String what, boolean first) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onWouldRefuse(this);
        }
    }

    /**
     * On the leader: a subtree has reached or exceeded its quota. For logs.
     *
     * @param path the quota's path, sanitized for logging
     * @param what text that says whether writes are rejected, and gives the current usage
     */
    record QuotaReached(String path, String what) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onQuotaReached(this);
        }
    }

    /** Log a warning for the operator. */
    record Warning(String message) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onWarning(this);
        }
    }

    /**
     * Reports a session expiry that this peer proposed as leader.
     *
     * @param zxid the transaction that ended the session
     */
    record SessionExpired(SessionId session, Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSessionExpired(this);
        }
    }

    /**
     * From now on, connect only to these peers. The map may include this peer itself.
     *
     * @param peers each peer's address as {@code HOST:PORT}. An empty string means that the peer's previous address
     *     remains in use, for example for a peer that is leaving the ensemble
     */
    record PeersWanted(SortedMap<PeerId, String> peers) implements ReplicaEffect {
        public PeersWanted {
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onPeersWanted(this);
        }
    }

    /**
     * This peer's state at that zxid differs from the quorum's. Durably mark the state as unusable and stop the peer.
     * On its next start it fetches a snapshot.
     */
    record StateDiverged(Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateDiverged(this);
        }
    }

    /**
     * Reports, for logs and alerts, that these peers' states differ from the leader's at that zxid. No quorum agrees on
     * a digest, so it is unknown which state is correct.
     */
    record StatesDiffer(Zxid zxid, List<PeerId> peers) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatesDiffer(this);
        }

        public StatesDiffer {
            peers = List.copyOf(peers);
        }
    }

    /**
     * Reports that the peer may now stop. Emitted in response to {@code ShutDown}, after any leader transfer has
     * finished.
     */
    record ReadyToStop() implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadyToStop(this);
        }
    }

    /** Passes rows to a store that is writing a new state file, in order with {@link FlushRows}. */
    record RewriteRows(StateSlice slice) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onRewriteRows(this);
        }
    }

    /** Run one step of removing purged data from the files. */
    record ErasePurged(PurgeErasure.Request request) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onErasePurged(this);
        }
    }

    /** Return the space of the rows that have been removed so far, and of their blobs, to the file system. */
    record RecoverSpace() implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onRecoverSpace(this);
        }
    }
}
