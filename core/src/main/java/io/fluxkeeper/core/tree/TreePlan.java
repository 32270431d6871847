package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the effect of one transaction without changing the tree. Each operation sees the effects of the operations
 * before it. {@link ZnodeTree#install} applies the plan; a rejected plan is discarded.
 *
 * <p>Checks run in ZooKeeper's order. For a create: the parent exists, the name is free, the parent is not ephemeral,
 * the session is within its ephemeral limit. For a delete: the znode exists, the version matches, it has no children.
 *
 * <p>Rejection messages are stored in the replicated reply table. Changing one requires a new semantics version.
 */
public final class TreePlan {
    /** Plans an operation. Returns the rejection, or null on success. */
    private static final Operation.Handler<TreePlan, Refused> PLANNER = new Operation.Handler<>() {
        @Override
        public @Nullable Refused onCreate(TreePlan plan, Operation.Create create) {
            return plan.create(create);
        }

        @Override
        public @Nullable Refused onSetData(TreePlan plan, Operation.SetData set) {
            return plan.setData(set);
        }

        @Override
        public @Nullable Refused onDelete(TreePlan plan, Operation.Delete delete) {
            return plan.delete(delete);
        }

        @Override
        public @Nullable Refused onDeleteSubtree(TreePlan plan, Operation.DeleteSubtree delete) {
            return plan.deleteSubtree(delete);
        }

        @Override
        public @Nullable Refused onCheck(TreePlan plan, Operation.Check check) {
            return plan.check(check);
        }

        @Override
        public @Nullable Refused onSetAcl(TreePlan plan, Operation.SetAcl set) {
            return plan.setAcl(set);
        }

        @Override
        public @Nullable Refused onRecipe(TreePlan plan, RecipeOperation operation) {
            if (!(operation instanceof RecipeOperation.Put put)) {
                return plan.recipeAt(operation.path()).plan(operation);
            }
            Operation plain = put.resolved(plan.get(put.target()) != null);
            return (plan.putsInherit && plain instanceof Operation.Create create ? create.inheriting() : plain)
                    .handledBy(this, plan);
        }
    };

    /** Up to this many planned znodes are searched linearly; most transactions touch one or two. */
    private static final int LINEAR_SEARCH_MAX = 4;

    /** The maximum number of missing parents that one transaction may create. */
    static final int PARENTS_MAX = 1_000;

    private final ZnodeTree tree;
    private final Zxid zxid;
    private final long timeMillis;
    private final SessionId session;
    private final int ephemeralsMax;

    /**
     * The znodes that this plan changes, in order of first change. A parent therefore comes before the znodes created
     * below it.
     */
    private final List<Planned> planned = new ArrayList<>(1);

    /** An index of {@link #planned}, built once it has more than {@link #LINEAR_SEARCH_MAX} elements. */
    private Map<String, Planned> byPath = Map.of();

    private final List<Change> changes = new ArrayList<>(1);
    private final List<OperationResult> results = new ArrayList<>(1);

    /** The net change in the number of ephemeral znodes that the session owns. */
    private int ephemeralsAdded;

    private int parentsAdded;

    /** Plans this transaction's recipe operations; null until the first one. */
    private @Nullable RecipePlan recipes;

    /** Whether a lock's directory goes with its last node; see {@link LockPlan#prune}. */
    private boolean prunesLocks;

    /** Whether the znodes that recipe operations create inherit their parent's ACL. */
    private boolean inheritsAcls;

    private boolean putsInherit;
    private boolean separatesSemaphores;

    /** The path of the recipe operation that is being planned. */
    private ZnodePath recipePath = ZnodePath.ROOT;

    /** Whether {@link SubtreeDeletion} also limits the size of the deleted data. */
    private boolean boundsDeletedData;

    /** Plans this transaction's subtree deletions; null until the first one. */
    private @Nullable SubtreeDeletion subtrees;

    /** Checks the writer's permissions. By default everything is allowed. */
    private WriteAuthorizer access = WriteAuthorizer.UNRESTRICTED;

    /** Checks the ACL of each znode that the writer deletes, whereas {@link #access} checks its parent's. */
    private WriteAuthorizer deleter = WriteAuthorizer.UNRESTRICTED;

    private boolean queueProgress;

    /** Whether quotas are enforced. */
    private boolean withinQuotas;

    /** Whether this transaction changes quota limits. */
    private boolean setsLimits;

    /** Checks this transaction against the quotas; null until the first check. */
    private @Nullable QuotaPlan quotas;

    /** Creates the blob references for this transaction; null if the transaction writes no blobs. */
    private @Nullable EntryBlobs values;

    /** A path and its planned znode; {@code after} is null if the znode will not exist. */
    private static final class Planned {
        private final String path;
        private final @Nullable ZnodeEntry entry;
        private @Nullable Znode after;
        private boolean touched;

        Planned(String path, @Nullable ZnodeEntry entry) {
            this.path = path;
            this.entry = entry;
            this.after = entry == null ? null : entry.znode;
        }
    }

    /** Receives the existing znodes that a plan changes. */
    public interface Replacements {
        /** @param after null if the znode is deleted */
        void replaced(String path, Znode before, @Nullable Znode after);
    }

    /** Receives the planned changes. */
    interface Visitor {
        /**
         * Receives the planned change of one znode.
         *
         * @param entry the znode's current entry in the tree; null for a create
         * @param after the znode after the change; null for a delete
         */
        void changed(String path, @Nullable ZnodeEntry entry, @Nullable Znode after);
    }

    /**
     * @param session the writer's session; {@link SessionId#NONE} for a write without a session
     * @param ephemeralsMax the maximum number of ephemeral znodes that the session may own
     */
    TreePlan(ZnodeTree tree, Zxid zxid, long timeMillis, SessionId session, int ephemeralsMax) {
        this.tree = tree;
        this.zxid = zxid;
        this.timeMillis = timeMillis;
        this.session = session;
        this.ephemeralsMax = ephemeralsMax;
    }

    /** Sets the authorizer that checks the writer's permissions for operations planned after this call. */
    public TreePlan withAuthorizer(WriteAuthorizer writer) {
        access = writer;
        return this;
    }

    /** Lets the writer delete only its session's ephemeral znodes, and znodes whose own ACL allows it. */
    public TreePlan protectingChildrenFrom(WriteAuthorizer writer) {
        deleter = writer;
        return this;
    }

    /** Makes the znodes that a put creates inherit their parent's ACL. */
    public TreePlan withInheritingPuts(boolean enabled) {
        putsInherit = enabled;
        return this;
    }

    /** Enables the checks of {@link CuratorSemaphores}. */
    public TreePlan withSeparateSemaphores(boolean enabled) {
        separatesSemaphores = enabled;
        return this;
    }

    boolean separatesSemaphores() {
        return separatesSemaphores;
    }

    /** Applies the rules of {@link io.fluxkeeper.core.rules.Rule#QUEUE_PROGRESS}. */
    public TreePlan withQueueProgress(boolean enabled) {
        queueProgress = enabled;
        return this;
    }

    boolean hasQueueProgress() {
        return queueProgress;
    }

    /** Enforces quotas for all later operations. */
    public TreePlan withinQuotas() {
        withinQuotas = true;
        return this;
    }

    /** Makes a subtree deletion end before the undo log would have to copy too much data in one transaction. */
    public TreePlan boundingDeletedData(boolean enabled) {
        boundsDeletedData = enabled;
        return this;
    }

    /** Makes the end of a session, and Curator's release of a lock, delete the lock directories that become unused. */
    public TreePlan pruningLocks(boolean enabled) {
        prunesLocks = enabled;
        return this;
    }

    /** Makes the znodes of recipe operations inherit their parent's ACL. */
    public TreePlan inheritingAcls(boolean enabled) {
        inheritsAcls = enabled;
        return this;
    }

    /** Returns a recipe's new znode with the ACL that it inherits, unless it already has one. */
    Znode withInheritedAcl(ZnodePath path, Znode znode, Znode parent) {
        if (!inheritsAcls || parent.acl() == null || znode.acl() != null) {
            return znode;
        }
        boolean top = path.contains(recipePath) || !znode.isEphemeral() && recipePath.equals(path.parent());
        return znode.withInitialAcl(InheritedAcls.of(parent.acl(), top, znode.isEphemeral()));
    }

    /** Whether a lock created this directory, and nobody has changed it since. */
    boolean isTemporary(Znode directory) {
        return (inheritsAcls || directory.acl() == null) && LockDirectory.isTemporary(directory.stat());
    }

    private RecipePlan recipeAt(ZnodePath path) {
        recipePath = path;
        return recipes();
    }

    private RecipePlan recipes() {
        if (recipes == null) {
            recipes = new RecipePlan(new PlanSteps(this, tree, access, zxid, timeMillis, session));
        }
        return recipes;
    }

    /**
     * Plans to claim a queue's next elements for a consumer of this session.
     *
     * @return the rejection, or null on success
     */
    public @Nullable Refused claim(ZnodePath queue, Zxid consumer, int count) {
        return recipeAt(queue).claim(queue, consumer, count);
    }

    /** See {@link WriteAuthorizer#denied}. */
    public @Nullable String denied() {
        return access.denied();
    }

    /**
     * Plans the operations in order, stopping at the first rejection.
     *
     * @param multi whether a rejection includes the index of the failed operation
     * @return the rejection, or null if all operations were planned
     */
    public @Nullable Refused execute(List<Operation> operations, boolean multi) {
        for (int i = 0; i < operations.size(); i++) {
            Refused refused = operations.get(i).handledBy(PLANNER, this);
            if (refused != null) {
                return multi ? inMulti(refused, i) : refused;
            }
        }
        return null;
    }

    /** Plans to delete all ephemeral znodes of the session, in path order. */
    public void deleteEphemerals() {
        for (ZnodePath path : tree.ephemeralsOf(session)) {
            Znode znode = tree.get(path.value());
            if (znode != null) {
                delete(path, znode);
                pruneAbove(path);
            }
        }
    }

    /**
     * Plans to delete a container whose last child is gone. Rejected if the container has had a new child or was
     * recreated since it was selected for deletion.
     *
     * @param pzxid the container's pzxid when it was selected
     * @return the rejection, or null if the delete was planned
     */
    public @Nullable Refused deleteContainer(ZnodePath path, Zxid pzxid) {
        Znode znode = get(path.value());
        if (znode == null || !znode.isEmptiedContainer() || !znode.pzxid().equals(pzxid)) {
            return refused(
                    ErrorCode.NO_NODE,
                    path.value(),
                    "container " + path + " changed after it was selected for deletion");
        }
        delete(path, znode);
        return null;
    }

    /**
     * Plans to delete a znode whose TTL has expired.
     *
     * @param expiry the znode and its expiry time, as seen when it was selected for deletion. The znode is not deleted
     *     if it has children or its data was written in the meantime
     * @return the rejection, or null if the delete was planned
     */
    public @Nullable Refused deleteExpired(ZnodeTree.Expiry expiry) {
        Znode znode = get(expiry.path());
        Long expiresAt = znode == null ? null : znode.expiresAt();
        if (znode == null || expiresAt == null || expiresAt != expiry.atMillis() || expiresAt > timeMillis) {
            return refused(
                    ErrorCode.NO_NODE,
                    expiry.path(),
                    "TTL znode " + expiry.path() + " has changed or has not expired, so it was not deleted");
        }
        delete(new ZnodePath(expiry.path()), znode);
        return null;
    }

    /** Returns one result per operation. */
    public List<OperationResult> results() {
        return results;
    }

    /** Returns the changes for the change log, with the last one flagged. Call only after planning is complete. */
    public List<Change> changes() {
        int last = changes.size() - 1;
        if (last >= 0 && !changes.get(last).last()) {
            Change c = changes.get(last);
            changes.set(last, c.with(true, c.data()));
        }
        return changes;
    }

    /** @param entryBlobs creates the blob references of this log entry; null if all data stays on the heap */
    public TreePlan withBlobs(@Nullable EntryBlobs entryBlobs) {
        values = entryBlobs;
        return this;
    }

    Znode toBlobIfLarge(String path, Znode written) {
        return values == null ? written : values.withBlobRef(path, written);
    }

    /**
     * Visits the planned paths that do not exist in the tree.
     *
     * @param from 0 to visit all such paths, or the result of an earlier call to skip the paths that it visited
     * @return the value of {@code from} for the next call
     */
    int forEachNewPath(int from, Consumer<String> visitor) {
        for (Planned slot : planned.subList(from, planned.size())) {
            if (slot.entry == null) {
                visitor.accept(slot.path);
            }
        }
        return planned.size();
    }

    /**
     * Reports the existing znodes that this plan changes, except for the deleted directory of an uncontended lock. Call
     * before the plan is installed.
     */
    public void reportReplaced(Replacements visitor) {
        for (int i = 0; i < planned.size(); i++) {
            Planned slot = planned.get(i);
            if (slot.entry != null && (slot.after != null || !LockPlan.holdsOnlyItsLock(this, slot.entry))) {
                visitor.replaced(slot.path, slot.entry.znode, slot.after);
            }
        }
    }

    /** The subtree whose past this transaction purges; null if there is none. */
    public @Nullable ZnodePath purged() {
        return recipes == null ? null : recipes.purged();
    }

    void forEachChanged(Visitor visitor) {
        for (Planned slot : planned) {
            if (slot.entry != null || slot.after != null) { // skip znodes that were created and deleted again
                visitor.changed(slot.path, slot.entry, slot.after);
            }
        }
    }

    private @Nullable Refused create(Operation.Create create) {
        String wanted = create.path();
        String parentPath = ZnodeTree.parentOf(wanted);
        String nearest = create.has(CreateOption.PARENTS) ? nearest(parentPath) : parentPath;
        Znode parent = get(nearest);
        if (parent == null) {
            return refused(ErrorCode.NO_NODE, wanted, wanted + " has no parent: " + parentPath + " does not exist");
        }
        Refused denied = checkAccess(create, wanted, nearest, parent.acl());
        if (denied == null && nearest.length() != parentPath.length()) {
            denied = createParents(create, nearest, parentPath);
            parent = get(parentPath);
        }
        if (denied != null) {
            return denied;
        }
        if (parent == null) {
            throw new IllegalStateException("parent znode " + parentPath + " is missing after creating the parents");
        }
        String path = create.mode().isSequential() ? wanted + sequenceSuffix(create, parent) : wanted;
        Znode existing = get(path);
        if (existing != null) {
            return exists(create, path, existing);
        }
        if (parent.isEphemeral()) {
            return rejectEphemeralParent(path, parentPath);
        }
        boolean ephemeral = create.mode().isEphemeral();
        String lock =
                ephemeral && separatesSemaphores ? CuratorSemaphores.lockInTheWayOf(tree, parentPath, wanted) : null;
        if (lock != null) {
            return refused(ErrorCode.BAD_ARGUMENTS, wanted, CuratorSemaphores.conflict(lock));
        }
        Refused refused = ephemeral ? checkEphemeral(path) : null;
        refused = refused == null ? checkQuota(path, 1, length(create.data())) : refused;
        if (refused != null) {
            return refused;
        }
        List<Acl> acl = InheritedAcls.of(create, parent, ephemeral);
        Znode znode = toBlobIfLarge(
                path, Znode.created(create.data(), acl, zxid, timeMillis, create.mode(), create.ttl(), session));
        results.add(insert(new ZnodePath(path), znode, create.data(), parentPath, parent));
        return null;
    }

    /** Plans to add a znode, without any checks. */
    OperationResult.Created insert(
            ZnodePath path, Znode znode, byte @Nullable [] written, String parentPath, Znode parent) {
        put(parentPath, parent.withChildCreated(zxid));
        put(path.value(), znode);
        ephemeralsAdded += znode.isEphemeral() ? 1 : 0;
        Stat stat = znode.stat();
        changed(ChangeType.CREATED, path, stat, znode, written, parent.acl());
        return new OperationResult.Created(path, stat);
    }

    /** Plans a new version of a znode whose data is not from this log entry, without any checks. */
    void replace(ZnodePath path, Znode znode) {
        Planned slot = slotFor(path.value());
        put(slot, znode);
        changed(ChangeType.DATA_CHANGED, path, znode.stat(), znode, null, parentAcl(path.value(), slot));
    }

    /** The type of the latest change; null unless it is a change of this path. */
    @Nullable ChangeType lastChangeIfOf(ZnodePath path) {
        Change last = changes.isEmpty() ? null : changes.get(changes.size() - 1);
        return last != null && last.path().equals(path) ? last.type() : null;
    }

    /** Gives the znode of the latest change another stat. */
    void amendLastChange(Znode znode) {
        Change last = changes.remove(changes.size() - 1);
        put(last.path().value(), znode);
        changed(last.type(), last.path(), znode.stat(), znode, last.data(), last.otherAcl());
    }

    /** Counts a missing parent that this transaction creates, and returns whether it is within the limit. */
    boolean countParent() {
        return ++parentsAdded <= PARENTS_MAX;
    }

    /** Returns the path itself if it exists, otherwise its nearest existing ancestor. */
    String nearest(String path) {
        String existing = path;
        while (get(existing) == null) {
            existing = ZnodeTree.parentOf(existing);
        }
        return existing;
    }

    /** Plans to create the missing znodes below {@code nearest}, down to and including {@code last}. */
    private @Nullable Refused createParents(Operation.Create create, String nearest, String last) {
        String above = nearest;
        while (above.length() != last.length()) {
            int end = last.indexOf('/', above.length() + 1);
            String path = end < 0 ? last : last.substring(0, end);
            Znode parent = get(above);
            if (parent == null || parent.isEphemeral()) {
                return rejectEphemeralParent(create.path(), above);
            }
            if (!countParent()) {
                return refused(
                        ErrorCode.BAD_ARGUMENTS,
                        create.path(),
                        create.path() + " cannot be created: a transaction creates at most " + PARENTS_MAX
                                + " missing parents");
            }
            // The caller has already checked the ACL of the nearest existing ancestor. Pass a null ACL, so that only
            // the extra checks for paths under /zookeeper run.
            Refused refused = checkAccess(create, path, above, null);
            refused = refused == null ? checkQuota(path, 1, 0) : refused;
            if (refused != null) {
                return refused;
            }
            List<Acl> acl = InheritedAcls.of(create, parent, false);
            Znode znode = Znode.created(null, acl, zxid, timeMillis, CreateMode.PERSISTENT, null, SessionId.NONE);
            put(above, parent.withChildCreated(zxid));
            put(path, znode);
            changed(ChangeType.CREATED, new ZnodePath(path), znode.stat(), znode, null, parent.acl());
            above = path;
        }
        return null;
    }

    private String sequenceSuffix(Operation.Create create, Znode parent) {
        return create.has(CreateOption.LONG_SEQUENCE)
                ? SequenceNumber.suffix(zxid, results.size())
                : SequenceNumber.suffix(parent.creates());
    }

    private @Nullable Refused exists(Operation.Create create, String path, Znode znode) {
        if (create.has(CreateOption.OR_GET) && access.checkPermission(Acl.READ, path, znode.acl()) == null) {
            results.add(new OperationResult.Created(new ZnodePath(path), znode.stat()));
            return null;
        }
        return refused(ErrorCode.NODE_EXISTS, path, path + " exists already");
    }

    Refused rejectEphemeralParent(String path, String ephemeral) {
        return refused(
                ErrorCode.NO_CHILDREN_FOR_EPHEMERALS,
                path,
                path + " cannot be created: " + ephemeral + " is ephemeral and has no children");
    }

    @Nullable Refused checkEphemeral(String path) {
        if (session.value() == 0) {
            return refused(
                    ErrorCode.BAD_ARGUMENTS, path, path + " cannot be ephemeral: the write belongs to no session");
        }
        if (tree.ephemeralCount(session) + ephemeralsAdded >= ephemeralsMax) {
            return refused(
                    ErrorCode.TOO_MANY_EPHEMERALS,
                    path,
                    path + " cannot be created: session " + session + " owns " + ephemeralsMax
                            + " ephemeral znodes, and no session may own more");
        }
        return null;
    }

    private @Nullable Refused setData(Operation.SetData set) {
        String path = set.path().value();
        Planned slot = slotFor(path);
        Znode znode = slot.after;
        Refused refused = znode == null ? null : checkAccess(set, path, path, znode.acl());
        refused = refused == null ? PreviousValue.check(set, znode, access, zxid) : refused;
        if (refused == null && znode != null) {
            refused = checkQuota(path, 0, length(set.data()) - znode.dataLength());
        }
        refused = refused == null ? checkVersion(path, znode, set.version()) : refused;
        if (refused != null || znode == null) {
            return refused;
        }
        Znode replaced = toBlobIfLarge(path, znode.withData(set.data(), zxid, timeMillis));
        put(slot, replaced);
        Stat stat = replaced.stat();
        results.add(new OperationResult.DataSet(stat, PreviousValue.of(set, znode)));
        changed(ChangeType.DATA_CHANGED, set.path(), stat, replaced, set.data(), parentAcl(path, slot));
        return null;
    }

    private @Nullable Refused delete(Operation.Delete delete) {
        String path = delete.path().value();
        if (ZnodeTree.BUILT_IN.contains(path)) {
            return refused(ErrorCode.BAD_ARGUMENTS, path, path + " is there for ever and cannot be deleted");
        }
        String parentPath = ZnodeTree.parentOf(path);
        Znode parent = get(parentPath);
        Refused refused = parent == null ? null : checkAccess(delete, path, parentPath, parent.acl());
        if (refused != null) {
            return refused;
        }
        Znode znode = get(path);
        refused = znode == null ? null : checkDeletion(path, znode);
        refused = refused == null ? PreviousValue.check(delete, znode, access, zxid) : refused;
        refused = refused == null ? checkVersion(path, znode, delete.version()) : refused;
        if (refused != null || znode == null) {
            return refused;
        }
        int count = znode.numChildren();
        if (count != 0) {
            String children = !access.mayRead(znode.acl()) ? "children" : count == 1 ? "1 child" : count + " children";
            return refused(ErrorCode.NOT_EMPTY, path, path + " cannot be deleted: it has " + children);
        }
        delete(delete.path(), znode);
        // Our older clients delete their directories themselves, and a recursive delete expects the parent to remain.
        if (isOwnEphemeral(znode) && LockNodeName.isCurators(delete.path().name())) {
            pruneAbove(delete.path());
        }
        results.add(new OperationResult.Deleted(PreviousValue.of(delete, znode)));
        return null;
    }

    private void pruneAbove(ZnodePath deleted) {
        if (prunesLocks && LockNodeName.orTwin(deleted.value()) != null) {
            recipes().locks().prune(ZnodeTree.parentOf(deleted.value()));
        }
    }

    private @Nullable Refused deleteSubtree(Operation.DeleteSubtree delete) {
        String path = delete.path().value();
        if (ZnodeTree.BUILT_IN.contains(path)) {
            return refused(ErrorCode.BAD_ARGUMENTS, path, path + " is there for ever and cannot be deleted");
        }
        String parentPath = ZnodeTree.parentOf(path);
        Znode above = get(parentPath);
        Refused refused = above == null ? null : checkAccess(delete, path, parentPath, above.acl());
        if (refused != null) {
            return refused;
        }
        if (get(path) == null) {
            return refused(ErrorCode.NO_NODE, path, path + " does not exist");
        }
        subtrees = subtrees == null ? new SubtreeDeletion(tree, this, boundsDeletedData) : subtrees;
        OperationResult.SubtreeDeleted deleted = subtrees.delete(delete);
        if (deleted == null) {
            String where = deleter == WriteAuthorizer.UNRESTRICTED
                    ? "wherever something below " + path + " has children"
                    : "on " + path + " and on every znode below it";
            return refused(
                    ErrorCode.NO_AUTH,
                    path,
                    "this needs the permission DELETE " + where + ", and an ACL there does not give it");
        }
        if (delete.whole() && deleted.more()) {
            return refused(
                    ErrorCode.NOT_EMPTY,
                    path,
                    path + " cannot be deleted as a whole: a transaction deletes at most "
                            + Operation.DeleteSubtree.ZNODES_MAX + " znodes, with "
                            + Operation.DeleteSubtree.CHARACTERS_MAX + " characters in their paths");
        }
        results.add(deleted);
        return null;
    }

    /** Plans to delete a znode, which must exist and have no children. */
    void delete(ZnodePath path, Znode znode) {
        String parentPath = ZnodeTree.parentOf(path.value());
        Znode parent = get(parentPath);
        if (parent == null) {
            throw new IllegalStateException("cannot delete " + path + ": its parent znode is missing");
        }
        put(path.value(), null);
        put(parentPath, parent.withChildDeleted(zxid));
        ephemeralsAdded -= isOwnEphemeral(znode) ? 1 : 0;
        changes.add(new Change(
                zxid, changes.size(), false, ChangeType.DELETED, path, null, null, znode.acl(), parent.acl(), null));
    }

    private @Nullable Refused setAcl(Operation.SetAcl set) {
        String path = set.path().value();
        Planned slot = slotFor(path);
        Znode znode = slot.after;
        if (znode == null) {
            return refused(ErrorCode.NO_NODE, path, path + " does not exist");
        }
        Refused refused = checkAccess(set, path, path, znode.acl());
        refused = refused == null ? checkVersion(path, znode, "ACL version", znode.aversion(), set.version()) : refused;
        if (refused != null) {
            return refused;
        }
        Znode replaced = znode.withAcl(set.acl());
        put(slot, replaced);
        Stat stat = replaced.stat();
        results.add(new OperationResult.AclSet(stat));
        changed(ChangeType.ACL_CHANGED, set.path(), stat, replaced, null, znode.acl());
        return null;
    }

    private @Nullable Refused check(Operation.Check check) {
        String path = check.path().value();
        Znode znode = get(path);
        Refused refused = znode == null ? null : checkAccess(check, path, path, znode.acl());
        refused = refused == null ? checkVersion(path, znode, check.version()) : refused;
        if (refused == null) {
            results.add(new OperationResult.Checked());
        }
        return refused;
    }

    /** Rejects the operation if the znode does not exist or its version is not the expected one. */
    private @Nullable Refused checkVersion(String path, @Nullable Znode znode, int expected) {
        return znode == null
                ? refused(ErrorCode.NO_NODE, path, path + " does not exist")
                : checkVersion(path, znode, "version", znode.version(), expected);
    }

    /**
     * Rejects the operation if the actual version does not match the expected one.
     *
     * @param what the kind of version, for the message
     */
    private @Nullable Refused checkVersion(String path, Znode znode, String what, int actual, int expected) {
        if (expected == Operation.ANY_VERSION || expected == actual) {
            return null;
        }
        boolean disclosed = access.mayRead(znode.acl());
        return new Refused(
                zxid,
                ErrorCode.BAD_VERSION,
                path,
                path + (disclosed ? " has " + what + " " + actual : " has another " + what) + ", expected " + expected,
                null,
                (long) expected,
                disclosed ? (long) actual : null,
                null);
    }

    /**
     * Rejects the operation if the writer lacks permission.
     *
     * @param path the target of the operation
     * @param aclPath the znode whose ACL applies
     */
    @Nullable Refused checkAccess(Operation operation, String path, String aclPath, @Nullable List<Acl> acl) {
        String reason = access.checkPermission(operation, aclPath, acl);
        if (reason == null && operation.permission() != Acl.READ && SystemPathAuthorizer.appliesTo(path)) {
            reason = new SystemPathAuthorizer(this, access).check(operation, path);
        }
        return reason == null ? null : refused(ErrorCode.NO_AUTH, path, reason);
    }

    /** Rejects the deletion of a znode whose own ACL forbids it. Closing the session would delete its ephemeral znodes anyway. */
    @Nullable Refused checkDeletion(String path, Znode znode) {
        String reason = znode.acl() == null || isOwnEphemeral(znode) ? null : deleter.checkDeletion(path, znode.acl());
        return reason == null ? null : refused(ErrorCode.NO_AUTH, path, reason);
    }

    private boolean isOwnEphemeral(Znode znode) {
        return znode.isEphemeral() && znode.ephemeralOwner().equals(session);
    }

    /** Whether the writer may read the znode's data and list its children. */
    boolean mayRead(Znode znode) {
        return access.mayRead(znode.acl());
    }

    /**
     * Rejects a change that would exceed a quota.
     *
     * @param count the change in the number of znodes
     * @param bytes the change in data size
     */
    @Nullable Refused checkQuota(String path, int count, int bytes) {
        if (!withinQuotas || tree.quotas().isEmpty() && !setsLimits) {
            return null; // the common case
        }
        if (quotas == null) {
            quotas = new QuotaPlan(tree.quotas());
            for (Planned slot : planned) {
                quotas.changed(slot.path, slot.entry == null ? null : slot.entry.znode, slot.after);
            }
        }
        QuotaPlan.QuotaViolation excess = quotas.findViolation(path, count, bytes);
        if (excess == null) {
            return null;
        }
        Znode limited = get(excess.limited());
        boolean disclosed = limited != null && access.maySeeQuotaUsage(limited.acl());
        return refused(
                ErrorCode.QUOTA_EXCEEDED,
                path,
                Quotas.rejectionMessage(excess.limited(), disclosed ? excess.numbers() : null));
    }

    private static int length(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }

    /**
     * Returns the parent's ACL. If the plan has not changed the parent, follows the entry's parent link to save a
     * lookup.
     */
    private @Nullable List<Acl> parentAcl(String path, Planned slot) {
        if (slot.entry != null && planned.size() == 1) {
            ZnodeEntry parent = tree.parentOf(slot.entry);
            return parent == null ? null : parent.znode.acl();
        }
        Znode parent = path.length() == 1 ? null : get(ZnodeTree.parentOf(path));
        return parent == null ? null : parent.acl();
    }

    /**
     * Adds a change to the list for the change log.
     *
     * @param written the data that this change writes; null if it writes none
     */
    private void changed(
            ChangeType type,
            ZnodePath path,
            Stat stat,
            Znode znode,
            byte @Nullable [] written,
            @Nullable List<Acl> parentAcl) {
        BlobRef name = znode.blobRef();
        byte[] data = name == null ? znode.data() : written;
        changes.add(new Change(zxid, changes.size(), false, type, path, stat, data, znode.acl(), parentAcl, name));
    }

    /** Returns the planned znode if there is one, otherwise the znode in the tree; null if it does not exist. */
    @Nullable Znode get(String path) {
        Planned slot = find(path);
        return slot == null ? tree.get(path) : slot.after;
    }

    /** Plans a znode without an entry in the change log. */
    void put(String path, @Nullable Znode znode) {
        put(slotFor(path), znode);
    }

    private void put(Planned slot, @Nullable Znode znode) {
        if (quotas != null) {
            quotas.changed(slot.path, slot.after, znode);
        }
        setsLimits |= QuotaPaths.isLimits(slot.path);
        slot.after = znode;
        if (!slot.touched) {
            slot.touched = true;
            planned.add(slot);
            if (planned.size() == LINEAR_SEARCH_MAX + 1) {
                byPath = new HashMap<>();
                planned.forEach(each -> byPath.put(each.path, each));
            } else if (planned.size() > LINEAR_SEARCH_MAX) {
                byPath.put(slot.path, slot);
            }
        }
    }

    /**
     * Returns the plan's record for the path, or a new record if the plan has not changed that path. A new record joins
     * the plan only when it is passed to {@code put}.
     */
    private Planned slotFor(String path) {
        Planned slot = find(path);
        return slot == null ? new Planned(path, tree.entry(path)) : slot;
    }

    private @Nullable Planned find(String path) {
        if (planned.size() > LINEAR_SEARCH_MAX) {
            return byPath.get(path);
        }
        for (Planned slot : planned) {
            if (slot.path.equals(path)) {
                return slot;
            }
        }
        return null;
    }

    private Refused refused(ErrorCode code, String path, String message) {
        return Refused.at(zxid, code, path, message);
    }

    private static Refused inMulti(Refused r, int index) {
        return new Refused(r.zxid(), r.code(), r.path(), r.message(), index, r.expected(), r.actual(), r.resume());
    }
}
