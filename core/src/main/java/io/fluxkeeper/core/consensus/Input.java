package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** What the world tells a broadcast, one at a time, on one thread. */
public sealed interface Input {
    /** Tells the handler which one this is. */
    void handledBy(Handler handler);

    /** What is done with each: a new kind does not compile until it is handled. */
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

    /** One unit of time has passed; the missed ticks of a paused host count as one. */
    record Tick() implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onTick();
        }
    }

    /**
     * A link to a peer is up, both ways.
     *
     * @param link its number, higher than that of any link before it at this peer
     * @param knows the newest semantics version that the other peer has said it knows
     * @param greets whether it knows {@link Greeting}; the first releases do not
     */
    record LinkUp(PeerId peer, long link, int knows, boolean greets) implements Input {
        /** With a peer that says nothing of it. */
        public LinkUp(PeerId peer, long link) {
            this(peer, link, SemanticsVersion.FOUNDING);
        }

        /** With a peer of a first release. */
        public LinkUp(PeerId peer, long link, int knows) {
            this(peer, link, knows, false);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onLinkUp(this);
        }
    }

    /** That link is gone; what was not delivered by it never will be. */
    record LinkDown(PeerId peer, long link) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onLinkDown(this);
        }
    }

    /**
     * A peer gives no link, since it has one with another process of this peer's id.
     *
     * @param why in its words
     */
    record RunsTwice(PeerId by, String why) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onRunsTwice(this);
        }
    }

    /** A message came by a link, in the order of its lane. One of a link that is not up any more is dropped. */
    record Received(PeerId from, long link, PeerMessage message) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onReceived(this);
        }
    }

    /** This batch of the journal, and all before it, are durable. */
    record Persisted(long batch) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onPersisted(this);
        }
    }

    /** The state store has committed everything up to {@code zxid}, durably: history before it may go. */
    record StateCommitted(Zxid zxid) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateCommitted(this);
        }
    }

    /** For {@link Effect.OfferState}: a version of the state is pinned and can be fetched under that number. */
    record StatePinned(long transfer, Zxid zxid, long chain, long digest) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatePinned(this);
        }
    }

    /** A transfer that this peer gave ended, well or not; its pin is gone. */
    record StateReleased(long transfer) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateReleased(this);
        }
    }

    /**
     * For {@link Effect.FetchState}: the state is in a verified, fsynced file, not yet in use.
     *
     * @param lineage how it compares with the state in use
     */
    record StateFetched(long transfer, String file, Zxid zxid, long chain, long digest, Lineage lineage)
            implements Input {
        /** Of one that has everything that is here. */
        public StateFetched(long transfer, String file, Zxid zxid, long chain, long digest) {
            this(transfer, file, zxid, chain, digest, Lineage.GOES_ON);
        }

        /** The same, once it has been compared. */
        public StateFetched of(Lineage found) {
            return new StateFetched(transfer, file, zxid, chain, digest, found);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onStateFetched(this);
        }
    }

    /** For {@link Effect.FetchState}: it failed and left nothing behind. */
    record StateFetchFailed(long transfer, String reason) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onStateFetchFailed(this);
        }
    }

    /** Room on this peer's disk has become more or less; PLENTY until told. */
    record DiskSpace(DiskRoom room) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onDiskSpace(this);
        }
    }

    /**
     * The host has measured for about a second how long this process was paused: stopped, throttled or collecting garbage.
     * Measurements below {@link #NOTABLE_PERCENT} may be omitted, except for the first after a higher one.
     *
     * @param percent of that time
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
     * An operator has written down who should belong to the ensemble, whatever peers are started with.
     *
     * @param everybody where they are, as {@code HOST:PEERPORT:CLIENTPORT}, voters and others
     */
    record MembersWritten(SortedSet<PeerId> voters, SortedMap<PeerId, String> everybody) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onMembersWritten(this);
        }
    }

    /**
     * The operator wants this peer to give up leadership, in order; see {@link Effect.HandOverDone}.
     *
     * @param to who should lead; another does if that one takes too long. Null for any
     */
    record HandOver(@Nullable PeerId to) implements Input {
        /** To any. */
        public HandOver() {
            this(null);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onHandOver(this);
        }
    }

    /** Every input that was waiting has been handled: now is the time to send what was gathered. */
    record EndOfDrain() implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onEndOfDrain();
        }
    }
}
