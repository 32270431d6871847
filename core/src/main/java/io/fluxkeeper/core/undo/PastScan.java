package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds one page of a subtree's past. The caller feeds it blocks, one at a time, while transactions go on. That is safe because a
 * record only ever moves to a newer block, and because {@link #finish} reads the newest records, the tree and the horizons in one
 * step. The scan keeps the first paths that fit its memory, and leaves the others to the next page.
 */
public final class PastScan {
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

    /** Whether the client has lost access to an ancestor of the path at which this page continues. */
    private boolean deniedAbove;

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
        Horizons horizons = log.horizons;
        this.cut = new Cut(point, horizons == null ? new Moment(now.value() + 1, nowMillis) : horizons.steadyFrom());
    }

    /** Returns the next block for {@link #read}; null if it is time to {@link #finish}. */
    public @Nullable UndoBlock nextBlock() {
        if (request.at() == null || !cut.isWithin(limit().moment())) {
            return null;
        }
        Map<Tier, Boolean> relevant = new EnumMap<>(Tier.class);
        for (UndoBlock block : log.blocks.after(lastQueued)) {
            if (cut.isBefore(block.last)
                    && relevant.computeIfAbsent(block.tier, this::hasRecordsIn)
                    && labels.test(block.label)
                    && !range.startsAfter(Labels.prefixOf(block.label))) {
                unread.add(block);
            }
        }
        lastQueued = log.blocks.lastKey();
        for (UndoBlock block; (block = unread.poll()) != null; ) {
            if (!isBeyondPage(Labels.prefixOf(block.label)) && log.has(block.key())) {
                return block;
            }
        }
        return null;
    }

    private boolean hasRecordsIn(Tier tier) {
        TierPaths paths = log.retention.pathsOf(tier);
        return paths == null || paths.hasAfter(cut, labels);
    }

    private boolean isBeyondPage(String key) {
        return end != null && key.compareTo(end) >= 0;
    }

    /** Reads the row of the block that {@link #nextBlock} returned. */
    public void read(byte[] row) {
        read(UndoBlock.recordsOf(row));
    }

    private void read(UndoRecords records) {
        while (records.next()) {
            if (!cut.isBefore(records.replaced()) || !range.contains(records.path())) {
                continue;
            }
            String key = Labels.keyOf(records.path());
            if (range.isAboveStart(records.path())) {
                deniedAbove |= !reader.may(Acl.READ, records.znode());
            } else if (range.isAfterStart(key) && !isBeyondPage(key)) {
                add(key, records);
            }
        }
    }

    private void add(String key, UndoRecords record) {
        PathVersions versions = found.get(key);
        if (versions == null) {
            versions = new PathVersions();
            found.put(key, versions);
        } else {
            bytes -= key.length() + versions.bytes();
        }
        versions.add(record.znode(), record.replaced().zxid(), cut, reader);
        bytes += key.length() + versions.bytes();
        while (bytes > BYTES_MAX && found.size() > 1) {
            Map.Entry<String, PathVersions> left = found.pollLastEntry();
            bytes -= left.getKey().length() + left.getValue().bytes();
            end = left.getKey();
        }
    }

    private Horizons.Limit limit() {
        Horizons horizons = log.horizons;
        Moment start = cut.steadyFrom();
        return horizons == null
                ? new Horizons.Limit(new Moment(start.zxid() - 1, start.timeMillis()), null)
                : horizons.of(labels);
    }

    /** Whether the meaning of timestamps has changed since the scan began, so that it must start again. */
    public boolean isOutdated() {
        Horizons horizons = log.horizons;
        return horizons != null && !horizons.steadyFrom().equals(cut.steadyFrom());
    }

    /** Returns the page or the error. Call in the same step as a {@link #nextBlock} that returned null. */
    public ServerReply finish(Zxid applied, int replyBytesMax) {
        ZnodePath top = request.path();
        if (UndoLog.isSystem(top.value())) {
            return Refused.at(
                    applied,
                    ErrorCode.BAD_ARGUMENTS,
                    top.value(),
                    "the past of /zookeeper and its descendants is not kept");
        }
        PastReach reach = reachOf(log.retention.raise(limit(), tier -> tier != Tier.FLEETING_VALUES, labels));
        if (request.at() == null) {
            return new ServerReply.Past(applied, cut.point(), List.of(), null, reach, null);
        }
        read(log.open.records());
        if (!cut.isWithin(limit().moment())
                || !isProvenWhole() && !cut.isWithin(limitOfZnodes().moment())) {
            return tooOld(applied, reach);
        }
        if (deniedAbove || !range.mayContinue(tree, reader)) {
            return Refused.at(
                    applied,
                    ErrorCode.NO_AUTH,
                    top.value(),
                    "permission denied: an ACL in " + top + " has changed during the read");
        }
        return new PastPage(tree, request, reader, cut, range).build(found, end, applied, reach, replyBytesMax);
    }

    private PastReach reachOf(Horizons.Limit limit) {
        return new PastReach(
                new Zxid(limit.moment().zxid()), cut.earliestMillis(limit.moment()), visible(limit.directory()));
    }

    /** The horizon of the deletes and ACL changes that matter at the cut. A missing value shows in its own entry. */
    private Horizons.Limit limitOfZnodes() {
        Lifetime needed = Lifetime.neededAt(cut.point());
        return log.retention.raise(
                limit(), tier -> !tier.holdsValues() && tier.lifetime.compareTo(needed) >= 0, labels);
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
    private @Nullable Instant restorePoint() {
        Long millis = cut.point().timeMillis();
        Instant latest = null;
        for (Lifetime period : Lifetime.periodic()) {
            Moment horizon = log.retention
                    .raise(limit(), tier -> tier.lifetime.compareTo(period) >= 0, labels)
                    .moment();
            if (millis != null && period.pointUpTo(millis) >= cut.earliestMillis(horizon)) {
                latest = Instant.ofEpochMilli(period.pointUpTo(millis));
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
        Instant whole = restorePoint();
        why += whole == null ? "" : "; it is whole at the restore point " + whole;
        return new Refused(
                applied,
                ErrorCode.PAST_INCOMPLETE,
                top.value(),
                "the past of " + top + " reaches back only to zxid " + reach.zxid() + why,
                null,
                reach.timeMillis(),
                null,
                null);
    }
}
