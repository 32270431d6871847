package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.UndoLimits;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the writes for each znode of a plan. A znode that does not get its data, ACL, kind and counter back counts as left out. */
final class ZnodeRestorer {
    private final RevertOptions options;
    private final UndoLimits limits;
    private final boolean undeletes;
    private final boolean maySplit;
    private final Zxid applied;
    private final RevertWrites writes = new RevertWrites();
    private final RevertWarnings warnings = new RevertWarnings();
    private final Map<ZnodePath, RevertStep> steps = new TreeMap<>();
    private final Map<ZnodePath, LeftOut> leftOut = new TreeMap<>();

    /** @param maySplit whether a program could be given the name of a sequential child between two transactions, before it is back */
    ZnodeRestorer(RevertOptions options, UndoLimits limits, boolean undeletes, boolean maySplit, Zxid applied) {
        this.options = options;
        this.limits = limits;
        this.undeletes = undeletes;
        this.maySplit = maySplit;
        this.applied = applied;
    }

    RevertPlan plan() {
        leftOut.forEach((path, left) -> {
            RevertStep step =
                    steps.getOrDefault(path, new RevertStep(path, RevertStep.Action.KEEP, false, false, null));
            String note = step.note() == null ? left.reason() : step.note() + "; " + left.reason();
            steps.put(path, new RevertStep(path, step.action(), step.data(), step.acl(), note));
        });
        return new RevertPlan(
                List.copyOf(steps.values()),
                writes.pack(limits.requestBytesMax()),
                writes.code(),
                List.copyOf(leftOut.keySet()),
                warnings.texts(),
                List.copyOf(leftOut.values()));
    }

    /** Forgets which other znodes are left out. Every write keeps its step. */
    void reportOnly(Set<ZnodePath> paths) {
        leftOut.keySet().retainAll(paths);
        steps.values().removeIf(step -> step.action() == RevertStep.Action.KEEP && !paths.contains(step.path()));
    }

    void leaveOut(ZnodePath path, String reason) {
        leaveOut(new LeftOut(path, reason));
    }

    private void leaveOut(LeftOut left) {
        leftOut.merge(left.path(), left, LeftOut::and);
    }

    private void addStep(ZnodePath path, RevertStep.Action action, @Nullable String note) {
        steps.put(path, new RevertStep(path, action, false, false, note));
    }

    void delete(PlannedZnode node) {
        ZnodePath path = node.entry.path();
        writes.add(path, node.entry.now(), List.of(new Operation.Delete(path, Operation.ANY_VERSION)), null);
    }

    /** Adds the writes that restore the znode, apart from its {@link #delete}. */
    void restore(PlannedZnode node) {
        ZnodePath path = node.entry.path();
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        if (node.entry.status() != PastEntry.Status.KNOWN) {
            return;
        }
        if (node.blocked != null) {
            leaveOut(path, node.blocked);
        } else if (node.skipped != null) {
            skip(node, node.skipped);
        } else if (then == null && node.deletes) {
            warnings.deletes(path);
            addStep(path, RevertStep.Action.DELETE, null);
        } else if (then == null) {
            addStep(path, RevertStep.Action.KEEP, "it has descendants that are ephemeral, left out or just created");
        } else if (node.creates || now == null) {
            create(node, then);
        } else if (undeletes && !options.overwrite()) {
            keepSuccessor(node, then, now);
        } else {
            update(node, then, now);
        }
    }

    private void skip(PlannedZnode node, String reason) {
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        if (then != null && now != null && node.createdChildren > 0 && isCreatedAgain(then, now)) {
            raiseOnlyCounter(node, then, now);
        } else if (then != null && now != null && isCreatedAgain(then, now) && then.sequence() > now.sequence()) {
            leaveOut(node.entry.path(), reason);
        }
        if (node.entry.differs()
                || then != null
                        && now != null
                        && then.stat().version() > now.stat().version()) {
            leaveOut(node.entry.path(), reason);
        }
    }

    private static boolean isCreatedAgain(PastZnode then, PastZnode now) {
        return !then.stat().czxid().equals(now.stat().czxid());
    }

    /** Tools differ in whether they create a directory with null or with empty data. */
    private static boolean areEmpty(PastZnode then, PastZnode now) {
        return then.stat().dataLength() == 0 && now.stat().dataLength() == 0;
    }

    /** A znode that was created again keeps its data, ACL and kind. It gets its counter back, which overwrites nothing. */
    private void keepSuccessor(PlannedZnode node, PastZnode then, PastZnode now) {
        List<String> differences = new ArrayList<>();
        if (!node.entry.sameData() && !areEmpty(then, now)) {
            differences.add("other data");
        }
        if (!RestoredAcl.isSame(then.acl(), now.acl())) {
            differences.add("another ACL");
        }
        if (!then.hasKindOf(now)) {
            differences.add("another kind");
        }
        boolean behind = then.stat().version() > now.stat().version();
        if (differences.isEmpty() && (behind || !node.entry.sameData())) {
            update(node, then, now); // raises the version, or restores null or empty data, and so overwrites nothing
            return;
        }
        if (!differences.isEmpty()) {
            leaveOut(new LeftOut(
                    node.entry.path(),
                    (node.hasSequentialName() ? "its sequential name is in use again" : "it was created again")
                            + ", with " + String.join(" and ", differences),
                    true,
                    !Acls.explicit(then.acl()).equals(RestoredAcl.strictest(node.entry, then))));
        }
        raiseOnlyCounter(node, then, now);
    }

    private void raiseOnlyCounter(PlannedZnode node, PastZnode then, PastZnode now) {
        List<Operation> operations = new ArrayList<>();
        raiseCounter(node, then, now.sequence(), operations);
        if (!operations.isEmpty()) {
            writes.add(node.entry.path(), null, operations, null);
            addStep(node.entry.path(), RevertStep.Action.UPDATE, null);
        }
    }

    private static int versionOf(PastEntry entry, PastZnode then) {
        PastEntry.Since since = entry.since();
        return since == null ? then.stat().version() : since.version();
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
        if (version > 0 || aversion > 0) {
            operations.add(new RecipeOperation.Versions(entry.path(), version, aversion));
        }
    }

    /** Adds the operations that restore the data of an existing znode, and the version if it was created again. */
    private void setData(PastEntry entry, PastZnode then, PastZnode now, List<Operation> operations) {
        int version = versionOf(entry, then);
        boolean createdAgain = isCreatedAgain(then, now);
        boolean behind = createdAgain && version > now.stat().version();
        if (!entry.sameData() || behind) {
            operations.add(new Operation.SetData(entry.path(), null, Operation.ANY_VERSION));
        }
        if (behind) {
            operations.add(new RecipeOperation.Versions(entry.path(), version, 0));
        }
        if (createdAgain && !entry.sameData() && !areEmpty(then, now)) {
            warnings.deletes(entry.path());
        }
        if (entry.since() != null && entry.since().increased()) {
            warnings.lowersNumber(entry.path());
        }
    }

    private void create(PlannedZnode node, PastZnode then) {
        ZnodePath path = node.entry.path();
        List<Acl> acl = requireWritable(node.entry, aclFor(node.entry, then));
        CreateMode mode = then.container() ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
        List<Operation> operations = new ArrayList<>();
        operations.add(new Operation.Create(
                path.value(), null, mode, acl, then.ttlMillis(), Set.of(CreateOption.RESTORED_ACL)));
        raiseVersions(node.entry, then, operations);
        raiseCounter(node, then, 0, operations);
        writes.add(
                path, null, node.entry.admin() ? operations : RestoredAcl.withTemporaryAdmin(operations), node.value);
        addStep(path, node.deletes ? RevertStep.Action.REPLACE : RevertStep.Action.CREATE, expiryNote(node.entry));
    }

    /** Warns if the znode to restore had expired, and returns the note for its step. */
    private @Nullable String expiryNote(PastEntry entry) {
        PastEntry.Since since = entry.since();
        if (since == null || !since.expired()) {
            return null;
        }
        warnings.revivesExpired(entry.path());
        return "its TTL had expired";
    }

    private void update(PlannedZnode node, PastZnode then, PastZnode now) {
        PastEntry entry = node.entry;
        List<Operation> operations = new ArrayList<>();
        if (!then.hasKindOf(now)) {
            leaveOut(entry.path(), "it keeps its kind, because it has descendants that must stay");
        }
        setData(entry, then, now, operations);
        boolean setsData = !operations.isEmpty();
        if (isCreatedAgain(then, now)) {
            raiseCounter(node, then, now.sequence(), operations);
        }
        List<Acl> acl = aclFor(entry, then);
        boolean setsAcl = !RestoredAcl.isSame(now.acl(), acl);
        if (setsAcl) {
            // The other writes need permissions, so an ACL that only adds some comes first, and any other comes last.
            int position = Acls.isWithin(Acls.explicit(now.acl()), acl) ? 0 : operations.size();
            operations.add(
                    position,
                    new Operation.SetAcl(
                            entry.path(), RestoredAcl.forRequest(requireWritable(entry, acl)), Operation.ANY_VERSION));
        }
        if (!operations.isEmpty()) {
            writes.add(entry.path(), now, operations, setsData ? node.value : null);
            String note = entry.sameData() ? null : expiryNote(entry);
            steps.put(entry.path(), new RevertStep(entry.path(), RevertStep.Action.UPDATE, setsData, setsAcl, note));
        }
    }

    private List<Acl> aclFor(PastEntry entry, PastZnode then) {
        List<Acl> old = Acls.explicit(then.acl());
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
            leaveOut(new LeftOut(
                    entry.path(),
                    "its old ACL is not restored, because it grants permissions that were taken away since",
                    undeletes,
                    true));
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
    private void raiseCounter(PlannedZnode node, PastZnode then, int current, List<Operation> operations) {
        boolean atOnce =
                maySplit && node.createsSequential && then.sequence() < Integer.MAX_VALUE - node.createdChildren;
        long next = (long) then.sequence() - (atOnce ? 0 : node.createdChildren);
        if (next <= current) {
            return;
        }
        if (node.entry.admin() || node.creates) {
            operations.add(new RecipeOperation.Sequence(node.entry.path(), (int) next));
        } else if (node.createsSequential) {
            leaveOut(
                    node.entry.path(),
                    "its sequential names may be given out twice, because restoring its counter needs the ADMIN permission");
        } else {
            leaveOut(
                    node.entry.path(),
                    "its counter of sequential children is not restored, because that needs the ADMIN permission");
        }
    }

    private RevertException failure(ErrorCode code, ZnodePath path, String message) {
        return new RevertException(ServerReply.Refused.at(applied, code, path.value(), message));
    }
}
