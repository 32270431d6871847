package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.EncodedStrings;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A reply to a client. When the peer sent the reply, it had applied every transaction up to {@link #zxid}. */
public sealed interface ServerReply {
    /** The estimated bytes that each listed name adds to a reply, in addition to its characters. */
    int NAME_BYTES = 8;

    /** The estimated bytes that each result adds to a multi-read reply, in addition to its data. */
    int READ_BYTES = 100;

    /** For a write, the zxid of the write's transaction. For a read, the last zxid that the peer had applied. */
    Zxid zxid();

    /**
     * The approximate size of the data that was read for this reply. Returns 0 if the request already limits the size
     * of the reply, as every write request does.
     */
    long readBytes();

    /**
     * A reply that needs no size estimate, because its request already limits how large the reply can be.
     */
    sealed interface Brief extends ServerReply {
        @Override
        default long readBytes() {
            return 0;
        }
    }

    /**
     * The session is attached to this connection.
     *
     * @param zxid the transaction that attached the session; distinguishes this attachment from earlier ones
     * @param session the session id
     * @param password the 16-byte secret needed to reattach the session
     * @param timeoutMillis the negotiated session timeout
     * @param lastCxid the session's last executed write; 0 for none
     * @param windowMax the maximum number of unacknowledged writes in the session
     */
    record SessionOpened(Zxid zxid, SessionId session, byte[] password, int timeoutMillis, long lastCxid, int windowMax)
            implements ServerReply, Brief {}

    record HeartbeatCounted(Zxid zxid) implements ServerReply, Brief {}

    /**
     * The reply to a write. Peers keep each reply in the reply table until the client acknowledges it, so that a
     * retried write gets the same reply.
     */
    sealed interface WriteReply extends ServerReply, Brief {}

    record SessionClosed(Zxid zxid) implements WriteReply {}

    /** @param path the created path, including the sequence number for a sequential mode */
    record Created(Zxid zxid, ZnodePath path, Stat stat) implements WriteReply {}

    /** @param previous the replaced data and stat, if requested; otherwise null */
    record DataSet(Zxid zxid, Stat stat, @Nullable Previous previous) implements WriteReply {
        public DataSet(Zxid zxid, Stat stat) {
            this(zxid, stat, null);
        }
    }

    /** @param previous the deleted data and stat, if requested; otherwise null */
    record Deleted(Zxid zxid, @Nullable Previous previous) implements WriteReply {
        public Deleted(Zxid zxid) {
            this(zxid, null);
        }
    }

    record AclSet(Zxid zxid, Stat stat) implements WriteReply {}

    /**
     * @param deleted the number of deleted znodes, counting only those visible to the caller
     * @param more whether part of the subtree remains
     */
    record SubtreeDeleted(Zxid zxid, int deleted, boolean more) implements WriteReply {}

    /** @param results one for each operation, in order */
    record MultiDone(Zxid zxid, List<OperationResult> results) implements WriteReply {}

    /**
     * The reply to a conditional transaction.
     *
     * @param held whether all conditions were true, so that {@code then} was applied
     * @param results one for each applied operation, in order
     */
    record Chosen(Zxid zxid, boolean held, List<OperationResult> results) implements WriteReply {}

    /**
     * @param data the znode's data; null and an empty array are distinct values. For a partial read, this is only the
     *     requested part, and {@code stat} reports the full length
     */
    record Data(Zxid zxid, byte @Nullable [] data, Stat stat) implements ServerReply, WithData {
        @Override
        public long readBytes() {
            return data == null ? 0 : data.length;
        }

        @Override
        public String toString() {
            return "Data[zxid=" + zxid + ", data=" + ZnodeData.describe(data) + ", stat=" + stat + "]";
        }
    }

    /** @param stat null when the znode does not exist */
    record Existence(Zxid zxid, @Nullable Stat stat) implements ServerReply, Brief {}

    /**
     * One page of a listing of child names.
     *
     * @param names the sorted names
     * @param more whether more names follow
     * @param stat the parent's stat
     * @param pin the id of the point-in-time view to pass for the next page; null if the listing is unpinned or
     *     complete. All pages of a pinned listing have the same zxid
     */
    record ChildNames(
            Zxid zxid,
            List<String> names,
            boolean more,
            Stat stat,
            @Nullable Long pin) implements ServerReply {
        public ChildNames(Zxid zxid, List<String> names, boolean more, Stat stat) {
            this(zxid, names, more, stat, null);
        }

        @Override
        public long readBytes() {
            return bytesOf(names);
        }
    }

    /** @param results one for each read, in order, all from the state at {@code zxid} */
    record ManyRead(Zxid zxid, List<ReadResult> results) implements ServerReply {
        @Override
        public long readBytes() {
            return results.stream().mapToLong(each -> READ_BYTES + each.bytes()).sum();
        }
    }

    /**
     * @param more whether more children follow
     * @param stat the parent's stat
     */
    record Listed(Zxid zxid, List<ListedChild> children, boolean more, Stat stat) implements ServerReply {
        @Override
        public long readBytes() {
            return children.stream().mapToLong(Listed::bytesOf).sum();
        }

        /** The approximate size of one child in a reply. */
        public static long bytesOf(ListedChild child) {
            byte[] data = child.data();
            return (long) READ_BYTES + child.name().length() + (data == null ? 0 : data.length);
        }
    }

    /**
     * One page of a znode's history. A page covers a bounded part of the change log, so it may be empty although more
     * entries follow.
     *
     * @param entries newest first
     * @param next the value to pass as {@code at} to get the next page; null on the last page
     * @param keptFrom the oldest transaction that the history covers. Only the entry for the znode's current value can
     *     be older than this
     */
    record History(
            Zxid zxid, List<HistoryEntry> entries, @Nullable Zxid next, Zxid keptFrom) implements ServerReply {
        /** The approximate size of an entry in JSON, without its data. */
        public static final int ENTRY_BYTES = 300;

        @Override
        public long readBytes() {
            long bytes = 0;
            for (HistoryEntry entry : entries) {
                byte[] data = entry.data();
                bytes += ENTRY_BYTES + (data == null ? 0 : data.length);
            }
            return bytes;
        }
    }

    /**
     * One page of a subtree's past. A page covers a bounded part of the tree, so it may be empty although more follow.
     *
     * @param at the point to pass for the next page. It is a zxid if the request named a time after the last transaction
     * @param next the value to pass as {@code after} to get the next page; null on the last page
     * @param missing if changes were requested and the path's parent does not exist now, its first missing ancestor
     * @param gaps in a partial read, the paths at or below which znodes may be missing without an entry; null if there are none
     * @param restorePointMillis if the page is incomplete, the nearest earlier time at which the subtree is whole; null if none is known
     * @param timeline if requested, the latest and the largest events, newest first
     * @param limits present if the request named no point
     * @param summary takes the place of {@code timeline} if the request has a query
     */
    record Past(
            Zxid zxid,
            PointInTime at,
            List<PastEntry> entries,
            @Nullable String next,
            PastReach reach,
            @Nullable ZnodePath missing,
            @Nullable List<ZnodePath> gaps,
            @Nullable Long restorePointMillis,
            @Nullable List<PastEvent> timeline,
            @Nullable UndoLimits limits,
            @Nullable PastTimeline summary)
            implements ServerReply {
        private static final int EVENT_BYTES = 600;
        private static final int BUCKET_BYTES = 64;

        /** The approximate size in JSON of an entry without its path, ACLs and data. */
        private static final int ENTRY_BYTES = 800;

        private static final int ACL_ENTRY_BYTES = 64;

        public Past(
                Zxid zxid,
                PointInTime at,
                List<PastEntry> entries,
                @Nullable String next,
                PastReach reach,
                @Nullable ZnodePath missing) {
            this(zxid, at, entries, next, reach, missing, null, null, null, null);
        }

        public Past(
                Zxid zxid,
                PointInTime at,
                List<PastEntry> entries,
                @Nullable String next,
                PastReach reach,
                @Nullable ZnodePath missing,
                @Nullable List<ZnodePath> gaps,
                @Nullable Long restorePointMillis,
                @Nullable List<PastEvent> timeline,
                @Nullable UndoLimits limits) {
            this(zxid, at, entries, next, reach, missing, gaps, restorePointMillis, timeline, limits, null);
        }

        public Past withLimits(UndoLimits others) {
            return new Past(
                    zxid, at, entries, next, reach, missing, gaps, restorePointMillis, timeline, others, summary);
        }

        public Past withEntries(List<PastEntry> others) {
            return new Past(
                    zxid, at, others, next, reach, missing, gaps, restorePointMillis, timeline, limits, summary);
        }

        @Override
        public long readBytes() {
            return entries.stream().mapToLong(Past::bytesOf).sum()
                    + (timeline == null ? 0 : (long) EVENT_BYTES * timeline.size())
                    + (summary == null
                            ? 0
                            : (long) EVENT_BYTES * summary.events().size()
                                    + (long) BUCKET_BYTES * summary.buckets().size())
                    + (gaps == null
                            ? 0
                            : gaps.stream()
                                    .mapToLong(gap -> gap.value().length())
                                    .sum());
        }

        /** The approximate size of one entry in a reply. */
        public static long bytesOf(PastEntry entry) {
            return ENTRY_BYTES
                    + entry.path().value().length()
                    + bytesOf(entry.then())
                    + bytesOf(entry.now())
                    + bytesOfAcl(entry.lastAcl())
                    + bytesOfAcl(entry.since() == null ? null : entry.since().acl());
        }

        private static long bytesOf(@Nullable PastZnode znode) {
            byte[] data = znode == null ? null : znode.data();
            return (data == null ? 0 : data.length) + (znode == null ? 0 : bytesOfAcl(znode.acl()));
        }

        private static long bytesOfAcl(@Nullable List<Acl> acl) {
            return acl == null
                    ? 0
                    : acl.stream()
                            .mapToLong(entry ->
                                    ACL_ENTRY_BYTES + entry.identity().id().length())
                            .sum();
        }
    }

    /**
     * @param paths the sorted paths of the ephemeral znodes
     * @param more whether more paths follow
     */
    record Owned(Zxid zxid, List<ZnodePath> paths, boolean more) implements ServerReply {
        @Override
        public long readBytes() {
            return paths.stream().mapToLong(Owned::bytesOf).sum();
        }

        /** The approximate size of one path in a reply. */
        public static long bytesOf(ZnodePath path) {
            return (long) NAME_BYTES + path.value().length();
        }
    }

    /** @param acl null means open to all */
    record Access(
            Zxid zxid,
            @Nullable List<Acl> acl,
            Stat stat,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean container,
            @Nullable Long ttlMillis)
            implements ForZooKeeper {
        /** The compact encoding and ZooKeeper's protocol do not carry the znode's kind. */
        public Access(Zxid zxid, @Nullable List<Acl> acl, Stat stat) {
            this(zxid, acl, stat, false, null);
        }

        @Override
        public long readBytes() {
            return new ReadResult.Access(acl, stat).bytes();
        }
    }

    /** @param acl the checked ACL, with the client's identities in place of {@code auth} entries */
    record AclChecked(Zxid zxid, List<Acl> acl) implements ServerReply {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    /** @param identities the client's identities, with secrets masked */
    record WhoIs(Zxid zxid, List<Identity> identities) implements ServerReply {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    /** A reply to a ZooKeeper protocol request. Of these reply types, the native API uses only {@link Access}. */
    sealed interface ForZooKeeper extends ServerReply {}

    record Counted(Zxid zxid, int count) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    /**
     * A reply that is too costly to compute at once. The server computes it incrementally from a point-in-time view of
     * the tree. For such a reply, {@link #readBytes} returns how much memory the view may retain.
     */
    sealed interface Streamed extends ForZooKeeper {
        /**
         * Returns a function that measures how much of the point-in-time view's memory is no longer shared with the
         * live tree. Call the function only on the replica thread.
         */
        LongSupplier retainedBytes();
    }

    /** @param stat the parent's stat */
    record StreamedNames(Zxid zxid, Iterable<String> names, Stat stat, long readBytes, LongSupplier retainedBytes)
            implements Streamed {}

    /** @param parts partial counts whose sum is the number of descendants */
    record StreamedCount(Zxid zxid, Iterable<Integer> parts, long readBytes, LongSupplier retainedBytes)
            implements Streamed {}

    record Paths(Zxid zxid, List<String> paths) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return bytesOf(paths);
        }
    }

    /**
     * The reply to a ZooKeeper multi-read.
     *
     * @param replies one for each read, in order
     */
    record AllRead(Zxid zxid, List<ServerReply> replies) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return replies.stream()
                    .mapToLong(each -> READ_BYTES + each.readBytes())
                    .sum();
        }
    }

    /**
     * The reply to a ZooKeeper request that checks or removes watches.
     *
     * @param found whether any matching watch existed
     */
    record WatchesFound(Zxid zxid, boolean found) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    /**
     * A peer's statistics for monitoring.
     *
     * @param sessions the number of sessions in the ensemble
     * @param ephemerals the number of ephemeral znodes across all sessions
     * @param treeBytes the estimated heap used by the tree
     * @param followers on a leader, the number of serving followers, with or without a vote
     * @param timeoutMillisMin the minimum session timeout for ZooKeeper clients
     * @param timeoutMillisMax the maximum session timeout for ZooKeeper clients
     * @param mayListClients whether the requesting client may see the connections of other clients
     * @param readOnly whether this peer is in read-only mode
     */
    record Overview(
            Zxid zxid,
            Status status,
            int sessions,
            int ephemerals,
            long treeBytes,
            int followers,
            int timeoutMillisMin,
            int timeoutMillisMax,
            boolean mayListClients,
            QuorumStats quorum,
            WatchStats dataWatches,
            boolean readOnly)
            implements ForZooKeeper {

        /**
         * The ensemble as this peer sees it. The numbers of synced peers and pending syncs are available only on the
         * leader.
         *
         * @param observer whether this peer is an observer
         * @param syncedVoters the serving followers that have a vote
         * @param pendingSyncs the syncs and linearizable reads that wait for a quorum to confirm the leader
         */
        public record QuorumStats(
                int voters, boolean observer, int syncedVoters, int syncedObservers, int pendingSyncs) {}

        /**
         * Statistics on the watches of ZooKeeper clients, excluding child watches. A path that has several kinds of
         * watch is counted once per kind.
         */
        public record WatchStats(int connections, int paths, int watches) {}

        public Overview(
                Zxid zxid,
                Status status,
                int sessions,
                int ephemerals,
                long treeBytes,
                int followers,
                int timeoutMillisMin,
                int timeoutMillisMax) {
            this(
                    zxid,
                    status,
                    sessions,
                    ephemerals,
                    treeBytes,
                    followers,
                    timeoutMillisMin,
                    timeoutMillisMax,
                    false,
                    new QuorumStats(0, false, followers, 0, 0),
                    new WatchStats(0, 0, 0));
        }

        public Overview(
                Zxid zxid,
                Status status,
                int sessions,
                int ephemerals,
                long treeBytes,
                int followers,
                int timeoutMillisMin,
                int timeoutMillisMax,
                boolean mayListClients,
                QuorumStats quorum,
                WatchStats dataWatches) {
            this(
                    zxid,
                    status,
                    sessions,
                    ephemerals,
                    treeBytes,
                    followers,
                    timeoutMillisMin,
                    timeoutMillisMax,
                    mayListClients,
                    quorum,
                    dataWatches,
                    false);
        }

        /** Whether this peer answers any reads, if only in read-only mode. */
        public boolean answersReads() {
            return status.serving() || readOnly;
        }

        @Override
        public long readBytes() {
            return 0;
        }
    }

    record Unpinned(Zxid zxid) implements ServerReply, Brief {}

    record Synced(Zxid zxid) implements ServerReply, Brief {}

    /**
     * This peer's view of itself and the ensemble.
     *
     * @param role {@code LOOKING}, {@code FOLLOWING}, {@code LEADING}, or {@code LEARNING} for a peer without a vote
     * @param epoch the epoch in which this peer follows or leads
     * @param zxid the last applied transaction
     * @param leader null if no leader is known
     * @param serving whether this peer accepts requests
     * @param note a message for the operator, or null
     * @param ensemble the ensemble's id in hexadecimal; null if the peer belongs to no ensemble yet, or is older than 0.7
     */
    record Status(
            Zxid zxid,
            PeerId peer,
            String role,
            long epoch,
            @Nullable PeerId leader,
            boolean serving,
            Zxid lastLogged,
            int sessions,
            int connections,
            int watches,
            long znodes,
            String version,
            @Nullable String note,
            @Nullable String ensemble)
            implements ServerReply, Brief {
        public Status(
                Zxid zxid,
                PeerId peer,
                String role,
                long epoch,
                @Nullable PeerId leader,
                boolean serving,
                Zxid lastLogged,
                int sessions,
                int connections,
                int watches,
                long znodes,
                String version,
                @Nullable String note) {
            this(
                    zxid,
                    peer,
                    role,
                    epoch,
                    leader,
                    serving,
                    lastLogged,
                    sessions,
                    connections,
                    watches,
                    znodes,
                    version,
                    note,
                    null);
        }
    }

    /**
     * The settings of the ensemble.
     *
     * @param settings the settings, sorted by name
     * @param peers the newest semantics version that each configured peer supports. These versions limit how far
     *     {@code semanticsVersion} can be raised
     */
    record Settings(Zxid zxid, List<SettingValue> settings, List<PeerVersion> peers) implements ServerReply, Brief {}

    /**
     * The current and the desired members of the ensemble.
     *
     * @param version the version of the znode that stores the member list; pass it to update the list conditionally.
     *     Null if that znode does not exist, in which case {@code --ensemble} defines the members
     * @param members the members, sorted by id
     * @param ensemble as in {@link Status}
     */
    record Members(
            Zxid zxid,
            @Nullable Integer version,
            List<Member> members,
            @Nullable String ensemble) implements ServerReply, Brief {
        public Members(Zxid zxid, @Nullable Integer version, List<Member> members) {
            this(zxid, version, members, null);
        }
    }

    /**
     * One member of the ensemble.
     *
     * @param address {@code HOST:PEERPORT:CLIENTPORT}; null if the replying peer does not know the address
     * @param wanted the desired role: {@code voter}, {@code observer}, or {@code none} for a peer being removed
     * @param votes whether the peer is a voter. It matches {@code wanted} only once the change of the peer's role is committed
     */
    record Member(PeerId peer, @Nullable String address, String wanted, boolean votes) {}

    /**
     * One ensemble setting and its allowed range.
     *
     * @param min the lowest value currently allowed; null if the setting cannot be changed
     * @param max the highest value currently allowed; null if the setting cannot be changed
     */
    record SettingValue(
            String name,
            long value,
            @Nullable Long min,
            @Nullable Long max) {}

    /**
     * The semantics version that one peer supports.
     *
     * @param knows the newest supported version; null if that peer is not connected to the replying peer
     */
    record PeerVersion(PeerId peer, @Nullable Integer knows) {}

    /** The new settings apply from transaction {@code zxid} on. */
    record SettingsChanged(Zxid zxid) implements ServerReply, Brief {}

    /**
     * One page of this peer's client connections.
     *
     * @param clients the clients, sorted by connection number
     * @param more whether more clients follow
     */
    record Clients(Zxid zxid, PeerId peer, List<ConnectedClient> clients, boolean more) implements ServerReply, Brief {}

    /**
     * A client connection.
     *
     * @param connection the connection number on this peer; never reused
     * @param protocol {@code fluxkeeper} or {@code zookeeper}
     * @param address the client's {@code HOST:PORT}
     * @param identities the authenticated identities, with secrets masked
     * @param since the time the client connected, in epoch milliseconds
     * @param sessions the sessions attached to the connection
     * @param requests the number of requests the client has sent
     * @param watches the number of watches the client currently has
     */
    record ConnectedClient(
            long connection,
            String protocol,
            @Nullable String address,
            List<Identity> identities,
            long since,
            List<SessionId> sessions,
            long requests,
            int watches) {}

    /**
     * The recent latency of durable appends to this peer's journal.
     *
     * @param appends the number of samples; 0 if the peer has written nothing
     * @param appendMicros the median latency
     * @param appendMicrosMax the maximum latency
     * @param freeBytes the free space on the journal's disk; -1 if not measured yet
     */
    record Measured(Zxid zxid, PeerId peer, int appends, long appendMicros, long appendMicrosMax, long freeBytes)
            implements ServerReply, Brief {}

    /**
     * The clients and paths that have recently caused the most load on this peer. The lists are sorted by requests,
     * and include the leading rows of every {@link LoadMeasure}.
     *
     * @param time the end of the window by the peer's clock, in epoch milliseconds
     * @param millis the length of the window; shorter than requested if the peer has only just started
     * @param estimated whether the counts are extrapolated from a random sample of the requests
     * @param total the load of all clients together
     * @param pathsHidden why the reply contains no paths; null if the caller may see them
     */
    record Load(
            Zxid zxid,
            PeerId peer,
            long time,
            int millis,
            boolean estimated,
            LoadCounts total,
            List<ClientLoad> clients,
            List<PathLoad> paths,
            @Nullable String pathsHidden)
            implements ServerReply, Brief {
        /** Returns a copy without any path, or this reply if {@code why} is null. */
        public Load hidingPaths(@Nullable String why) {
            if (why == null) {
                return this;
            }
            List<ClientLoad> withoutPaths =
                    clients.stream().map(ClientLoad::withoutPath).toList();
            return new Load(zxid, peer, time, millis, estimated, total, withoutPaths, List.of(), why);
        }
    }

    /** The reply to a leader transfer request: this peer is no longer the leader. */
    record HandedOver(Zxid zxid) implements ServerReply, Brief {}

    /**
     * Another member's answer. At most one of the optional fields is set, and none after a leader transfer.
     *
     * @param zxid the last transaction that the relaying peer has applied
     * @param failure why the member did not answer
     */
    record Relayed(
            Zxid zxid,
            @Nullable Status status,
            @Nullable Measured measured,
            @Nullable Clients clients,
            @Nullable Load load,
            @Nullable String failure)
            implements ServerReply, Brief {
        /** Creates a reply that carries no answer. */
        public static Relayed empty(Zxid zxid, @Nullable String failure) {
            return new Relayed(zxid, null, null, null, null, failure);
        }

        public static Relayed of(Zxid zxid, Load load) {
            return new Relayed(zxid, null, null, null, load, null);
        }
    }

    /**
     * The request was rejected.
     *
     * @param zxid the transaction, if the request was rejected during execution; otherwise the last applied transaction
     * @param path the affected znode, or null
     * @param message one sentence on what was wrong and what is allowed
     * @param failedOperation the index of the failed operation in a multi, from 0; null outside a multi
     * @param expected the expected version or cxid; null if not applicable
     * @param actual the actual version; null if not applicable
     * @param resume the position from which an ended stream can resume; null if not applicable
     */
    record Refused(
            Zxid zxid,
            ErrorCode code,
            @Nullable String path,
            String message,
            @Nullable Integer failedOperation,
            @Nullable Long expected,
            @Nullable Long actual,
            @Nullable ChangePosition resume)
            implements WriteReply {
        public static Refused of(Zxid zxid, ErrorCode code, String message) {
            return new Refused(zxid, code, null, message, null, null, null, null);
        }

        public static Refused at(Zxid zxid, ErrorCode code, String path, String message) {
            return new Refused(zxid, code, path, message, null, null, null, null);
        }
    }

    private static long bytesOf(List<String> names) {
        if (names instanceof EncodedStrings encoded) {
            return (long) NAME_BYTES * encoded.size() + encoded.characters();
        }
        long bytes = 0;
        for (String name : names) {
            bytes += NAME_BYTES + name.length();
        }
        return bytes;
    }
}
