package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.DiskRoom;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.value.ValueCondition;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.znode.Identity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the host tells a replica. Connections, subscriptions and links have numbers that are never used again. */
public sealed interface ReplicaInput {
    /** Tells the handler which one this is. */
    void handledBy(Handler handler);

    /** What is done with each: a new kind does not compile until it is handled. */
    interface Handler {
        void onConsensus(Consensus input);

        void onRequested(Requested input);

        void onInLine(InLine input);

        void onInvalidWrite(InvalidWrite input);

        void onForeignPeer(ForeignPeer input);

        void onSubscribed(Subscribed input);

        void onSubscribedTogether(SubscribedTogether input);

        void onDemanded(Demanded input);

        void onCancelled(Cancelled input);

        void onConnectionClosed(ConnectionClosed input);

        void onConnectionCongested(ConnectionCongested input);

        void onItemsSent(ItemsSent input);

        void onAnswersTaken(AnswersTaken input);

        void onChangesRead(ChangesRead input);

        void onStoredAhead(StoredAhead input);

        void onValuesRead(ValuesRead input);

        void onReadFailed(ReadFailed input);

        void onValueChecked(ValueChecked input);

        void onFetchEnded(FetchEnded input);

        void onStateFetched(StateFetched input);

        void onDiskSpace(DiskSpace input);

        void onStoreBehind(StoreBehind input);

        void onShutDown(ShutDown input);
    }

    /** For the broadcast: ticks, links, messages, completions of journal and store. */
    record Consensus(Input input) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConsensus(this);
        }
    }

    /**
     * A client asks.
     *
     * @param connection where it came in
     * @param handle comes back with the one reply
     * @param freshPassword 16 random bytes for a session that may be opened; empty for other requests
     * @param identities who the client is
     */
    record Requested(
            long connection, ReplyHandle handle, ClientRequest request, byte[] freshPassword, List<Identity> identities)
            implements ReplicaInput, Caller {
        @Override
        public void handledBy(Handler handler) {
            handler.onRequested(this);
        }
    }

    /** A client asks in its turn; see {@link LineRequest}. @param handle comes back with the one reply */
    record InLine(long connection, ReplyHandle handle, LineRequest request, List<Identity> identities)
            implements ReplicaInput {
        /** The same with another request. */
        public InLine with(LineRequest other) {
            return new InLine(connection, handle, other, identities);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onInLine(this);
        }
    }

    /**
     * A client's numbered write that can never be carried out: it is refused, and keeps its number.
     *
     * @param code why, with {@code message}
     */
    record InvalidWrite(long connection, ReplyHandle handle, WriteStamp stamp, ErrorCode code, String message)
            implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onInvalidWrite(this);
        }
    }

    /**
     * A client wants a stream; nothing is sent before {@link Demanded}.
     *
     * @param flowControlled whether the host reports its items with {@link ItemsSent}; false for a subscriber inside the
     *     process, which consumes them at once
     */
    record Subscribed(
            long connection,
            long subscription,
            ClientRequest.StreamRequest request,
            List<Identity> identities,
            boolean flowControlled)
            implements ReplicaInput {
        /** Without flow control. */
        public Subscribed(
                long connection, long subscription, ClientRequest.StreamRequest request, List<Identity> identities) {
            this(connection, subscription, request, identities, false);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onSubscribed(this);
        }
    }

    /** Streams that a client asked for at once, each with its first demand; as if they came one after the other. */
    record SubscribedTogether(List<Subscribed> streams, List<Demanded> demands) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onSubscribedTogether(this);
        }
    }

    /** The subscriber takes that many more items. */
    record Demanded(long subscription, long items) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onDemanded(this);
        }
    }

    /** The subscriber wants no more. */
    record Cancelled(long subscription) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onCancelled(this);
        }
    }

    /** The connection is gone, with its requests and subscriptions; its sessions live on. */
    record ConnectionClosed(long connection) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConnectionClosed(this);
        }
    }

    /** The connection has more unsent bytes than its high-water mark, or again fewer: its streams rest meanwhile. */
    record ConnectionCongested(long connection, boolean congested) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onConnectionCongested(this);
        }
    }

    /** The socket has taken watch items of that {@link io.fluxkeeper.core.protocol.ItemSize}; 0 for a part of a large one. */
    record ItemsSent(long connection, long bytes) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onItemsSent(this);
        }
    }

    /** The client has taken answers of so many bytes, as {@link AnswerSize} counts them. */
    record AnswersTaken(long connection, long bytes) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onAnswersTaken(this);
        }
    }

    /**
     * A connection with a peer of another ensemble was refused.
     *
     * @param claims whether that peer called this one, which is not configured with it
     */
    record ForeignPeer(PeerId peer, long ensembleId, boolean claims) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onForeignPeer(this);
        }
    }

    /** Rows of the change log, by key, as {@code ReadChanges} asked for them; without those that the store lacks. */
    record ChangesRead(Map<String, byte[]> rows) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onChangesRead(this);
        }

        public static ChangesRead of(StateChunk chunk) {
            Map<String, byte[]> rows = new HashMap<>();
            for (int i = 0; i < chunk.keys().size(); i++) {
                rows.put(chunk.keys().get(i), chunk.values().get(i));
            }
            return new ChangesRead(rows);
        }
    }

    /** The blocks of the change log that went ahead of their state are committed, up to there. */
    record StoredAhead(Zxid upTo) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStoredAhead(this);
        }
    }

    /** The array of that {@code ReadValue} is filled, and those of all before it. */
    record ValuesRead(long number) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onValuesRead(this);
        }
    }

    /** The value of that {@code ReadValue} is lost, so its array stays empty. All reads before it have ended. */
    record ReadFailed(long number, ValueName name) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadFailed(this);
        }
    }

    /** A large value on this peer's disk is in that condition now. */
    record ValueChecked(ValueName name, ValueCondition condition) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onValueChecked(this);
        }
    }

    /** The {@code FetchValues} is over, and every value that it has repaired has been reported. */
    record FetchEnded() implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onFetchEnded(this);
        }
    }

    /** A finished state transfer, with the state loaded and ready to serve. */
    record StateFetched(Input.StateFetched input, StateMachine state) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateFetched(this);
        }
    }

    /** The disk has more or less room than before, measured by its floor of free space. */
    record DiskSpace(DiskRoom room) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onDiskSpace(this);
        }
    }

    /** The store thread's queue is at, or again below, its bound: hold back. */
    record StoreBehind(boolean behind) implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onStoreBehind(this);
        }
    }

    /** The peer is to stop: refuse new requests, hand over leadership, then say {@code ReadyToStop}. */
    record ShutDown() implements ReplicaInput {
        @Override
        public void handledBy(Handler handler) {
            handler.onShutDown(this);
        }
    }
}
