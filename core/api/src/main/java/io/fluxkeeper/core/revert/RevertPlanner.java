package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changed paths of a subtree into the writes that revert them: first the deletes, children before parents, and then
 * the creates and updates, parents first. After any prefix of these writes, a new plan finishes the job.
 */
public final class RevertPlanner {
    /** The approximate heap size of a changed znode, without its path, ACLs and data. */
    private static final int NODE_BYTES = 700;

    private static final int ACL_ENTRY_BYTES = 200;

    private final long bytesMax;
    private final long valueBytesMax;
    private final RevertOptions options;
    private final UndoLimits limits;
    private final @Nullable Zxid deletedUpTo;
    private final TreeMap<ZnodePath, PlannedZnode> nodes = new TreeMap<>();
    private final Set<ZnodePath> incomplete = new TreeSet<>();

    /** The paths at or below which whole znodes may be unknown. */
    private final Set<ZnodePath> gaps = new TreeSet<>();

    /** What is left out before any write is planned. */
    private final Map<ZnodePath, String> leftOut = new TreeMap<>();

    private @Nullable Set<ZnodePath> selected;

    /** The paths of {@link RevertOptions#only}. */
    private final Set<ZnodePath> only;

    /** Those paths and their ancestors. */
    private final Set<ZnodePath> towardsOnly = new HashSet<>();

    private Zxid applied = Zxid.ZERO;
    private @Nullable Long restorePointMillis;
    private @Nullable String cursor;
    private long bytes;
    private long valueBytes;

    /**
     * @param bytesMax the limit on the heap for the changed znodes, without their data
     * @param valueBytesMax the limit on the data that the plan holds
     * @param deletedUpTo as in the request for the pages; if present, only the znodes of that deletion are restored
     */
    public RevertPlanner(
            long bytesMax, long valueBytesMax, RevertOptions options, UndoLimits limits, @Nullable Zxid deletedUpTo) {
        this.bytesMax = bytesMax;
        this.valueBytesMax = valueBytesMax;
        this.options = options;
        this.limits = limits;
        this.deletedUpTo = deletedUpTo;
        this.only = new HashSet<>(options.only());
        for (ZnodePath path : only) {
            for (ZnodePath above = path; above != null; above = above.parent()) {
                towardsOnly.add(above);
            }
        }
    }

    /** Whether the plan has room for the values of another page. */
    public boolean wantsValues() {
        return valueBytes < valueBytesMax;
    }

    /**
     * Adds a page of {@code subtree.past}, for which changes were requested.
     *
     * @param withValues whether the page was read with data. A value that is cut or absent is read again when it is written
     * @throws RevertException if the page shows that the subtree cannot be reverted
     */
    public void add(ServerReply.Past page, boolean withValues) {
        applied = page.zxid();
        restorePointMillis = page.restorePointMillis() == null ? restorePointMillis : page.restorePointMillis();
        for (ZnodePath gap : Objects.requireNonNullElse(page.gaps(), List.<ZnodePath>of())) {
            if ((only.isEmpty() || towardsOnly.contains(gap)) && !isExcepted(gap)) {
                incomplete.add(gap);
                gaps.add(gap);
                leftOut.putIfAbsent(
                        gap, "znodes at or below it may be missing, because their past was dropped or purged");
            }
        }
        for (PastEntry entry : page.entries()) {
            ZnodePath missing = page.missing();
            if (missing != null && entry.then() != null) {
                throw failure(
                        ErrorCode.NO_NODE,
                        missing,
                        missing + " does not exist any more: revert that path instead, or create it first");
            }
            if (isWanted(entry) && !isExcepted(entry.path())) {
                add(entry, withValues);
            }
            cursor = entry.status() == PastEntry.Status.KNOWN ? entry.path().value() : cursor;
        }
        options.progress().accept(nodes.size());
    }

    /** An ancestor may be missing or closed, or need its counter raised. */
    private boolean isWanted(PastEntry entry) {
        return only.isEmpty()
                || (entry.status() == PastEntry.Status.NOT_KEPT ? only : towardsOnly).contains(entry.path());
    }

    private boolean isExcepted(ZnodePath path) {
        for (ZnodePath excepted : options.except()) {
            if (excepted.contains(path)) {
                leftOut.put(excepted, "it is left out on request");
                return true;
            }
        }
        return false;
    }

    private void add(PastEntry entry, boolean withValue) {
        ZnodePath path = entry.path();
        if (entry.status() == PastEntry.Status.NOT_KEPT) {
            incomplete.add(path);
            leftOut.put(path, "its past is not kept");
        } else if (entry.status() == PastEntry.Status.DENIED) {
            if (!options.partial()) {
                throw new RevertException(Objects.requireNonNull(entry.failure(applied)));
            }
            leftOut.put(path, "you may not read its past");
        }
        PastZnode then = entry.then();
        bytes += NODE_BYTES + path.value().length() + aclBytes(then) + aclBytes(entry.now());
        if (bytes > bytesMax) {
            throw failure(
                    ErrorCode.REPLY_TOO_LARGE,
                    path,
                    "the list of changed znodes takes more than " + (bytesMax >> 20)
                            + " MiB: give Java a larger heap with -Xmx, or revert smaller subtrees, one at a time");
        }
        nodes.put(
                path,
                then == null
                        ? new PlannedZnode(entry, null)
                        : new PlannedZnode(entry.with(path, then.withData(null)), valueOf(then, withValue)));
    }

    private static long aclBytes(@Nullable PastZnode znode) {
        List<Acl> acl = znode == null ? null : znode.acl();
        return acl == null
                ? 0
                : acl.stream()
                        .mapToLong(entry ->
                                ACL_ENTRY_BYTES + 2L * entry.identity().id().length())
                        .sum();
    }

    private RevertWrite.Value valueOf(PastZnode then, boolean withValue) {
        byte[] data = then.data();
        int length = then.stat().dataLength();
        boolean held = withValue && (data == null || data.length == length);
        valueBytes += held ? length : 0;
        return new RevertWrite.Value(then.stat().mzxid(), length, held, held ? data : null, cursor);
    }

    /** Notes that the deletion to undo may have begun before the past of its subtree does. */
    public void addTruncated(ZnodePath top) {
        incomplete.add(top);
        gaps.add(top);
        leftOut.put(top, "znodes below it may be missing, because the start of the deletion is not kept");
    }

    /** Returns the paths of {@link RevertOptions#only} that no page has accounted for. Call this after the last page. */
    public List<ZnodePath> unmatched() {
        return options.only().stream()
                .filter(path -> !nodes.containsKey(path) && !isLeftOut(path))
                .toList();
    }

    private boolean isLeftOut(ZnodePath path) {
        ZnodePath parent = path.parent();
        return leftOut.containsKey(path) || parent != null && isLeftOut(parent);
    }

    /** Notes that a path of {@link #unmatched} names no znode to restore, so that a typing error is not taken for success. */
    public void addUnknown(ZnodePath path) {
        leftOut.put(
                path,
                (deletedUpTo == null ? "there is no such znode, then or now" : "the deletion did not remove it")
                        + "; check its spelling");
    }

    /** Leaves one znode as it is, but not its descendants. Call this after the last page. */
    public void skip(ZnodePath path, String reason) {
        PlannedZnode node = nodes.get(path);
        if (node != null && node.skipped == null) {
            node.skipped = reason;
        }
        if (!gaps.contains(path)) {
            incomplete.remove(path);
        }
    }

    /** Leaves all other znodes as they are, without counting them as left out. Call this after the last page. */
    public void restrictTo(Set<ZnodePath> paths) {
        selected = paths;
        nodes.keySet().stream().filter(path -> !paths.contains(path)).forEach(path -> skip(path, "it is not selected"));
    }

    private void requireComplete(LongFunction<String> timeFormat) {
        if (!incomplete.isEmpty() && !options.partial()) {
            throw failure(
                    ErrorCode.PAST_INCOMPLETE,
                    incomplete.iterator().next(),
                    "a part of the past is not kept, because it was dropped or purged, at or below "
                            + RevertPlan.names(incomplete)
                            + (restorePointMillis == null
                                    ? ""
                                    : "; the subtree is whole at the restore point "
                                            + timeFormat.apply(restorePointMillis)));
        }
    }

    /** A directory that was deleted later is undeleted only for the sake of its descendants. */
    private void dropLaterDeletes(Zxid upTo) {
        for (Iterator<PlannedZnode> each = nodes.descendingMap().values().iterator(); each.hasNext(); ) {
            PlannedZnode node = each.next();
            PlannedZnode parent = parentOf(node);
            PastEntry.Since since = node.entry.since();
            if (!node.needed
                    && since != null
                    && since.deleted() != null
                    && since.deleted().isAfter(upTo)) {
                each.remove();
            } else if (parent != null) {
                parent.needed = true;
            }
        }
    }

    /** @throws RevertException if a znode cannot be restored */
    public RevertPlan plan(LongFunction<String> timeFormat) {
        requireComplete(timeFormat);
        if (!only.isEmpty()) {
            Set<ZnodePath> reported = new HashSet<>(only);
            reported.addAll(leftOut.keySet());
            restrictTo(only);
            selected = reported;
        } else if (deletedUpTo != null) {
            dropLaterDeletes(deletedUpTo);
        }
        nodes.descendingMap().values().forEach(this::findDeletable);
        nodes.values().forEach(this::decide);
        RevertPlan plan = build(false);
        boolean maySplit = plan.transactions().size() > 1 || options.partial();
        return maySplit && nodes.values().stream().anyMatch(node -> node.createsSequential) ? build(true) : plan;
    }

    private RevertPlan build(boolean maySplit) {
        ZnodeRestorer restorer = new ZnodeRestorer(options, limits, deletedUpTo != null, maySplit, applied);
        leftOut.forEach(restorer::leaveOut);
        nodes.descendingMap().values().stream().filter(node -> node.deletes).forEachOrdered(restorer::delete);
        nodes.values().forEach(restorer::restore);
        if (selected != null) {
            nodes.values().stream()
                    .filter(PlannedZnode::staysForDescendants)
                    .forEach(node -> restorer.leaveOut(
                            node.entry.path(),
                            "it stays, because its descendants are not selected or cannot be deleted"));
            restorer.reportOnly(selected);
        }
        return restorer.plan();
    }

    private @Nullable PlannedZnode parentOf(PlannedZnode node) {
        ZnodePath parent = node.entry.path().parent();
        return parent == null ? null : nodes.get(parent);
    }

    /** A child that is not among the entries is ephemeral, or was created while they were read. Both must stay. */
    private void findDeletable(PlannedZnode node) {
        PastZnode now = node.entry.now();
        node.deletable = (deletedUpTo == null || options.overwrite())
                && node.skipped == null
                && node.entry.status() == PastEntry.Status.KNOWN
                && now != null
                && !now.isEphemeral()
                && now.stat().numChildren() == node.deletableChildren;
        PlannedZnode parent = parentOf(node);
        if (node.deletable && parent != null) {
            parent.deletableChildren++;
        }
    }

    private void decide(PlannedZnode node) {
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        PlannedZnode parent = parentOf(node);
        if (now != null && now.isEphemeral()) {
            node.blocked = "an ephemeral znode is in its place";
        } else if (now == null && node.skipped != null) {
            node.blocked = node.skipped;
        } else if (now == null && (then == null || parent != null && parent.blocked != null)) {
            node.blocked = "its parent is not restored";
        }
        node.deletes = node.deletable
                && now != null
                && (then == null || !then.hasKindOf(now) || parent != null && parent.deletes);
        node.creates = then != null && node.blocked == null && (now == null || node.deletes);
        if (node.creates && parent != null) {
            parent.createdChildren++;
            parent.createsSequential |= node.hasSequentialName();
        }
    }

    private RevertException failure(ErrorCode code, ZnodePath path, String message) {
        return new RevertException(ServerReply.Refused.at(applied, code, path.value(), message));
    }
}
