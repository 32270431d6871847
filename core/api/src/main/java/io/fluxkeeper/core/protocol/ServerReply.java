package io.fluxkeeper.core.protocol;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.WithData;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a client gets; the replying peer had applied everything up to {@link #zxid}. */
public sealed interface ServerReply {
    /** Of a name in a list, beside its characters. */
    int NAME_BYTES = 8;

    /** Of one read among several, beside what was read. */
    int READ_BYTES = 100;

    /** For a write, its transaction; for a read, the last one applied where it was read. */
    Zxid zxid();

    /** What was read takes about so many bytes; 0 where the request bounds the answer. */
    long readBytes();

    /** An answer that its request bounds. Its kinds name {@code ServerReply} too, as they always have. */
    sealed interface Brief extends ServerReply {
        @Override
        default long readBytes() {
            return 0;
        }
    }

    /**
     * The session is attached here.
     *
     * @param zxid the transaction that attached it: its generation
     * @param session its id
     * @param password what attaches it again, 16 bytes; keep it secret
     * @param timeoutMillis the session's timeout
     * @param lastCxid the last write of the session that was executed; 0 for none
     * @param windowMax most writes of the session that may be unacknowledged
     */
    record SessionOpened(Zxid zxid, SessionId session, byte[] password, int timeoutMillis, long lastCxid, int windowMax)
            implements ServerReply, Brief {}

    record HeartbeatCounted(Zxid zxid) implements ServerReply, Brief {}

    /** What a write in the session's order answers; the reply table keeps it until it is acknowledged. */
    sealed interface WriteReply extends ServerReply, Brief {}

    record SessionClosed(Zxid zxid) implements WriteReply {}

    /** @param path the created path, with its number for a sequential mode */
    record Created(Zxid zxid, ZnodePath path, Stat stat) implements WriteReply {}

    /** @param previous what was there, if that was asked for; else null */
    record DataSet(Zxid zxid, Stat stat, @Nullable Previous previous) implements WriteReply {
        public DataSet(Zxid zxid, Stat stat) {
            this(zxid, stat, null);
        }
    }

    /** @param previous likewise */
    record Deleted(Zxid zxid, @Nullable Previous previous) implements WriteReply {
        public Deleted(Zxid zxid) {
            this(zxid, null);
        }
    }

    record AclSet(Zxid zxid, Stat stat) implements WriteReply {}

    /** @param deleted how many znodes, of those that the caller may know of @param more whether something remains */
    record SubtreeDeleted(Zxid zxid, int deleted, boolean more) implements WriteReply {}

    /** @param results one for each operation, in order */
    record MultiDone(Zxid zxid, List<OperationResult> results) implements WriteReply {}

    /**
     * @param held whether all conditions were true, so that {@code then} was done
     * @param results one for each operation that was done, in order
     */
    record Chosen(Zxid zxid, boolean held, List<OperationResult> results) implements WriteReply {}

    /** @param data null and empty differ; a part of it where a part was asked for, and {@code stat} has its length */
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
     * @param names in name order
     * @param more whether names follow behind the last one here
     * @param stat of the parent
     * @param pin of a pinned listing with more to come, what its next page is asked with; else null. Every page of it
     *     has the same zxid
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

    /** @param results one for each read, in order, all of the state at {@code zxid} */
    record ManyRead(Zxid zxid, List<ReadResult> results) implements ServerReply {
        @Override
        public long readBytes() {
            return results.stream().mapToLong(each -> READ_BYTES + each.bytes()).sum();
        }
    }

    /** @param more whether children follow behind the last one here @param stat of the parent */
    record Listed(Zxid zxid, List<ListedChild> children, boolean more, Stat stat) implements ServerReply {
        @Override
        public long readBytes() {
            return children.stream().mapToLong(Listed::bytesOf).sum();
        }

        /** What one child takes, about. */
        public static long bytesOf(ListedChild child) {
            byte[] data = child.data();
            return (long) READ_BYTES + child.name().length() + (data == null ? 0 : data.length);
        }
    }

    /** @param paths of ephemeral znodes, in order @param more whether some follow behind the last one here */
    record Owned(Zxid zxid, List<ZnodePath> paths, boolean more) implements ServerReply {
        @Override
        public long readBytes() {
            return paths.stream().mapToLong(Owned::bytesOf).sum();
        }

        /** What one path takes, about. */
        public static long bytesOf(ZnodePath path) {
            return (long) NAME_BYTES + path.value().length();
        }
    }

    /** @param acl null for open to all */
    record Access(Zxid zxid, @Nullable List<Acl> acl, Stat stat) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return new ReadResult.Access(acl, stat).bytes();
        }
    }

    /** @param identities who the client is, without what proves it */
    record WhoIs(Zxid zxid, List<Identity> identities) implements ServerReply {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    /** What clients of ZooKeeper ask; the API has a route for {@link Access} alone. */
    sealed interface ForZooKeeper extends ServerReply {}

    record Counted(Zxid zxid, int count) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    record Paths(Zxid zxid, List<String> paths) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return bytesOf(paths);
        }
    }

    /** @param replies one for each read, in order */
    record AllRead(Zxid zxid, List<ServerReply> replies) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return replies.stream()
                    .mapToLong(each -> READ_BYTES + each.readBytes())
                    .sum();
        }
    }

    /** @param found whether there were such watches */
    record WatchesFound(Zxid zxid, boolean found) implements ForZooKeeper {
        @Override
        public long readBytes() {
            return 0;
        }
    }

    /**
     * What monitoring asks of a peer.
     *
     * @param sessions of the ensemble
     * @param ephemerals of all of them
     * @param treeBytes what the tree takes of the heap, about
     * @param followers that serve, of a leader
     * @param timeoutMillisMin of sessions that clients of ZooKeeper open, and {@code timeoutMillisMax}
     * @param mayListClients whether the client that asked may see the connections of other clients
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
            boolean mayListClients)
            implements ForZooKeeper {
        public Overview(
                Zxid zxid,
                Status status,
                int sessions,
                int ephemerals,
                long treeBytes,
                int followers,
                int timeoutMillisMin,
                int timeoutMillisMax) {
            this(zxid, status, sessions, ephemerals, treeBytes, followers, timeoutMillisMin, timeoutMillisMax, false);
        }

        @Override
        public long readBytes() {
            return 0;
        }
    }

    record Unpinned(Zxid zxid) implements ServerReply, Brief {}

    record Synced(Zxid zxid) implements ServerReply, Brief {}

    /**
     * This peer's view of itself and of the others.
     *
     * @param role {@code LOOKING}, {@code FOLLOWING}, {@code LEADING}, or {@code LEARNING} for a peer without a vote
     * @param epoch the epoch it follows or leads
     * @param zxid the last transaction applied
     * @param leader null when it knows none
     * @param serving whether it takes requests
     * @param note what an operator should know in words; null for nothing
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
            @Nullable String note)
            implements ServerReply, Brief {}

    /**
     * The settings of the ensemble.
     *
     * @param settings in the order of their names
     * @param peers the configured ones, and what holds the semantics version back
     */
    record Settings(Zxid zxid, List<SettingValue> settings, List<PeerVersion> peers) implements ServerReply, Brief {}

    /**
     * Who belongs to the ensemble, and who should.
     *
     * @param version of the znode that says who should, to be written with; null while the peers' own {@code --ensemble} does
     * @param members in id order
     */
    record Members(Zxid zxid, @Nullable Integer version, List<Member> members) implements ServerReply, Brief {}

    /**
     * @param address as {@code HOST:PEERPORT:CLIENTPORT}; null where the peer that answers was not told
     * @param wanted {@code voter}, {@code observer}, or {@code none} for one that is to go
     * @param votes whether it does now
     */
    record Member(PeerId peer, @Nullable String address, String wanted, boolean votes) {}

    /** @param min the least that it can be changed to now, and {@code max} the most; null for one that cannot be changed */
    record SettingValue(
            String name,
            long value,
            @Nullable Long min,
            @Nullable Long max) {}

    /** @param knows the newest semantics version that the peer knows; null when it is not linked with the one that answers */
    record PeerVersion(PeerId peer, @Nullable Integer knows) {}

    /** They count from that transaction on. */
    record SettingsChanged(Zxid zxid) implements ServerReply, Brief {}

    /**
     * Clients of this peer.
     *
     * @param clients by the number of their connection
     * @param more whether others follow behind the last one here
     */
    record Clients(Zxid zxid, PeerId peer, List<ConnectedClient> clients, boolean more) implements ServerReply, Brief {}

    /**
     * A client's connection.
     *
     * @param connection its number at this peer; never used again
     * @param protocol {@code fluxkeeper} or {@code zookeeper}
     * @param address {@code HOST:PORT} of the client
     * @param identities who it has proved to be, without what proves it
     * @param since when it connected, in milliseconds since 1970
     * @param sessions attached there
     * @param requests that it has sent since
     * @param watches that it has now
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
     * How long this peer's journal took to make writes durable, of late.
     *
     * @param appends how many times are counted; 0 for a peer that has written nothing
     * @param appendMicros half of them took at most so long
     * @param appendMicrosMax the longest
     * @param freeBytes on the journal's disk; -1 before the peer has looked
     */
    record Measured(Zxid zxid, PeerId peer, int appends, long appendMicros, long appendMicrosMax, long freeBytes)
            implements ServerReply, Brief {}

    /** This peer leads no more. */
    record HandedOver(Zxid zxid) implements ServerReply, Brief {}

    /**
     * The request was refused.
     *
     * @param zxid for a refusal by the tree, its transaction; else the last one applied
     * @param path the znode concerned; null for none
     * @param message one sentence: what was wrong and what is allowed
     * @param failedOperation the operation of a multi that was refused, from 0; null outside a multi
     * @param expected the version or cxid that was expected; null where it does not apply
     * @param actual the version there is; null where it does not apply
     * @param resume where a stream that was ended goes on; null where it does not apply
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
        long bytes = 0;
        for (String name : names) {
            bytes += NAME_BYTES + name.length();
        }
        return bytes;
    }
}
