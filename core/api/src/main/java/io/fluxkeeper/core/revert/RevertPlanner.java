package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changed paths of a subtree into the writes that revert them: first the deletes, children before parents, and then
 * the creates and updates, parents first. After any prefix of these writes, a new plan finishes the job.
 */
public final class RevertPlanner {
    /** The approximate heap size of a changed znode, without its path, ACLs and data. */
    private static final int NODE_BYTES = 700;

    private static final int ACL_ENTRY_BYTES = 200;
    private static final Pattern SEQUENTIAL = Pattern.compile("[0-9]{10}$");

    private final long bytesMax;
    private final long valueBytesMax;
    private final RevertOptions options;
    private final UndoLimits limits;
    private final @Nullable Zxid deletedUpTo;
    private final TreeMap<ZnodePath, Node> nodes = new TreeMap<>();
    private final Set<ZnodePath> incomplete = new TreeSet<>();
    private RevertWarnings warnings = new RevertWarnings();

    /** The reason for each path that is not restored. */
    private final Map<ZnodePath, String> leftOut = new TreeMap<>();

    private Zxid applied = Zxid.ZERO;
    private @Nullable Long restorePointMillis;
    private @Nullable String cursor;
    private long bytes;
    private long valueBytes;

    /** Between two transactions, a program could be given the name of a sequential child that is not back yet. */
    private boolean maySplit;

    private static final class Node {
        final PastEntry entry;
        final RevertWrite.@Nullable Value value;

        /** The current children that could be deleted with their subtrees. */
        int deletableChildren;

        /** The children that the revert creates. Each raises this znode's counter by one. */
        int createdChildren;

        /** Whether any of those children has a sequential name. */
        boolean createsSequential;

        boolean deletable;
        boolean deletes;
        boolean creates;

        /** Whether a descendant is undeleted. */
        boolean needed;

        /** Why neither this znode nor its descendants can be created; null if they can. */
        @Nullable String blocked;

        Node(PastEntry entry, RevertWrite.@Nullable Value value) {
            this.entry = entry;
            this.value = value;
        }
    }

    /**
     * @param bytesMax the limit on the heap for the changed znodes, without their data
     * @param valueBytesMax the limit on the data that the plan holds
     * @param deletedUpTo as in the request for the pages; if present, only missing znodes are restored
     */
    public RevertPlanner(
            long bytesMax, long valueBytesMax, RevertOptions options, UndoLimits limits, @Nullable Zxid deletedUpTo) {
        this.bytesMax = bytesMax;
        this.valueBytesMax = valueBytesMax;
        this.options = options;
        this.limits = limits;
        this.deletedUpTo = deletedUpTo;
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
            if (!isExcepted(gap)) {
                incomplete.add(gap);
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
            if (!isExcepted(entry.path())) {
                add(entry, withValues);
            }
            cursor = entry.status() == PastEntry.Status.KNOWN ? entry.path().value() : cursor;
        }
        options.progress().accept(nodes.size());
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
                        ? new Node(entry, null)
                        : new Node(entry.with(path, then.withData(null)), valueOf(then, withValue)));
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
        leftOut.put(top, "znodes below it may be missing, because the start of the deletion is not kept");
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
        for (Iterator<Node> each = nodes.descendingMap().values().iterator(); each.hasNext(); ) {
            Node node = each.next();
            Node parent = parentOf(node);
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
        if (deletedUpTo != null) {
            dropLaterDeletes(deletedUpTo);
        }
        nodes.descendingMap().values().forEach(this::findDeletable);
        nodes.values().forEach(this::decide);
        RevertPlan plan = build();
        maySplit = plan.transactions().size() > 1 || options.partial();
        return maySplit && nodes.values().stream().anyMatch(node -> node.createsSequential) ? build() : plan;
    }

    private static boolean isSequential(ZnodePath path) {
        return SEQUENTIAL.matcher(path.name()).find();
    }

    private RevertPlan build() {
        warnings = new RevertWarnings();
        RevertWrites writes = new RevertWrites();
        nodes.descendingMap().forEach((path, node) -> {
            if (node.deletes) {
                writes.add(path, node.entry.now(), List.of(new Operation.Delete(path, Operation.ANY_VERSION)), null);
            }
        });
        List<RevertStep> steps = new ArrayList<>();
        for (Node node : nodes.values()) {
            RevertStep step = restore(node, writes);
            if (step != null) {
                steps.add(step);
            }
        }
        leftOut.forEach((path, reason) -> steps.add(kept(path, reason)));
        steps.sort(Comparator.comparing(RevertStep::path));
        return new RevertPlan(
                List.copyOf(steps),
                writes.pack(limits.requestBytesMax()),
                writes.code(),
                List.copyOf(leftOut.keySet()),
                warnings.texts());
    }

    private @Nullable Node parentOf(Node node) {
        ZnodePath parent = node.entry.path().parent();
        return parent == null ? null : nodes.get(parent);
    }

    /** A child that is not among the entries is ephemeral, or was created while they were read. Both must stay. */
    private void findDeletable(Node node) {
        PastZnode now = node.entry.now();
        node.deletable = deletedUpTo == null
                && node.entry.status() == PastEntry.Status.KNOWN
                && now != null
                && !now.isEphemeral()
                && now.stat().numChildren() == node.deletableChildren;
        Node parent = parentOf(node);
        if (node.deletable && parent != null) {
            parent.deletableChildren++;
        }
    }

    private void decide(Node node) {
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        Node parent = parentOf(node);
        if (now != null && now.isEphemeral()) {
            node.blocked = "an ephemeral znode is in its place";
        } else if (now == null && (then == null || parent != null && parent.blocked != null)) {
            node.blocked = "its parent is not restored";
        }
        node.deletes = node.deletable
                && now != null
                && (then == null || !then.hasKindOf(now) || parent != null && parent.deletes);
        node.creates = then != null && node.blocked == null && (now == null || node.deletes);
        if (node.creates && parent != null) {
            parent.createdChildren++;
            parent.createsSequential |= isSequential(node.entry.path());
        }
    }

    /** Adds the writes that restore the znode. Returns null if the znode is as it was. */
    private @Nullable RevertStep restore(Node node, RevertWrites writes) {
        ZnodePath path = node.entry.path();
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        if (node.entry.status() != PastEntry.Status.KNOWN) {
            return null;
        } else if (node.blocked != null) {
            leftOut.put(path, node.blocked);
            return null;
        } else if (then == null && node.deletes) {
            warnings.deletes(path);
            return new RevertStep(path, RevertStep.Action.DELETE, false, false, null);
        } else if (then == null) {
            return kept(path, "it has descendants that are ephemeral, left out or just created");
        } else if (deletedUpTo != null && now != null) {
            return keepSuccessor(node, then, now, writes);
        }
        return node.creates || now == null ? create(node, then, writes) : update(node, then, now, writes);
    }

    /** A znode that was created again stays as it is, but must not give out the names of its undeleted children. */
    private @Nullable RevertStep keepSuccessor(Node node, PastZnode then, PastZnode now, RevertWrites writes) {
        ZnodePath path = node.entry.path();
        List<String> notes = new ArrayList<>();
        List<Operation> operations = new ArrayList<>();
        if (!node.entry.sameData() && isSequential(path)) {
            leftOut.put(path, "its sequential name is in use again, with other data");
        } else if (node.entry.differs()) {
            notes.add("it was created again, and keeps its new data and ACL");
        }
        if (node.createdChildren > 0) {
            raiseCounter(node, then, now.sequence(), operations, notes);
        }
        if (operations.isEmpty()) {
            return notes.isEmpty() ? null : kept(path, String.join("; ", notes));
        }
        writes.add(path, null, operations, null);
        return new RevertStep(path, RevertStep.Action.UPDATE, false, false, joined(notes));
    }

    private static int versionOf(PastEntry entry, PastZnode then) {
        PastEntry.Since since = entry.since();
        return since == null ? then.stat().version() : since.version();
    }

    private boolean restoresVersions() {
        return limits.semanticsVersion() >= SemanticsVersion.RESTORED_VERSIONS;
    }

    /** Adds the operation that gives a created znode the versions that its path has had. */
    private void raiseVersions(PastEntry entry, PastZnode then, List<Operation> operations) {
        PastZnode now = entry.now();
        PastEntry.Since since = entry.since();
        int version =
                Math.max(versionOf(entry, then), now == null ? 0 : now.stat().version() + 1);
        int aversion = Math.max(
                since == null ? 0 : since.aversion(),
                now == null ? 0 : now.stat().aversion());
        if (restoresVersions() && (version > 0 || aversion > 0)) {
            operations.add(new RecipeOperation.Versions(entry.path(), version, aversion));
        } else if (version > 0) {
            warnings.lowersVersion(entry.path());
        }
    }

    /** Adds the operations that restore the data of an existing znode, and the version if it was created again. */
    private void setData(PastEntry entry, PastZnode then, PastZnode now, List<Operation> operations) {
        int version = versionOf(entry, then);
        boolean createdAgain = !then.stat().czxid().equals(now.stat().czxid());
        boolean behind = createdAgain && version > now.stat().version();
        if (!entry.sameData() || behind && restoresVersions()) {
            operations.add(new Operation.SetData(entry.path(), null, Operation.ANY_VERSION));
        }
        if (behind && restoresVersions()) {
            operations.add(new RecipeOperation.Versions(entry.path(), version, 0));
        } else if (behind && version > now.stat().version() + operations.size()) {
            warnings.lowersVersion(entry.path());
        }
        if (createdAgain && !entry.sameData()) {
            warnings.deletes(entry.path());
        }
        if (entry.since() != null && entry.since().increased()) {
            warnings.lowersNumber(entry.path());
        }
    }

    private static RevertStep kept(ZnodePath path, String reason) {
        return new RevertStep(path, RevertStep.Action.KEEP, false, false, reason);
    }

    private RevertStep create(Node node, PastZnode then, RevertWrites writes) {
        ZnodePath path = node.entry.path();
        List<String> notes = new ArrayList<>();
        List<Acl> acl = requireWritable(node.entry, aclFor(node.entry, then, notes));
        CreateMode mode = then.container() ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation.Create(path.value(), null, mode, RestoredAcl.forRequest(acl), then.ttlMillis()));
        raiseVersions(node.entry, then, operations);
        raiseCounter(node, then, 0, operations, notes);
        writes.add(
                path, null, node.entry.admin() ? operations : RestoredAcl.withTemporaryAdmin(operations), node.value);
        return new RevertStep(
                path, node.deletes ? RevertStep.Action.REPLACE : RevertStep.Action.CREATE, false, false, joined(notes));
    }

    private @Nullable RevertStep update(Node node, PastZnode then, PastZnode now, RevertWrites writes) {
        PastEntry entry = node.entry;
        List<String> notes = new ArrayList<>();
        List<Operation> operations = new ArrayList<>();
        if (!then.hasKindOf(now)) {
            notes.add("it keeps its kind, because it has ephemeral descendants");
        }
        setData(entry, then, now, operations);
        boolean setsData = !operations.isEmpty();
        if (!then.stat().czxid().equals(now.stat().czxid())) {
            raiseCounter(node, then, now.sequence(), operations, notes);
        }
        List<Acl> acl = aclFor(entry, then, notes);
        boolean setsAcl = !RestoredAcl.explicit(now.acl()).equals(acl);
        if (setsAcl) {
            // The other writes need permissions, so an ACL that only adds some comes first, and any other comes last.
            int position = RestoredAcl.isWithin(RestoredAcl.explicit(now.acl()), acl) ? 0 : operations.size();
            operations.add(
                    position,
                    new Operation.SetAcl(
                            entry.path(), RestoredAcl.forRequest(requireWritable(entry, acl)), Operation.ANY_VERSION));
        }
        if (operations.isEmpty()) {
            return notes.isEmpty() ? null : kept(entry.path(), String.join("; ", notes));
        }
        writes.add(entry.path(), now, operations, setsData ? node.value : null);
        return new RevertStep(entry.path(), RevertStep.Action.UPDATE, setsData, setsAcl, joined(notes));
    }

    private List<Acl> aclFor(PastEntry entry, PastZnode then, List<String> notes) {
        List<Acl> old = RestoredAcl.explicit(then.acl());
        List<Acl> acl = options.reopen() ? old : RestoredAcl.strictest(entry, then);
        if (acl == null) {
            // Keeping the new ACL is no safe choice either: it may be the accident that has exposed the znode.
            throw failure(
                    ErrorCode.INVALID_ACL,
                    entry.path(),
                    "the ACL of " + entry.path() + " has changed, and both the old and the new one grant"
                            + " permissions that the other does not: use the option to reopen znodes, which restores the old ACLs exactly");
        }
        if (!old.equals(acl)) {
            notes.add("its old ACL is not restored, because it grants permissions that were taken away since");
        }
        return acl;
    }

    private List<Acl> requireWritable(PastEntry entry, List<Acl> acl) {
        ZnodePath path = entry.path();
        if (!entry.admin() && RestoredAcl.hasDigests(acl)) {
            throw failure(
                    ErrorCode.NO_AUTH,
                    path,
                    "permission denied: restoring the ACL of " + path + " needs the ADMIN permission on it");
        }
        return acl;
    }

    /** Makes the counter reach its old value by the time the children are back, so that no sequential name is given out twice. */
    private void raiseCounter(Node node, PastZnode then, int current, List<Operation> operations, List<String> notes) {
        boolean atOnce =
                maySplit && node.createsSequential && then.sequence() < Integer.MAX_VALUE - node.createdChildren;
        long next = (long) then.sequence() - (atOnce ? 0 : node.createdChildren);
        if (next <= current) {
            return;
        }
        if (node.entry.admin() || node.creates) {
            operations.add(new RecipeOperation.Sequence(node.entry.path(), (int) next));
        } else if (node.createsSequential) {
            leftOut.put(
                    node.entry.path(),
                    "its sequential names may be given out twice, because restoring its counter needs the ADMIN permission");
        } else {
            notes.add("its counter of sequential children is not restored, because that needs the ADMIN permission");
        }
    }

    private static @Nullable String joined(List<String> notes) {
        return notes.isEmpty() ? null : String.join("; ", notes);
    }

    private RevertException failure(ErrorCode code, ZnodePath path, String message) {
        return new RevertException(ServerReply.Refused.at(applied, code, path.value(), message));
    }
}
