package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.past.Gaps;
import io.fluxkeeper.core.past.PastRange;
import io.fluxkeeper.core.past.PastReader;
import io.fluxkeeper.core.past.PastScan;
import io.fluxkeeper.core.past.UndoScan;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.TimelineQuery;
import io.fluxkeeper.core.tree.AncestorGuard;
import io.fluxkeeper.core.tree.Ancestry;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.Horizons;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.Tier;
import io.fluxkeeper.core.undo.UndoBlock;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.undo.UndoRecords;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists when, where and by whom a subtree's znodes were deleted or changed, in one pass over its blocks. Only if the pass finds a directory that was
 * closed to the client does another one follow, which leaves out that directory's descendants.
 */
public final class TimelineScan implements UndoScan {
    /** A longer path is replaced by an ancestor, which bounds the scan's memory and the reply. */
    private static final int PATH_LENGTH_MAX = 200;

    private static final TimelineQuery UNFOLDED = new TimelineQuery(null, null, false);

    private static final int UNDECIDED_MAX = 16_384;
    private static final int LATEST_MAX = 16_384;
    private static final int CLOSED_BYTES_MAX = 1 << 20;
    private static final int CLOSED_ENTRY_BYTES = 100;

    private final UndoLog log;
    private final ZnodeTree tree;
    private final String top;
    private final PastReader reader;
    private final boolean seesClients;
    private final boolean summarises;
    private final TimelineQuery query;
    private final PastScan reach;
    private final Predicate<String> labels;
    private final Predicate<String> scanned;
    private final Gaps purged;
    private final ArrayDeque<UndoBlock> unread = new ArrayDeque<>();

    /** The directories that were closed to the client, each with the transaction up to which it was. */
    private final Map<String, Long> closed = new HashMap<>();

    private final TreeSet<Integer> closedLengths = new TreeSet<>();

    /** A record of semantics version 7 is a delete if it is the last of a znode that is gone. These are the last ones so far. */
    private final Map<Incarnation, Undecided> undecided = new LinkedHashMap<>();

    /** The latest delete of each missing path, by its hash. A path that does not fit may count as missing in several events. */
    private final Map<Long, Span> missing = new HashMap<>();

    /** The same for the paths that exist again. */
    private final Map<Long, Span> recreated = new HashMap<>();

    private Incarnations incarnations = new Incarnations();
    private Activity deletes;
    private Activity changes;
    private Chart chart = new Chart();
    private String lastQueued = "";
    private long closedBytes;
    private boolean foundClosed;
    private boolean repeated;

    /** The last transaction that the first pass has covered. */
    private long newest;

    /** The latest creation of the subtree's root that a record shows. */
    private long rootCreated;

    private record Incarnation(long pathHash, long czxid) {}

    private record Undecided(
            long pathHash,
            long fingerprint,
            boolean differsNow,
            Span delete,
            @Nullable Span change) {}

    /**
     * @param seesClients whether the reader may learn the identities and addresses of other clients
     * @param reach the scan for the same request, which supplies the rest of the reply
     */
    public TimelineScan(
            UndoLog log,
            ZnodeTree tree,
            ClientRequest.GetPast request,
            PastReader reader,
            boolean seesClients,
            PastScan reach) {
        this.log = log;
        this.tree = tree;
        this.top = request.path().value();
        this.seesClients = seesClients;
        this.summarises = request.query() != null;
        this.query = Objects.requireNonNullElse(request.query(), UNFOLDED);
        this.deletes = new Activity(true, query);
        this.changes = new Activity(false, query);
        this.reader = reader;
        this.reach = reach;
        this.labels = Labels.touching(top, Integer.MAX_VALUE);
        this.scanned = reader.isUnrestricted() ? labels : labels.or(Labels.above(top));
        this.purged = Gaps.purged(log);
    }

    @Override
    public @Nullable UndoBlock nextBlock() {
        for (UndoBlock block : log.blocksAfter(lastQueued)) {
            if (scanned.test(block.label)) {
                unread.add(block);
            }
        }
        lastQueued = log.lastKey();
        for (UndoBlock block; (block = unread.poll()) != null; ) {
            if (log.has(block.key())) {
                return block;
            }
        }
        read(log.openRecords());
        if (!foundClosed || repeated) {
            return null;
        }
        repeated = true;
        lastQueued = "";
        undecided.clear();
        missing.clear();
        recreated.clear();
        incarnations = new Incarnations();
        deletes = new Activity(true, query);
        changes = new Activity(false, query);
        chart = new Chart();
        return nextBlock();
    }

    @Override
    public void read(byte[] row) {
        read(UndoBlock.recordsOf(row));
    }

    private void read(UndoRecords records) {
        Horizons horizons = log.horizons();
        long horizon = horizons == null ? 0 : horizons.all().zxid();
        while (records.next()) {
            String path = records.path();
            long zxid = records.replaced().zxid();
            newest = repeated ? newest : Math.max(newest, zxid);
            boolean inside = PastRange.isAtOrBelow(path, top);
            if (zxid <= horizon || zxid > newest || !inside && !PastRange.isAtOrBelow(top, path)) {
                continue;
            }
            Znode znode = records.znode();
            boolean readable = reader.may(Acl.READ, znode);
            if (!reader.isUnrestricted() && closes(path, znode, readable)) {
                close(path, zxid);
            }
            if (inside && zxid > purged.lostUpTo(path) && isListed(path, zxid)) {
                count(records, znode, readable);
            }
        }
    }

    /** Whether this record shuts the client out of the earlier records at and below its path, by the rules of {@link PastScan}. */
    private boolean closes(String path, Znode old, boolean readable) {
        if (path.length() > top.length()) {
            return !readable && old.creates() != 0;
        }
        if (path.equals(top)) {
            // A revocation shows in the ancestor's own record.
            AncestorGuard guard = new AncestorGuard(AccessRules.isWorldReadable(old.acl()), ancestor -> false);
            return !readable || guard.isHidden(tree, top, old.czxid(), ancestor -> reader.may(Acl.READ, ancestor));
        }
        Znode now = tree.get(path);
        return now != null && old.isSameZnodeAs(now) ? readable && !reader.may(Acl.READ, now) : !readable;
    }

    private void close(String path, long zxid) {
        foundClosed = true;
        Znode now = tree.get(top);
        long upTo = path.length() < top.length() && now != null
                ? Math.min(zxid, now.czxid().value())
                : zxid;
        closedBytes += closed.containsKey(path) ? 0 : CLOSED_ENTRY_BYTES + path.length();
        if (closedBytes <= CLOSED_BYTES_MAX) {
            closed.merge(path, upTo, Math::max);
            closedLengths.add(path.length());
        }
    }

    /** Whether the client could list this path in the subtree as it was before the transaction. */
    private boolean isListed(String path, long zxid) {
        if (reader.isUnrestricted()) {
            return true;
        }
        String parent = path.equals(top) ? top : ZnodeTree.parentOf(path);
        for (int length : closedLengths.headSet(parent.length(), true)) {
            String prefix = parent.substring(0, length);
            if (closed.getOrDefault(prefix, 0L) >= zxid && PastRange.isAtOrBelow(parent, prefix)) {
                return false;
            }
        }
        return reader.mayReadAlong(tree, top, parent);
    }

    private void count(UndoRecords record, Znode znode, boolean wasReadable) {
        Moment at = record.replaced();
        rootCreated =
                record.path().equals(top) ? Math.max(rootCreated, znode.czxid().value()) : rootCreated;
        Znode now = tree.get(record.path());
        boolean readable = wasReadable && (now == null || reader.may(Acl.READ, now));
        Writer writer = Writer.of(record);
        String path = shortened(record.path());
        String directory = shortened(directoryOf(record.path()));
        boolean root = record.path().equals(top);
        long pathHash = log.hashOfPath(record.path());
        long ageMillis = at.timeMillis() - znode.ctime();
        // What the reader may not read must not shape the events either.
        Span delete = new Span(
                at,
                at,
                1,
                1,
                now == null ? 1 : 0,
                false,
                readable ? znode.czxid().value() : 0,
                root,
                readable && znode.creates() != 0 && znode.isContainer() && znode.numChildren() == 0,
                readable ? znode.dataLength() : 0,
                path,
                directory,
                readable ? ageMillis : Long.MAX_VALUE,
                false,
                writer);
        long versions = Integer.toUnsignedLong(znode.version());
        boolean busy = versions >= Habit.REPEATS && ageMillis < versions * Span.PAUSE_MILLIS;
        Span change = readable && !record.isDelete()
                ? new Span(
                        at,
                        at,
                        1,
                        1,
                        0,
                        false,
                        0,
                        false,
                        false,
                        0,
                        path,
                        directory,
                        at.timeMillis() - znode.mtime(),
                        busy,
                        writer)
                : null;
        boolean mayBeDelete = record.isDelete() || record.tier() == Tier.UNRANKED;
        long fingerprint = readable && mayBeDelete ? Incarnations.fingerprint(znode) : 0;
        boolean differsNow = readable && mayBeDelete && now != null && Incarnations.fingerprint(now) != fingerprint;
        if (record.isDelete()) {
            countDelete(pathHash, fingerprint, differsNow, delete);
        } else if (record.tier() != Tier.UNRANKED || znode.isSameZnodeAs(now)) {
            countChange(change);
        }
        if (!znode.isSameZnodeAs(now)) {
            decide(
                    new Incarnation(pathHash, znode.czxid().value()),
                    new Undecided(pathHash, fingerprint, differsNow, delete, change),
                    record.tier() == Tier.UNRANKED);
        }
    }

    /** Of two records of a znode that is gone, the earlier one is a change. */
    private void decide(Incarnation key, Undecided record, boolean untagged) {
        Undecided other = undecided.remove(key);
        Undecided last = record;
        if (other != null && other.delete.first().zxid() > record.delete.first().zxid()) {
            countChange(record.change);
            last = other;
        } else if (other != null) {
            countChange(other.change);
        }
        if (untagged) {
            undecided.put(key, last);
        }
        if (undecided.size() > UNDECIDED_MAX) {
            Iterator<Undecided> oldest = undecided.values().iterator();
            Undecided decided = oldest.next();
            countDelete(decided.pathHash, decided.fingerprint, decided.differsNow, decided.delete);
            oldest.remove();
        }
    }

    /** The nearest ancestor that exists, so that jobs with a directory each have one in common. It is never above the subtree. */
    private String directoryOf(String path) {
        if (path.equals(top)) {
            return top;
        }
        String directory = ZnodeTree.parentOf(Ancestry.firstMissing(tree, path));
        return directory.length() <= top.length() ? top : directory;
    }

    private String shortened(String path) {
        if (path.length() <= PATH_LENGTH_MAX) {
            return path;
        }
        int end = path.lastIndexOf('/', PATH_LENGTH_MAX);
        return end <= top.length() ? top : path.substring(0, end);
    }

    private void countDelete(long pathHash, long fingerprint, boolean differsNow, Span delete) {
        add(deletes, delete);
        // A delete that cannot be compared supersedes none, so that the earlier one still raises a doubt.
        if (!incarnations.add(pathHash, delete, fingerprint, differsNow)) {
            return;
        }
        Map<Long, Span> latestOf = delete.missing() > 0 ? missing : recreated;
        Span other = latestOf.get(pathHash);
        if (other != null) {
            boolean latest = delete.first().zxid() > other.first().zxid();
            deletes.add((latest ? other : delete).superseded());
            latestOf.put(pathHash, latest ? delete : other);
        } else if (latestOf.size() < LATEST_MAX) {
            latestOf.put(pathHash, delete);
        }
    }

    private void countChange(@Nullable Span change) {
        if (change != null) {
            add(changes, change);
        }
    }

    private void add(Activity activity, Span record) {
        activity.add(record);
        if (summarises && record.isIn(query)) {
            chart.add(record.first().timeMillis(), activity.deletes);
        }
    }

    @Override
    public boolean isOutdated() {
        return !purged.isSameAs(Gaps.purged(log));
    }

    @Override
    public ServerReply finish(Zxid applied, int replyBytesMax) {
        ServerReply reply = reach.finish(applied, replyBytesMax);
        if (!(reply instanceof ServerReply.Past page)) {
            return reply;
        }
        undecided.values().forEach(last -> countDelete(last.pathHash, last.fingerprint, last.differsNow, last.delete));
        List<Event> deletions = deletes.finish();
        if (closedBytes > CLOSED_BYTES_MAX || closed.containsKey(top) && tree.get(top) == null && deletions.isEmpty()) {
            return ServerReply.Refused.at(
                    applied, ErrorCode.NO_AUTH, top, "permission denied: ACLs in " + top + " did not grant READ");
        }
        List<PastEvent> events = new ArrayList<>();
        int omitted = select(deletes, deletions, events) + select(changes, changes.finish(), events);
        events.sort(Comparator.comparing((PastEvent event) -> query.folded() && event.steady())
                .thenComparing(PastEvent::last, Comparator.reverseOrder()));
        return new ServerReply.Past(
                applied,
                page.at(),
                List.of(),
                null,
                page.reach(),
                null,
                null,
                null,
                summarises ? null : events,
                null,
                summarises ? chart.with(events, omitted) : null);
    }

    /** Adds the selected and the folded events to the rows, and returns the number of the others. */
    private int select(Activity activity, List<Event> all, List<PastEvent> rows) {
        Znode root = tree.get(top);
        List<Long> rootCreations =
                List.of(rootCreated, root == null ? 0 : root.czxid().value());
        Truncation truncation = new Truncation(log, labels, rootCreations, activity.dropped());
        List<Event> matching =
                all.stream().filter(event -> event.span().isIn(query)).toList();
        List<Event> selected = Selection.of(matching, query.folded());
        for (Event event : selected) {
            Zxid earliest = activity.deletes ? Beginnings.earliest(event, all, incarnations, query.folded()) : null;
            List<Zxid> otherStarts =
                    activity.deletes && !query.folded() ? Beginnings.otherStarts(event, all, incarnations) : null;
            rows.add(rowOf(activity, event, truncation, earliest, otherStarts));
        }
        activity.folded().forEach(event -> rows.add(rowOf(activity, event, truncation, null, null)));
        return matching.size() - selected.size();
    }

    private PastEvent rowOf(
            Activity activity,
            Event event,
            Truncation truncation,
            @Nullable Zxid earliest,
            @Nullable List<Zxid> otherStarts) {
        Span span = event.span();
        return new PastEvent(
                activity.deletes,
                new Zxid(span.first().zxid()),
                new Zxid(span.last().zxid()),
                span.first().timeMillis(),
                span.last().timeMillis(),
                span.count(),
                Math.max(0, span.missing()),
                span.root(),
                truncation.affects(span),
                earliest,
                span.path().length() > PATH_LENGTH_MAX ? null : new ZnodePath(span.path()),
                span.writer().describe(seesClients),
                span.writer().session(),
                event.steady(),
                otherStarts);
    }
}
