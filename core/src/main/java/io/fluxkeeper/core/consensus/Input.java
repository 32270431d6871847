package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** An event for the consensus state machine. Inputs are handled one at a time, on one thread. */
public sealed interface Input {
    /** Calls the handler's method for this kind of input. */
    void handledBy(Handler handler);

    /** A visitor for inputs. Adding a kind of input causes a compile error in every visitor that does not handle it. */
    interface Handler {
        void onTick();

        void onLinkUp(LinkUp up);

        void onLinkDown(LinkDown down);

        void onDuplicateId(DuplicateId duplicate);

        void onExcluded(Excluded excluded);

        void onReceived(Received received);

        void onPersisted(Persisted persisted);

        void onCheckpointed(Checkpointed state);

        void onSnapshotPinned(SnapshotPinned pinned);

        void onSnapshotReleased(SnapshotReleased released);

        void onSnapshotFetched(SnapshotFetched fetched);

        void onSnapshotFetchFailed(SnapshotFetchFailed failed);

        void onSnapshotProgress(SnapshotProgress progress);

        void onSnapshotLoading(SnapshotLoading loading);

        void onDiskSpace(DiskSpace disk);

        void onProcessPaused(ProcessPaused paused);

        void onMemberListStored(MemberListStored written);

        void onTransferLeadership(TransferLeadership request);

        void onEndOfBatch();
    }

    /** One unit of time has passed. After a process pause, consensus receives a single tick for the whole pause. */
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
     * @param supportedVersion the newest semantics version that the other peer supports
     */
    record LinkUp(PeerId peer, long link, int supportedVersion) implements Input {
        /** Creates the input for a link to a peer of this release. */
        public LinkUp(PeerId peer, long link) {
            this(peer, link, SemanticsVersion.known());
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onLinkUp(this);
        }
    }

    /** The connection to a peer has closed. Messages still in transit on it are lost. */
    record LinkDown(PeerId peer, long link) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onLinkDown(this);
        }
    }

    /**
     * Peer {@code by} rejected this peer's connection, because another process with this peer's id is already connected
     * there.
     *
     * @param why the rejecting peer's explanation
     */
    record DuplicateId(PeerId by, String why) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onDuplicateId(this);
        }
    }

    /** A peer of this ensemble has rejected a link, and may have removed or replaced this peer. */
    record Excluded(PeerId by, MembershipReport report) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onExcluded(this);
        }
    }

    /**
     * A message arrived. Messages in the same {@link PeerMessage.Lane} arrive in order. Messages from a closed link are
     * dropped.
     */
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
    record Checkpointed(Zxid zxid) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onCheckpointed(this);
        }
    }

    /** The response to {@link Effect.PinSnapshot}: a snapshot is pinned and can be fetched with this transfer id. */
    record SnapshotPinned(long transfer, Zxid zxid, long chain, long digest) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onSnapshotPinned(this);
        }
    }

    /** An outgoing snapshot transfer has succeeded or failed, and its snapshot is no longer pinned. */
    record SnapshotReleased(long transfer) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onSnapshotReleased(this);
        }
    }

    /**
     * The response to {@link Effect.FetchSnapshot}: the snapshot is in a verified, fsynced file, but not yet installed.
     *
     * @param lineage whether the snapshot contains all changes of the current state
     */
    record SnapshotFetched(long transfer, String file, Zxid zxid, long chain, long digest, Lineage lineage)
            implements Input {
        /** Creates the input for a snapshot that is known to contain all of this peer's changes. */
        public SnapshotFetched(long transfer, String file, Zxid zxid, long chain, long digest) {
            this(transfer, file, zxid, chain, digest, Lineage.GOES_ON);
        }

        /**
         * Returns a copy with the given lineage, which says whether the snapshot contains all of this peer's changes.
         */
        public SnapshotFetched of(Lineage found) {
            return new SnapshotFetched(transfer, file, zxid, chain, digest, found);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onSnapshotFetched(this);
        }
    }

    /** The response to {@link Effect.FetchSnapshot}: the download failed and left no file behind. */
    record SnapshotFetchFailed(long transfer, String reason) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onSnapshotFetchFailed(this);
        }
    }

    /** Part of a snapshot was sent or received, which restarts the transfer timeout. */
    record SnapshotProgress() implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onSnapshotProgress(this);
        }
    }

    /**
     * The replica has started ({@code active} is true) or finished loading a snapshot's tree. While it is loading, the
     * replica cannot serve and does not report journal batches as durable.
     */
    record SnapshotLoading(boolean active) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onSnapshotLoading(this);
        }
    }

    /** The level of free disk space changed. It is PLENTY until the first report. */
    record DiskSpace(DiskSpaceLevel room) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onDiskSpace(this);
        }
    }

    /**
     * Reports how long this process was paused (stopped, throttled or collecting garbage) during the last second or so.
     * If several measurements in a row are below {@link #NOTABLE_PERCENT}, all but the first may go unreported.
     *
     * @param percent the percentage of the measured time for which the process was paused
     */
    record ProcessPaused(int percent) implements Input {

        /** A process that is paused for less than this percentage of the time is running normally. */
        public static final int NOTABLE_PERCENT = 25;

        @Override
        public void handledBy(Handler handler) {
            handler.onProcessPaused(this);
        }
    }

    /**
     * The member list was created or changed. It overrides the members in {@code --ensemble}.
     *
     * @param allMembers the addresses of all voters and observers, as {@code HOST:PEERPORT:CLIENTPORT}
     */
    record MemberListStored(SortedSet<PeerId> voters, SortedMap<PeerId, String> allMembers) implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onMemberListStored(this);
        }
    }

    /**
     * Requests a leader transfer, which ends with {@link Effect.LeaderTransferDone}.
     *
     * @param to the preferred successor, or null for any. Another peer is chosen if the preferred one takes too long to
     *     catch up
     */
    record TransferLeadership(@Nullable PeerId to) implements Input {
        /** A leader transfer to any peer. */
        public TransferLeadership() {
            this(null);
        }

        @Override
        public void handledBy(Handler handler) {
            handler.onTransferLeadership(this);
        }
    }

    /** Ends an input batch: all queued inputs have been handled, so accumulated messages should be sent now. */
    record EndOfBatch() implements Input {
        @Override
        public void handledBy(Handler handler) {
            handler.onEndOfBatch();
        }
    }
}
