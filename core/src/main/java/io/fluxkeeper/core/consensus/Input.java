package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** An event for the consensus state machine. Inputs are handled one at a time, on one thread. */
public sealed interface Input {
    /** Calls the handler's method for this kind of input. */
    void handledBy(Handler handler);

    /** A visitor, so that a new kind of input does not compile until it is handled. */
    interface Handler {
        void onTick();

        void onLinkUp(LinkUp up);

        void onLinkDown(LinkDown down);

        void onRunsTwice(RunsTwice twice);

        void onReceived(Received received);

        void onPersisted(Persisted persisted);

        void onStateCommitted(StateCommitted state);

        void onStatePinned(StatePinned pinned);

        void onStateReleased(StateReleased released);

        void onStateFetched(StateFetched fetched);

        void onStateFetchFailed(StateFetchFailed failed);

        void onDiskSpace(DiskSpace disk);

        void onProcessPaused(ProcessPaused paused);

        void onMembersWritten(MembersWritten written);

        void onHandOver(HandOver wish);

        void onEndOfDrain();
    }

    /** One unit of time has passed. All ticks that a paused host missed count as one. */
    record Tick() implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onTick();
        }
    }

    /**
     * A link to a peer is up in both directions.
     *
     * @param link the link's id, higher than that of any earlier link at this peer
     * @param knows the newest semantics version that the other peer supports
     * @param greets whether the other peer supports {@link Greeting}; early releases do not
     */
    record LinkUp(PeerId peer, long link, int knows, boolean greets) implements Input {
        /** A link to a peer that reports no semantics version. */
        public LinkUp(PeerId peer, long link) {
            this(peer, link, SemanticsVersion.FOUNDING);
        }

        /** A link to a peer that does not support {@link Greeting}. */
        public LinkUp(PeerId peer, long link, int knows) {
            this(peer, link, knows, false);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onLinkUp(this);
        }
    }

    /** The link is down. Messages that it has not delivered are lost. */
    record LinkDown(PeerId peer, long link) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onLinkDown(this);
        }
    }

    /**
     * Another peer rejected the connection, because it is connected to a second process with this peer's id.
     *
     * @param why that peer's explanation
     */
    record RunsTwice(PeerId by, String why) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onRunsTwice(this);
        }
    }

    /** A message arrived. Messages of one lane arrive in order; those from a closed link are dropped. */
    record Received(PeerId from, long link, PeerMessage message) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onReceived(this);
        }
    }

    /** This journal batch and all earlier ones are durable. */
    record Persisted(long batch) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onPersisted(this);
        }
    }

    /** The state store has a durable checkpoint at {@code zxid}, so the log can be trimmed up to there. */
    record StateCommitted(Zxid zxid) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateCommitted(this);
        }
    }

    /** The response to {@link Effect.OfferState}: a snapshot is pinned and can be fetched with this transfer id. */
    record StatePinned(long transfer, Zxid zxid, long chain, long digest) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatePinned(this);
        }
    }

    /** An outgoing snapshot transfer has succeeded or failed, and its snapshot is no longer pinned. */
    record StateReleased(long transfer) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateReleased(this);
        }
    }

    /**
     * The response to {@link Effect.FetchState}: the snapshot is in a verified, fsynced file, but not yet installed.
     *
     * @param lineage whether the snapshot contains all changes of the current state
     */
    record StateFetched(long transfer, String file, Zxid zxid, long chain, long digest, Lineage lineage)
            implements Input {
        /** A snapshot that contains all changes of the current state. */
        public StateFetched(long transfer, String file, Zxid zxid, long chain, long digest) {
            this(transfer, file, zxid, chain, digest, Lineage.GOES_ON);
        }

        /** Returns a copy with the result of the lineage check. */
        public StateFetched of(Lineage found) {
            return new StateFetched(transfer, file, zxid, chain, digest, found);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onStateFetched(this);
        }
    }

    /** The response to {@link Effect.FetchState}: the download failed and left no file behind. */
    record StateFetchFailed(long transfer, String reason) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateFetchFailed(this);
        }
    }

    /** The level of free disk space changed. It is PLENTY until the first report. */
    record DiskSpace(DiskRoom room) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onDiskSpace(this);
        }
    }

    /**
     * Reports how long this process was paused (stopped, throttled or collecting garbage) during the last second or so.
     * Measurements below {@link #NOTABLE_PERCENT} may be omitted, except for the first after a higher one.
     *
     * @param percent the paused share of the measured time
     */
    record ProcessPaused(int percent) implements Input {

        /** Shorter pauses are normal. */
        public static final int NOTABLE_PERCENT = 25;

        @Override
        public void handledBy(Handler handler) {
            handler.onProcessPaused(this);
        }
    }

    /**
     * The member list was created or changed. It overrides the members in {@code --ensemble}.
     *
     * @param everybody the addresses of all voters and observers, as {@code HOST:PEERPORT:CLIENTPORT}
     */
    record MembersWritten(SortedSet<PeerId> voters, SortedMap<PeerId, String> everybody) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onMembersWritten(this);
        }
    }

    /**
     * Requests a leader transfer, which ends with {@link Effect.HandOverDone}.
     *
     * @param to the preferred successor, or null for any. Another peer is chosen if this one takes too long
     */
    record HandOver(@Nullable PeerId to) implements Input {
        /** A leader transfer to any peer. */
        public HandOver() {
            this(null);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onHandOver(this);
        }
    }

    /** Ends an input batch: all queued inputs have been handled, so accumulated messages should be sent now. */
    record EndOfDrain() implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onEndOfDrain();
        }
    }
}
