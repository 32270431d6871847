package io.fluxkeeper.core.timeline;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.past.Gaps;
import io.fluxkeeper.core.past.PastRange;
import io.fluxkeeper.core.past.PastReader;
import io.fluxkeeper.core.past.PastScan;
import io.fluxkeeper.core.past.UndoScan;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEvent;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.AncestorGuard;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.Horizons;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.undo.Lifetime;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.Tier;
import io.fluxkeeper.core.undo.UndoBlock;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.undo.UndoRecords;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists when a subtree's znodes were deleted or changed, in one pass over its blocks. Only if the pass finds a directory that was
 * closed to the client does another one follow, which leaves out that directory's descendants.
 */
public final class TimelineScan implements UndoScan {
    /** The reply has this many of the latest deletions, as many of the largest, and the same for changes. */
    private static final int EVENTS_MAX = 25;

    /** A dropped record within this many of an event's average steps may have been part of it. */
    private static final int STEPS_MAX = 10;

    private static final long PACE_MILLIS_MIN = 10;
    private static final int UNDECIDED_MAX = 16_384;
    private static final int MISSING_MAX = 16_384;
    private static final int CLOSED_BYTES_MAX = 1 << 20;
    private static final int CLOSED_ENTRY_BYTES = 100;

    private final UndoLog log;
    private final ZnodeTree tree;
    private final String top;
    private final PastReader reader;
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
    private final Map<Long, Bursts.Span> missing = new HashMap<>();

    private Bursts deletes = new Bursts();
    private Bursts changes = new Bursts();
    private String lastQueued = "";
    private long closedBytes;
    private boolean foundClosed;
    private boolean repeated;

    /** The last transaction that the first pass has covered. */
    private long newest;

    /** The latest creation of the subtree's root that a record shows. No event that follows it can have begun before it. */
    private long rootCreated;

    private record Incarnation(long pathHash, long czxid) {}

    private record Undecided(long pathHash, Bursts.Span delete, boolean readable) {}

    /** @param reach the scan for the same request, which supplies the rest of the reply */
    public TimelineScan(UndoLog log, ZnodeTree tree, ZnodePath top, PastReader reader, PastScan reach) {
        this.log = log;
        this.tree = tree;
        this.top = top.value();
        this.reader = reader;
        this.reach = reach;
        this.labels = Labels.touching(top.value(), Integer.MAX_VALUE);
        this.scanned = reader.isUnrestricted() ? labels : labels.or(Labels.above(top.value()));
        this.purged = Gaps.purged(log);
    }

    @Override
    public @Nullable UndoBlock nextBlock() {
        for (UndoBlock block : log.blocksAfter(lastQueued)) {
            if (block.tier != Tier.FLEETING_VALUES && scanned.test(block.label)) {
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
        deletes = new Bursts();
        changes = new Bursts();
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
            if (zxid <= horizon
                    || zxid > newest
                    || records.tier() == Tier.FLEETING_VALUES
                    || !inside && !PastRange.isAtOrBelow(top, path)) {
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
        boolean directory = readable && znode.creates() != 0;
        boolean job = readable
                && !directory
                && !record.path().equals(top)
                && at.timeMillis() - znode.ctime() < Routines.SHORT_LIFE_MILLIS;
        long pathHash = log.hashOfPath(record.path());
        Bursts.Span delete = new Bursts.Span(
                at,
                at,
                1,
                now == null ? 1 : 0,
                record.path().equals(top),
                directory,
                directory && znode.isContainer() && znode.numChildren() == 0,
                readable ? znode.dataLength() : 0,
                record.path().equals(top)
                        ? 0
                        : ZnodeTree.parentOf(record.path()).hashCode(),
                job ? znode.czxid().value() : 0,
                record.writer());
        if (record.isDelete()) {
            countDelete(pathHash, delete);
        }
        if (znode.isSameZnodeAs(now)) {
            countChange(at, readable);
            return;
        }
        Incarnation key = new Incarnation(pathHash, znode.czxid().value());
        Undecided other = undecided.remove(key);
        Undecided last = new Undecided(pathHash, delete, readable);
        if (other != null && other.delete.first().zxid() > at.zxid()) {
            countChange(at, readable);
            last = other;
        } else if (other != null) {
            countChange(other.delete.first(), other.readable);
        }
        if (record.tier() == Tier.UNRANKED) {
            undecided.put(key, last);
        } else if (!record.isDelete()) {
            countChange(at, readable);
        }
        if (undecided.size() > UNDECIDED_MAX) {
            Iterator<Undecided> oldest = undecided.values().iterator();
            Undecided decided = oldest.next();
            countDelete(decided.pathHash, decided.delete);
            oldest.remove();
        }
    }

    private void countDelete(long pathHash, Bursts.Span delete) {
        deletes.add(delete);
        if (delete.missing() == 0) {
            return;
        }
        Bursts.Span other = missing.get(pathHash);
        if (other != null) {
            boolean latest = delete.first().zxid() > other.first().zxid();
            deletes.add((latest ? other : delete).superseded());
            missing.put(pathHash, latest ? delete : other);
        } else if (missing.size() < MISSING_MAX) {
            missing.put(pathHash, delete);
        }
    }

    private void countChange(Moment at, boolean readable) {
        if (readable) {
            changes.add(Bursts.Span.change(at));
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
        if (closedBytes > CLOSED_BYTES_MAX
                || closed.containsKey(top)
                        && undecided.isEmpty()
                        && tree.get(top) == null
                        && deletes.events().isEmpty()) {
            return ServerReply.Refused.at(
                    applied, ErrorCode.NO_AUTH, top, "permission denied: ACLs in " + top + " did not grant READ");
        }
        undecided.values().forEach(last -> countDelete(last.pathHash, last.delete));
        List<PastEvent> events = Stream.concat(select(deletes, true), select(changes, false))
                .sorted(Comparator.comparing(PastEvent::last).reversed())
                .toList();
        return new ServerReply.Past(applied, page.at(), List.of(), null, page.reach(), null, null, null, events, null);
    }

    private Stream<PastEvent> select(Bursts bursts, boolean deletion) {
        TreeMap<Long, Long> losses = losses(bursts);
        TreeMap<Long, Long> fronts = new TreeMap<>();
        Gaps.forEach(log, Lifetime.FLEETING, (label, lost) -> {
            if (lost.zxid() > 0 && labels.test(label)) {
                fronts.put(lost.zxid(), lost.timeMillis());
            }
        });
        List<Bursts.Event> all = bursts.events();
        Stream<Bursts.Event> largest = all.stream()
                .sorted(Comparator.comparing(
                        Bursts.Event::span,
                        Comparator.comparingInt(Bursts.Span::missing)
                                .thenComparingInt(Bursts.Span::count)
                                .reversed()));
        return Stream.of(
                        all.stream(),
                        largest,
                        all.stream().filter(event -> event.span().root()))
                .flatMap(events -> events.limit(EVENTS_MAX))
                .distinct()
                .map(event -> {
                    Bursts.Span span = event.span();
                    Moment first = span.first();
                    Map.Entry<Long, Long> loss = lossBefore(span, losses);
                    return new PastEvent(
                            deletion,
                            new Zxid(first.zxid()),
                            new Zxid(span.last().zxid()),
                            first.timeMillis(),
                            span.last().timeMillis(),
                            span.count(),
                            span.missing(),
                            span.root(),
                            loss != null && first.timeMillis() - loss.getValue() <= Bursts.PAUSE_MILLIS
                                    || adjoins(span, fronts),
                            deletion ? Beginnings.earliest(event, all) : null);
                });
    }

    private Map.@Nullable Entry<Long, Long> lossBefore(Bursts.Span event, TreeMap<Long, Long> losses) {
        return losses.tailMap(event.first().zxid() > rootCreated ? rootCreated : 0, true)
                .floorEntry(event.last().zxid());
    }

    /** A tier's last dropped record may be of any subtree, so it counts only if it would continue the event at the event's own pace. */
    private boolean adjoins(Bursts.Span event, TreeMap<Long, Long> fronts) {
        Map.Entry<Long, Long> front = lossBefore(event, fronts);
        if (front == null) {
            return false;
        }
        Moment first = event.first();
        long millis = first.timeMillis() - front.getValue();
        long stride = 1 + (event.last().zxid() - first.zxid()) / event.count();
        long pace = PACE_MILLIS_MIN + (event.last().timeMillis() - first.timeMillis()) / event.count();
        return millis <= Bursts.PAUSE_MILLIS
                && (first.zxid() - front.getKey() <= STEPS_MAX * stride || millis <= STEPS_MAX * pace);
    }

    /** The times of the transactions up to which records of the subtree may be missing, by zxid. */
    private TreeMap<Long, Long> losses(Bursts bursts) {
        TreeMap<Long, Long> losses = new TreeMap<>();
        Consumer<Moment> add = lost -> losses.put(lost.zxid(), lost.timeMillis());
        Horizons horizons = log.horizons();
        if (horizons != null) {
            horizons.forEach((label, lost) -> {
                if (labels.test(label)) {
                    add.accept(lost);
                }
            });
        }
        if (horizons != null && horizons.all().zxid() >= horizons.steadyFrom().zxid()) {
            add.accept(horizons.all());
        }
        if (bursts.dropped != null) {
            add.accept(bursts.dropped);
        }
        return losses;
    }
}
