package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Members;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.watch.EventBatch;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What a replica wants its host to do, in this order. */
public sealed interface ReplicaEffect {
    /** Tells the handler which one this is. */
    void handledBy(Handler handler);

    /** What is done with each: a new kind does not compile until it is handled. */
    interface Handler {
        void onPersist(Persist effect);

        void onSendFrame(SendFrame effect);

        void onDisconnect(Disconnect effect);

        void onVersionNeeded(VersionNeeded effect);

        void onReply(Reply effect);

        void onReplyInLine(ReplyInLine effect);

        void onTellEvent(TellEvent effect);

        void onEmit(Emit effect);

        void onReadChanges(ReadChanges effect);

        void onReadValue(ReadValue effect);

        void onFetchValues(FetchValues effect);

        void onGiveUpValues(GiveUpValues effect);

        void onEntriesForgotten(EntriesForgotten effect);

        void onEndSubscription(EndSubscription effect);

        void onCloseConnection(CloseConnection effect);

        void onAppliedUpTo(AppliedUpTo effect);

        void onFold(Fold effect);

        void onStateTransfer(StateTransfer effect);

        void onTrimJournal(TrimJournal effect);

        void onStatusChanged(StatusChanged effect);

        void onSynchronized(Synchronized effect);

        void onMembersChanged(MembersChanged effect);

        void onPeersWanted(PeersWanted effect);

        void onDefect(Defect effect);

        void onWouldRefuse(WouldRefuse effect);

        void onQuotaReached(QuotaReached effect);

        void onLimitReached(LimitReached effect);

        void onSessionExpired(SessionExpired effect);

        void onStateDiverged(StateDiverged effect);

        void onStatesDiffer(StatesDiffer effect);

        void onReadyToStop(ReadyToStop effect);
    }

    /** Make the batch durable and say {@code Persisted} with its number. */
    record Persist(JournalBatch batch) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onPersist(this);
        }
    }

    /** Send the messages, in order, by that link and lane; in silence drop them when the link is gone. */
    record SendFrame(PeerId to, long link, PeerMessage.Lane lane, List<PeerMessage> messages) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSendFrame(this);
        }
    }

    /** Close the link. */
    record Disconnect(PeerId peer, long link, String reason) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDisconnect(this);
        }
    }

    /**
     * What this peer logs from now on, or has logged, needs that semantics version: a peer that knows less is to be refused,
     * best before there is a link.
     */
    record VersionNeeded(int semanticsVersion) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onVersionNeeded(this);
        }
    }

    /** Answer a request. Everything it depends on is durable. */
    record Reply(ReplyHandle handle, ServerReply reply) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReply(this);
        }
    }

    /**
     * Answer a request made in a line.
     *
     * @param applied the state that the client may know of by now: all events up to it were told before
     */
    record ReplyInLine(ReplyHandle handle, ServerReply reply, Zxid applied) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReplyInLine(this);
        }
    }

    /** Send a ZooKeeper client the events of its watches. */
    record TellEvent(long connection, EventBatch.Selection events) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onTellEvent(this);
        }
    }

    /** Items for a subscription, within its demand. */
    record Emit(long connection, long subscription, List<WatchItem> items) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onEmit(this);
        }
    }

    /** Read rows of the change log from the store, from that key on, and give them as {@code ChangesRead}. */
    record ReadChanges(String fromKey, int bytesMax) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadChanges(this);
        }
    }

    /**
     * Hold the value at once, so that the cleaner leaves it; fill the array with it, behind those asked for before; and say
     * {@code ValuesRead}. If it is damaged, wait for its repair; if it is lost, say {@code ReadFailed}.
     */
    record ReadValue(long number, ValueName name, byte[] into) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadValue(this);
        }
    }

    /** Ask that peer for these values, make those that it has durable, and say {@code FetchEnded} in any case. */
    record FetchValues(PeerId from, long link, List<ValueName> names) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onFetchValues(this);
        }
    }

    /** No reachable peer has these values: reads must stop waiting for them. @param description whose data they are */
    record GiveUpValues(Set<ValueName> names, String description) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onGiveUpValues(this);
        }
    }

    /** No {@link ReadValue} will ask for a whole entry up to there any more: tell the cleaner. */
    record EntriesForgotten(Zxid upTo) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onEntriesForgotten(this);
        }
    }

    /** The stream ends with this error. */
    record EndSubscription(long subscription, ServerReply.Refused why) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onEndSubscription(this);
        }
    }

    /** Close a client's connection: its session is attached elsewhere by now, or it breaks the rules. */
    record CloseConnection(long connection, String reason) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onCloseConnection(this);
        }
    }

    /** The state is that after this transaction, which is committed. */
    record AppliedUpTo(Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onAppliedUpTo(this);
        }
    }

    /** Hand the delta to the store thread. */
    record Fold(StateDelta delta) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onFold(this);
        }
    }

    /**
     * Carry out a step of a state transfer.
     *
     * @param lastChange of the state in use, with which a fetched one will be compared
     */
    record StateTransfer(Effect.Transfer step, Zxid lastChange) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateTransfer(this);
        }
    }

    /** Journal segments that hold nothing after this are not needed. */
    record TrimJournal(Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onTrimJournal(this);
        }
    }

    /** For metrics, logs and the ready line. */
    record StatusChanged(Effect.Status status) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatusChanged(this);
        }
    }

    /** For metrics and logs: this peer has taken over its leader's history. */
    record Synchronized(Effect.Synchronized how) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSynchronized(this);
        }
    }

    /** For logs: majorities of other peers decide from now on, or are about to. */
    record MembersChanged(Members members) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onMembersChanged(this);
        }
    }

    /** Executing this transaction met a defect of the program; it was refused on every peer. For log and alarm. */
    record Defect(Zxid zxid, RuntimeException defect) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDefect(this);
        }
    }

    /**
     * A client was given what access control lists would refuse it, were they enforced. For log and meters.
     *
     * @param who the client, without what proves it
     * @param what the permission that it lacks, and where
     * @param first whether the same was not said before
     */
    record WouldRefuse(String who, String what, boolean first) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onWouldRefuse(this);
        }
    }

    /**
     * At the leader: there is as much at and below a path as its quota allows, or more. For the log.
     *
     * @param path without characters that a log line must not have
     * @param what it does about that, and how much there is
     */
    record QuotaReached(String path, String what) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onQuotaReached(this);
        }
    }

    /** Log a warning: this peer rejects requests because a budget of the replicated state is full. */
    record LimitReached(String message) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onLimitReached(this);
        }
    }

    /** A session has ended that this peer, as the leader, had found silent. @param zxid the transaction that has ended it */
    record SessionExpired(SessionId session, Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSessionExpired(this);
        }
    }

    /**
     * From now on have links with those alone; this peer may be one of them, or not.
     *
     * @param peers where others reach each, as {@code HOST:PORT}; empty for one that stays where it is until it has gone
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
     * This peer's state at that transaction is not the one that a quorum has. Note durably that it must not be used
     * again, and end the peer: its next start takes the state from the others.
     */
    record StateDiverged(Zxid zxid) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateDiverged(this);
        }
    }

    /** The states of those peers differ there from this leader's, and no quorum says whose is right. For log and alarm. */
    record StatesDiffer(Zxid zxid, List<PeerId> peers) implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatesDiffer(this);
        }

        public StatesDiffer {
            peers = List.copyOf(peers);
        }
    }

    /** After {@code ShutDown}: nothing is left to hand over. */
    record ReadyToStop() implements ReplicaEffect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadyToStop(this);
        }
    }
}
