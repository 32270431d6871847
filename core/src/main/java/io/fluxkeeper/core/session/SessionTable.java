package io.fluxkeeper.core.session;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.ServerReply.WriteReply;
import io.fluxkeeper.core.protocol.WriteReplyCodec;
import io.fluxkeeper.core.protocol.WriteStamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All live sessions with their reply tables, and the replies of recently ended sessions. Methods that take a
 * {@link Sink} modify the table and report each changed row to the sink. Not thread-safe.
 */
public final class SessionTable {
    /**
     * Only replies of at least this size count as dirty bytes. Smaller replies can be ignored: most are acknowledged
     * and dropped before the next flush, and their total size is bounded.
     */
    private static final int LARGE_REPLY_BYTES = 256 << 10;

    private EnsembleSettings settings;

    /** The {@code enforceAcls} setting, cached because every write reads it. */
    private boolean enforcesAcls;

    /** The {@code replyBytesTotalMax} setting, cached because every write reads it. */
    private long replyBytesTotalMax;

    /** The sum of {@link RecordedReplies#charge} over live and ended sessions. */
    private long replyBytes;

    /** The size of the large replies that have not been flushed to the store. */
    private long dirtyBytes;

    private final BinaryWriter scratch = new BinaryWriter();
    private final TreeMap<SessionId, LiveSession> live = new TreeMap<>();

    /** The live session that was looked up last. A write looks its session up several times, and so does the next write of a batch. */
    private @Nullable LiveSession recent;

    /** Recently ended sessions, oldest first. */
    private final Map<SessionId, EndedSession> ended = new LinkedHashMap<>();

    /** The sessions whose replies have changed since the last flush. */
    private final List<LiveSession> dirtySessions = new ArrayList<>();

    /**
     * Receives each changed row and returns the row's hash, which the table keeps. A change to the replies is reported
     * twice. {@code replyAdded} and {@code replyRemoved} are called at once, to update the digest.
     * {@code replyRowAdded} and {@code replyRowRemoved} are called at the next flush, to update the store.
     */
    public interface Sink {
        /**
         * @param hashBefore the hash of the row being replaced; 0 for a new row
         * @return the hash of the row
         */
        long sessionPut(boolean added, long hashBefore, Session session);

        void sessionRemoved(SessionId id, long hash);

        /** Reports a newly recorded reply, and returns the hash of its row. */
        long replyAdded(SessionId id, long cxid, byte[] reply);

        void replyRemoved(long hash);

        /** @param reply in the form that {@link RecordedReplies#pack} returns */
        void replyRowAdded(SessionId id, long cxid, byte[] reply);

        void replyRowRemoved(SessionId id, long cxid);

        void endedAdded(EndedSession session);

        void endedRemoved(EndedSession session);
    }

    public SessionTable(EnsembleSettings settings) {
        this.settings = settings;
        change(settings);
    }

    public EnsembleSettings settings() {
        return settings;
    }

    /** Whether ACLs are enforced. */
    public boolean enforcesAcls() {
        return enforcesAcls;
    }

    /** Switches to new settings. Existing sessions keep their timeout and their limits on unacknowledged writes. */
    public void change(EnsembleSettings next) {
        settings = next;
        enforcesAcls = next.enforcesAcls();
        replyBytesTotalMax = next.replyBytesTotalMax();
    }

    /** The bytes of recorded replies that count against {@link EnsembleSettings#replyBytesTotalMax}. */
    public long replyBytes() {
        return replyBytes;
    }

    /** Returns null if there is no such session. */
    public @Nullable LiveSession get(SessionId id) {
        LiveSession found = recent;
        if (found == null || found.session().id().value() != id.value()) {
            found = live.get(id);
            recent = found;
        }
        return found;
    }

    public int size() {
        return live.size();
    }

    /** A read-only view of the live sessions, in id order. */
    public Collection<LiveSession> all() {
        return Collections.unmodifiableCollection(live.values());
    }

    /**
     * Returns the recorded reply to a write of a live or recently ended session; null if the write was not applied, or
     * its reply has been acknowledged. If the reply was evicted, returns {@code OUTCOME_UNKNOWN}.
     */
    public @Nullable WriteReply recordedReply(SessionId id, long cxid) {
        LiveSession found = live.get(id);
        if (found != null) {
            return recordedReply(found.replies, cxid);
        }
        EndedSession gone = ended.get(id);
        return gone == null ? null : decoded(gone.find(gone.evicted(cxid) ? gone.firstCxid() : cxid));
    }

    private static @Nullable WriteReply recordedReply(ReplyTable replies, long cxid) {
        return decoded(replies.find(cxid < replies.first() && replies.wasEvicted() ? replies.first() : cxid));
    }

    /**
     * Ensures that sequenced writes apply exactly once and in session order. The checks must run in this order: ended
     * session, wrong generation, duplicate cxid, gap, full window.
     *
     * @return the reply to give instead of applying the write; null to apply it and {@link #record} its reply
     */
    public @Nullable WriteReply checkWrite(Zxid zxid, WriteStamp stamp, long generation) {
        LiveSession found = get(stamp.session());
        if (found == null) {
            WriteReply kept = recordedReply(stamp.session(), stamp.cxid());
            return kept != null ? kept : sessionExpired(zxid, stamp.session());
        }
        Session session = found.session();
        if (session.generation() != generation) {
            return moved(zxid, session);
        }
        if (stamp.cxid() <= found.lastCxid()) {
            WriteReply recorded = recordedReply(found.replies, stamp.cxid());
            return recorded != null ? recorded : acknowledged(zxid, found.replies.acked(), stamp);
        }
        if (stamp.cxid() > found.lastCxid() + 1) {
            return gap(zxid, found.lastCxid() + 1, stamp);
        }
        long acked = Math.max(found.replies.acked(), stamp.acked());
        boolean full = stamp.cxid() - acked > session.windowMax()
                || found.replies.bytes() >= session.replyBytesMax()
                        && found.replies.bytesAfter(acked) >= session.replyBytesMax();
        return full ? windowFull(zxid, session, stamp.cxid() - acked - 1) : null;
    }

    /** Returns an error if the session cannot be attached with this password; otherwise null. */
    public @Nullable Refused checkAttach(Zxid zxid, SessionId id, byte[] passwordHash) {
        LiveSession found = get(id);
        return found != null && found.session().hasPassword(passwordHash) ? null : sessionExpired(zxid, id);
    }

    /** Returns an error if the session has already ended or has moved to another generation; null if it may expire. */
    public @Nullable Refused checkExpire(Zxid zxid, SessionId id, long generation) {
        LiveSession found = get(id);
        if (found == null) {
            return sessionExpired(zxid, id);
        }
        return found.session().generation() == generation ? null : moved(zxid, found.session());
    }

    /** Returns an error if the session limit is reached, or a session from ZooKeeper has the id; otherwise null. */
    public @Nullable Refused checkOpen(Zxid zxid) {
        SessionId id = new SessionId(zxid.value());
        if (live.containsKey(id) || ended.containsKey(id)) {
            return Refused.of(zxid, ErrorCode.TOO_BUSY, "the session id is in use; try again");
        }
        return live.size() < settings.sessionsMax()
                ? null
                : Refused.of(
                        zxid,
                        ErrorCode.LIMIT_REACHED,
                        "too many sessions: " + live.size() + " are open, and the limit (sessionsMax) is "
                                + settings.sessionsMax());
    }

    /** Creates a session without adding it to the table. */
    public Session opened(Zxid zxid, int timeoutMillisWanted, byte[] passwordHash) {
        return new Session(
                new SessionId(zxid.value()),
                zxid.value(),
                settings.negotiatedTimeoutMillis(timeoutMillisWanted),
                passwordHash,
                settings.windowWritesMax(),
                settings.replyTableBytesMax());
    }

    /** Returns a copy of the session with a new generation, without updating the table. */
    public Session attached(Zxid zxid, SessionId id) {
        return require(id).session().attached(zxid.value());
    }

    /** Stores a session returned by {@link #opened} or {@link #attached}. */
    public void put(Session session, Sink sink) {
        LiveSession found = live.get(session.id());
        LiveSession put = found == null ? new LiveSession(session) : found;
        if (found == null) {
            live.put(session.id(), put);
        } else {
            Invariant.check(
                    session.generation() > found.session().generation(),
                    "the generation of session %s did not increase when it was attached",
                    session.id());
            put.attached(session);
        }
        put.hash = sink.sessionPut(found == null, put.hash, session);
    }

    /** Records the reply to a write that passed {@link #checkWrite}, and drops the acknowledged replies. */
    public void record(WriteStamp stamp, WriteReply reply, Sink sink) {
        SessionId id = stamp.session();
        LiveSession session = require(id);
        if (!session.dirty) {
            session.dirty = true;
            dirtySessions.add(session);
        }
        ReplyTable replies = session.replies;
        replyBytes -= replies.charge();
        while (replies.first() <= stamp.acked()) {
            removeFirstReply(replies, sink);
        }
        byte[] encoded = WriteReplyCodec.encode(reply, scratch);
        dirtyBytes += encoded.length >= LARGE_REPLY_BYTES ? encoded.length : 0;
        replies.add(stamp.cxid(), encoded, sink.replyAdded(id, stamp.cxid(), encoded));
        replyBytes += replies.charge();
        Invariant.check(
                replies.count() <= session.session().windowMax(),
                "session %s has more unacknowledged replies than windowWritesMax allows",
                id);
    }

    /**
     * Enforces {@link EnsembleSettings#replyBytesTotalMax} by evicting the replies of the sessions that wrote least
     * recently. Finding those sessions takes a scan of all sessions. To keep such scans rare, eviction continues until
     * the total is down to three quarters of the limit.
     */
    public void evictReplies(Sink sink) {
        if (replyBytes <= replyBytesTotalMax) {
            return;
        }
        TreeMap<Long, Runnable> byLastWrite = new TreeMap<>();
        for (LiveSession session : live.values()) {
            if (session.replies.charge() > 0) {
                byLastWrite.put(session.replies.lastZxid(), () -> evict(session, sink));
            }
        }
        for (EndedSession session : ended.values()) {
            if (session.charge() > 0) {
                byLastWrite.put(session.ended().value(), () -> evict(session, sink));
            }
        }
        for (Runnable eviction : byLastWrite.values()) {
            if (replyBytes <= replyBytesTotalMax / 4 * 3) {
                return;
            }
            eviction.run();
        }
    }

    /**
     * Evicts a session's replies. The last reply is replaced by an eviction marker rather than removed, because its
     * stored row is the only record of the session's last cxid.
     */
    private void evict(LiveSession session, Sink sink) {
        ReplyTable replies = session.replies;
        replyBytes -= replies.charge();
        while (replies.count() > 1) {
            removeFirstReply(replies, sink);
        }
        replies.replaceOnly(session.session().id(), RecordedReplies.evictionMarker(new Zxid(replies.lastZxid())), sink);
    }

    private void evict(EndedSession session, Sink sink) {
        replyBytes -= session.charge();
        EndedSession rest = session.withoutReplies();
        ended.put(rest.id(), rest);
        sink.endedRemoved(session);
        sink.endedAdded(rest);
    }

    /** Throws if a session or the reply accounting is inconsistent. For tests. */
    public void audit(Zxid applied) {
        long charged = live.values().stream()
                        .mapToLong(each -> each.replies.charge())
                        .sum()
                + ended.values().stream().mapToLong(EndedSession::charge).sum();
        Invariant.check(
                charged == replyBytes,
                "the reply tables hold %s bytes, but their size counter says %s",
                charged,
                replyBytes);
        for (LiveSession each : live.values()) {
            Session session = each.session();
            long generation = session.generation();
            Invariant.check(
                    (generation >= session.id().value() || ZooKeeperSessions.isTakenOver(session))
                            && generation <= applied.value(),
                    "session %s has generation %s, which is not between its id and the applied zxid %s",
                    session.id(),
                    generation,
                    applied);
            Invariant.check(
                    each.replies.count() <= session.windowMax() && each.replies.bytesAfter(each.lastCxid()) == 0,
                    "the reply table of session %s has too many replies or a wrong byte count",
                    session.id());
        }
    }

    /**
     * Reports the reply rows added and removed since the last call. Most replies are added and removed between two
     * calls, and never reach the store.
     */
    public void flushReplyRows(Sink sink) {
        for (LiveSession session : dirtySessions) {
            session.replies.flushRows(session.session().id(), sink);
            session.dirty = false;
        }
        dirtySessions.clear();
        dirtyBytes = 0;
    }

    /** A read-only view of the live sessions with a higher id, in id order. */
    public Collection<LiveSession> after(SessionId id) {
        return Collections.unmodifiableCollection(live.tailMap(id, false).values());
    }

    /** Reports the rows of a live session and its replies as new. */
    public void report(LiveSession session, Sink sink) {
        sink.sessionPut(true, 0, session.session());
        long cxid = session.replies.first();
        for (byte[] reply : session.replies.replies()) {
            sink.replyRowAdded(session.session().id(), cxid++, reply);
        }
    }

    /** Reports the rows of all ended sessions as new. */
    public void reportEnded(Sink sink) {
        ended.values().forEach(sink::endedAdded);
    }

    /** An upper bound on the size of the large replies that have not been flushed. */
    public long dirtyBytes() {
        return dirtyBytes;
    }

    /** Ends a live session. Its replies are kept until {@code endedSessionsMax} other sessions have ended. */
    public void end(Zxid zxid, SessionId id, Sink sink) {
        LiveSession gone = require(id);
        live.remove(id);
        recent = null;
        sink.sessionRemoved(id, gone.hash);
        ReplyTable replies = gone.replies;
        replyBytes -= replies.charge();
        EndedSession rest = new EndedSession(zxid, id, replies.first(), replies.replies());
        while (replies.first() <= replies.last()) {
            removeFirstReply(replies, sink);
        }
        replies.flushRows(id, sink);
        if (settings.endedSessionsMax() == 0) {
            return;
        }
        if (ended.size() == settings.endedSessionsMax()) {
            EndedSession oldest = ended.values().iterator().next();
            ended.remove(oldest.id());
            replyBytes -= oldest.charge();
            sink.endedRemoved(oldest);
        }
        restoreEnded(rest);
        sink.endedAdded(rest);
    }

    /**
     * Restores a stored session.
     *
     * @param hash the row's hash, as a {@link Sink} would return it
     */
    public void restore(Session session, long hash) {
        LiveSession restored = new LiveSession(session);
        restored.hash = hash;
        live.put(session.id(), restored);
    }

    /**
     * Restores a stored reply. Call in cxid order.
     *
     * @param hash the row's hash, as a {@link Sink} would return it
     * @return an error message; null on success
     */
    public @Nullable String restoreReply(SessionId id, long cxid, byte[] encoded, long hash) {
        LiveSession found = live.get(id);
        if (found == null) {
            return "a stored write reply belongs to session " + id + ", which does not exist";
        }
        ReplyTable replies = found.replies;
        if (replies.last() == 0 && cxid > 0) {
            replies.restoreFrom(cxid);
        } else if (cxid != replies.last() + 1) {
            return "the stored reply to cxid " + cxid + " of session " + id + " is out of order: the previous cxid was "
                    + replies.last();
        }
        replyBytes -= replies.charge();
        replies.restore(cxid, encoded, hash);
        replyBytes += replies.charge();
        return null;
    }

    /** Restores an ended session. Call in the order in which the sessions ended. */
    public void restoreEnded(EndedSession session) {
        ended.put(session.id(), session);
        replyBytes += session.charge();
    }

    private static void removeFirstReply(ReplyTable replies, Sink sink) {
        sink.replyRemoved(replies.firstHash());
        replies.removeFirst();
    }

    private LiveSession require(SessionId id) {
        return Invariant.present(get(id), "session %s does not exist", id);
    }

    private static @Nullable WriteReply decoded(byte @Nullable [] encoded) {
        return encoded == null ? null : WriteReplyCodec.decode(encoded);
    }

    /**
     * Builds the {@code SESSION_EXPIRED} error. A wrong password gets the same error, so that a client cannot find out
     * which sessions exist by guessing.
     */
    private static Refused sessionExpired(Zxid zxid, SessionId id) {
        return Refused.of(
                zxid,
                ErrorCode.SESSION_EXPIRED,
                "session " + id + " has expired or was closed, or the session password is wrong");
    }

    private static Refused moved(Zxid zxid, Session session) {
        return Refused.of(
                zxid,
                ErrorCode.SESSION_MOVED,
                "session " + session.id() + " has moved: it was reattached at zxid " + new Zxid(session.generation()));
    }

    private static Refused acknowledged(Zxid zxid, long acked, WriteStamp stamp) {
        return Refused.of(
                zxid,
                ErrorCode.BAD_ARGUMENTS,
                "the write with cxid " + stamp.cxid() + " of session " + stamp.session()
                        + " was already applied, and its reply was discarded because the client acknowledged replies"
                        + " up to cxid " + acked);
    }

    private static Refused gap(Zxid zxid, long next, WriteStamp stamp) {
        return new Refused(
                zxid,
                ErrorCode.GAP,
                null,
                "out-of-order write in session " + stamp.session() + ": expected cxid " + next + ", got "
                        + stamp.cxid(),
                null,
                next,
                stamp.cxid(),
                null);
    }

    private static Refused windowFull(Zxid zxid, Session session, long unacknowledged) {
        return Refused.of(
                zxid,
                ErrorCode.WINDOW_FULL,
                "session " + session.id() + " has " + unacknowledged + " unacknowledged replies (the limit is "
                        + session.windowMax() + " replies or " + session.replyBytesMax()
                        + " bytes); acknowledge replies before sending more writes");
    }
}
