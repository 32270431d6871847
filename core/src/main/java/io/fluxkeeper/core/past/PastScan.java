package io.fluxkeeper.core.past;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.tree.AncestorGuard;
import io.fluxkeeper.core.tree.Ancestry;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.undo.Horizons;
import io.fluxkeeper.core.undo.Labels;
import io.fluxkeeper.core.undo.Lifetime;
import io.fluxkeeper.core.undo.Moment;
import io.fluxkeeper.core.undo.Tier;
import io.fluxkeeper.core.undo.TierPaths;
import io.fluxkeeper.core.undo.UndoBlock;
import io.fluxkeeper.core.undo.UndoLog;
import io.fluxkeeper.core.undo.UndoRecords;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a subtree's past. The caller feeds it blocks, one at a time, while transactions go on. That is safe because a
 * record only ever moves to a newer block, and because {@link #finish} reads the newest records, the tree and the horizons in one
 * step. The scan keeps the first paths that fit its memory, and leaves the others to the next page.
 */
public final class PastScan implements UndoScan {
    /** A page with more gaps names only the requested path. */
    private static final int GAPS_MAX = 32;

    /** The limit on the heap for the records of one page. It always holds those of one path. */
    private static final long BYTES_MAX = 1 << 20;

    private final UndoLog log;
    private final ZnodeTree tree;
    private final ClientRequest.GetPast request;
    private final PastReader reader;
    private final Cut cut;
    private final PastRange range;
    private final Predicate<String> labels;
    private final TreeMap<String, PathVersions> found = new TreeMap<>();

    /** The blocks to read. Path order lets the scan skip those that lie beyond the page. */
    private final PriorityQueue<UndoBlock> unread =
            new PriorityQueue<>(Comparator.comparing(block -> Labels.prefixOf(block.label)));

    private String lastQueued = "";
    private long bytes;

    /** The key of the first path that is left to the next page; null if all paths fit so far. */
    private @Nullable String end;

    /** The records of the ancestors of the page's first path, by the length of their paths. */
    private final TreeMap<Integer, PathVersions> above = new TreeMap<>();

    private final Gaps purged;

    /** The requested znodes were created before this cut. */
    private final Cut created;

    /** Whether the ancestors of the requested path matter, because they may have closed it since it was deleted. */
    private final boolean checksAncestors;

    private final Predicate<String> scanned;

    /** The latest known timestamp up to the cut, which places a zxid among the restore points. */
    private long cutMillis;

    /**
     * @param now the last applied transaction
     * @param nowMillis its timestamp
     */
    public PastScan(
            UndoLog log, ZnodeTree tree, ClientRequest.GetPast request, PastReader reader, Zxid now, long nowMillis) {
        this.log = log;
        this.tree = tree;
        this.request = request;
        this.reader = reader;
        this.range = new PastRange(request);
        this.labels = Labels.touching(request.path().value(), range.depth());
        PointInTime at = request.at();
        Long millis = at == null ? null : at.timeMillis();
        // Later transactions may still get that timestamp, and all pages must show the same state.
        PointInTime point = at == null || millis != null && millis >= nowMillis ? PointInTime.of(now) : at;
        Horizons horizons = log.horizons();
        this.cut = new Cut(point, horizons == null ? new Moment(now.value() + 1, nowMillis) : horizons.steadyFrom());
        Zxid deletedUpTo = request.deletedUpTo();
        this.created = deletedUpTo == null ? cut : new Cut(PointInTime.of(deletedUpTo), cut.steadyFrom());
        this.purged = Gaps.purged(log);
        this.checksAncestors = needsAncestors();
        this.scanned = checksAncestors ? labels.or(Labels.above(request.path().value())) : labels;
    }

    private boolean needsAncestors() {
        return (request.changed() || !reader.isUnrestricted())
                && !hasSurvived(request.path().value());
    }

    private boolean hasSurvived(String path) {
        Znode now = tree.get(path);
        return now != null && !cut.isBeforeCreationOf(now);
    }

    /** Whether the cut lies before a horizon that the request cannot pass. */
    private boolean isOutOfReach() {
        Horizons horizons = log.horizons();
        return !cut.isWithin(request.partial() && horizons != null ? horizons.all() : limit().moment());
    }

    private void noteTime(Moment transaction) {
        if (!cut.isBefore(transaction) && transaction.zxid() >= cut.steadyFrom().zxid()) {
            cutMillis = Math.max(cutMillis, transaction.timeMillis());
        }
    }

    @Override
    public @Nullable UndoBlock nextBlock() {
        if (request.at() == null || isOutOfReach()) {
            return null;
        }
        Map<Tier, Boolean> relevant = new EnumMap<>(Tier.class);
        for (UndoBlock block : log.blocksAfter(lastQueued)) {
            noteTime(block.last);
            if (cut.isBefore(block.last)
                    && relevant.computeIfAbsent(block.tier, this::hasRecordsIn)
                    && scanned.test(block.label)
                    && !range.startsAfter(Labels.prefixOf(block.label))) {
                unread.add(block);
            }
        }
        lastQueued = log.lastKey();
        for (UndoBlock block; (block = unread.poll()) != null; ) {
            if (!isBeyondPage(Labels.prefixOf(block.label)) && log.has(block.key())) {
                return block;
            }
        }
        return null;
    }

    private boolean hasRecordsIn(Tier tier) {
        TierPaths paths = log.tiers().pathsOf(tier);
        return paths == null || paths.hasAny(cut::isBefore, scanned);
    }

    private boolean isBeyondPage(String key) {
        return end != null && key.compareTo(end) >= 0;
    }

    @Override
    public void read(byte[] row) {
        read(UndoBlock.recordsOf(row));
    }

    private void read(UndoRecords records) {
        while (records.next()) {
            noteTime(records.replaced());
            if (!cut.isBefore(records.replaced())) {
                continue;
            }
            String path = records.path();
            boolean inside = range.contains(path);
            if (inside
                    ? range.isAboveStart(path)
                    : checksAncestors && PastRange.isAtOrBelow(request.path().value(), path)) {
                addTo(above.computeIfAbsent(path.length(), length -> new PathVersions()), records);
            } else if (inside) {
                String key = Labels.keyOf(path);
                if (range.isAfterStart(key)
                        && !isBeyondPage(key)
                        && records.replaced().zxid() > purged.lostUpTo(path)) {
                    add(key, records);
                }
            }
        }
    }

    private void addTo(PathVersions versions, UndoRecords record) {
        Znode znode = record.znode();
        noteTime(new Moment(znode.mzxid().value(), znode.mtime()));
        boolean wanted = !created.isBeforeCreationOf(znode)
                && (request.deletedUpTo() == null || !znode.isSameZnodeAs(tree.get(record.path())));
        versions.add(znode, record, wanted, reader);
    }

    private void add(String key, UndoRecords record) {
        PathVersions versions = found.get(key);
        if (versions == null) {
            versions = new PathVersions();
            found.put(key, versions);
        } else {
            bytes -= key.length() + versions.bytes();
        }
        addTo(versions, record);
        bytes += key.length() + versions.bytes();
        while (bytes > BYTES_MAX && found.size() > 1) {
            Map.Entry<String, PathVersions> left = found.pollLastEntry();
            bytes -= left.getKey().length() + left.getValue().bytes();
            end = left.getKey();
        }
    }

    private Horizons.Limit limit() {
        Horizons horizons = log.horizons();
        Moment start = cut.steadyFrom();
        return horizons == null
                ? new Horizons.Limit(new Moment(start.zxid() - 1, start.timeMillis()), null)
                : horizons.of(labels);
    }

    @Override
    public boolean isOutdated() {
        Horizons horizons = log.horizons();
        return horizons != null && !horizons.steadyFrom().equals(cut.steadyFrom())
                || checksAncestors != needsAncestors()
                || !purged.isSameAs(Gaps.purged(log));
    }

    @Override
    public ServerReply finish(Zxid applied, int replyBytesMax) {
        ZnodePath top = request.path();
        if (UndoLog.isSystem(top.value())) {
            return Refused.at(
                    applied,
                    ErrorCode.BAD_ARGUMENTS,
                    top.value(),
                    "the past of /zookeeper and its descendants is not kept");
        }
        PastReach reach = reachOf(log.tiers().raise(limit(), tier -> tier != Tier.FLEETING_VALUES, labels));
        if (request.at() == null) {
            return new ServerReply.Past(applied, cut.point(), List.of(), null, withRestorePoints(reach), null);
        }
        read(log.openRecords());
        Gaps gaps =
                cut.isWithin(limit().moment()) && isProvenWhole() ? new Gaps(Map.of()) : Gaps.after(cut, log, labels);
        if (isOutOfReach() || !gaps.isEmpty() && !request.partial()) {
            return tooOld(applied, reach);
        }
        if (checksAncestors && isClosedFromAbove()) {
            return Refused.at(
                    applied,
                    ErrorCode.NO_AUTH,
                    top.value(),
                    "permission denied: an ancestor of " + top + " has got an ACL since then that does not grant READ");
        }
        if (above.tailMap(top.value().length()).values().stream().anyMatch(versions -> !versions.readable)
                || !range.mayContinue(tree, reader)) {
            return Refused.at(
                    applied,
                    ErrorCode.NO_AUTH,
                    top.value(),
                    "permission denied: an ACL in " + top + " has changed during the read");
        }
        PastPage builder = new PastPage(tree, request, reader, cut, created, range, gaps, new HashMap<>(above));
        if (!builder.mayContinueBelow()) {
            return tooOld(applied, reach);
        }
        ServerReply reply = builder.build(found, end, applied, reach, replyBytesMax);
        return reply instanceof ServerReply.Past page ? withGaps(page, gaps) : reply;
    }

    /** Applies the {@link AncestorGuard} to the current ancestors, and to the versions of them that the records show. */
    private boolean isClosedFromAbove() {
        String top = request.path().value();
        PathVersions own = found.getOrDefault(Labels.keyOf(top), above.get(top.length()));
        if (own == null || own.last == null) {
            return false;
        }
        Gaps gaps = Gaps.after(cut, log, scanned);
        AncestorGuard guard = new AncestorGuard(
                AccessRules.isWorldReadable(own.last.acl()),
                ancestor -> versionsOf(ancestor).everReadable || gaps.lostUpTo(ancestor) > 0);
        String path = Ancestry.firstMissing(tree, top);
        while (path.length() > 1) {
            path = ZnodeTree.parentOf(path);
            if (wasClosed(path, guard)) {
                return true;
            } else if (hasSurvived(path)) {
                break;
            }
        }
        return above.subMap(path.length(), top.length()).keySet().stream()
                .anyMatch(length -> wasClosed(top.substring(0, length), guard));
    }

    private PathVersions versionsOf(String ancestor) {
        return above.getOrDefault(ancestor.length(), new PathVersions());
    }

    private boolean wasClosed(String ancestor, AncestorGuard guard) {
        Znode now = tree.get(ancestor);
        return (!versionsOf(ancestor).readable || now != null && !reader.may(Acl.READ, now))
                && guard.isHiddenBy(ancestor);
    }

    private ServerReply.Past withGaps(ServerReply.Past page, Gaps gaps) {
        if (gaps.isEmpty() && page.entries().stream().noneMatch(entry -> entry.status() == PastEntry.Status.NOT_KEPT)) {
            return page;
        }
        List<ZnodePath> paths = gaps.directories()
                .map(directory -> Objects.requireNonNull(visible(directory)))
                .distinct()
                .limit(GAPS_MAX + 1)
                .sorted()
                .toList();

        return new ServerReply.Past(
                page.zxid(),
                page.at(),
                page.entries(),
                page.next(),
                page.reach(),
                page.missing(),
                paths.isEmpty() ? null : paths.size() > GAPS_MAX ? List.of(request.path()) : paths,
                restorePoint(),
                null,
                null);
    }

    private PastReach withRestorePoints(PastReach reach) {
        List<PastReach.RestorePoints> points = Lifetime.periodic().stream()
                .map(period -> new PastReach.RestorePoints(period.periodMillis, firstPointOf(period)))
                .filter(series -> series.fromMillis() < reach.timeMillis())
                .toList();
        return new PastReach(reach.zxid(), reach.timeMillis(), reach.limitedBy(), points.isEmpty() ? null : points);
    }

    /** The earliest restore point of this period at which the subtree is whole. */
    private long firstPointOf(Lifetime period) {
        Moment horizon = log.tiers()
                .raise(limit(), tier -> tier.lifetime.compareTo(period) >= 0, labels)
                .moment();
        return period.pointFrom(cut.earliestMillis(horizon));
    }

    private PastReach reachOf(Horizons.Limit limit) {
        return new PastReach(
                new Zxid(limit.moment().zxid()), cut.earliestMillis(limit.moment()), visible(limit.directory()));
    }

    /** Whether the read is of one znode that has existed ever since with its first ACL, so that no dropped record can be about it. */
    private boolean isProvenWhole() {
        Znode top = tree.get(request.path().value());
        return top != null
                && !cut.isBeforeCreationOf(top)
                && top.aversion() == 0
                && (range.depth() == 0 || top.creates() == 0);
    }

    /** The latest restore point before the requested time at which the subtree is whole; null if there is none. */
    private @Nullable Long restorePoint() {
        long millis = Objects.requireNonNullElse(cut.point().timeMillis(), cutMillis) - 1;
        Long latest = null;
        for (Lifetime period : Lifetime.periodic()) {
            if (period.pointUpTo(millis) >= firstPointOf(period)) {
                latest = period.pointUpTo(millis);
            }
        }
        return latest;
    }

    /** Returns the deepest part of a directory's path that the client gave or could list, since a label may contain secret names. */
    private @Nullable ZnodePath visible(@Nullable String directory) {
        if (directory == null) {
            return null;
        }
        ZnodePath shown = request.path();
        if (!shown.contains(new ZnodePath(directory))) {
            return shown;
        }
        if (reader.isUnrestricted()) {
            return new ZnodePath(directory);
        }
        for (String name : directory.substring(shown.value().length()).split("/")) {
            Znode parent = tree.get(shown.value());
            if (name.isEmpty()) {
                continue;
            } else if (parent == null
                    || !reader.may(Acl.READ, parent)
                    || tree.get(shown.child(name).value()) == null) {
                break;
            }
            shown = shown.child(name);
        }
        return shown;
    }

    private Refused tooOld(Zxid applied, PastReach reach) {
        ZnodePath top = request.path();
        String why = reach.limitedBy() == null
                ? ""
                : ", because older versions at or below " + reach.limitedBy() + " were dropped or purged";

        return new Refused(
                applied,
                ErrorCode.PAST_INCOMPLETE,
                top.value(),
                "the past of " + top + " reaches back only to zxid " + reach.zxid() + why,
                null,
                reach.timeMillis(),
                restorePoint(),
                null);
    }
}
