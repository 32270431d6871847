package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.layout.LockDirectory;
import io.fluxkeeper.core.layout.LockNodeName;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LockKind;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.HashSet;
import java.util.Set;

/** Plans the creation and removal of a lock's contenders. Who holds the lock follows from the {@link LockIndex}. */
final class LockPlan {
    /** The total length of the directory paths that one transaction prunes, since the change log records each of them. */
    private static final int PRUNED_CHARACTERS_MAX = 2 << 20;

    private final PlanSteps steps;

    /** The unlocks planned so far. The index still lists their nodes, which each repetition would visit again. */
    private final Set<RecipeOperation.Unlock> unlocked = new HashSet<>();

    private int prunedCharacters;

    LockPlan(PlanSteps steps) {
        this.steps = steps;
    }

    OperationResult lock(RecipeOperation.Lock lock) {
        ZnodePath path = lock.path();
        Znode empty = steps.persistent(null, null);
        steps.ensure(path, missing -> LockDirectory.startsTemporary(missing, path) ? steps.touched(empty) : empty);
        Zxid directory = new Zxid(steps.require(Acl.READ, path).czxid); // a grant reveals the other contenders
        if (steps.plan().separatesSemaphores() && CuratorSemaphores.isInUse(steps.tree(), path)) {
            throw steps.reject(ErrorCode.BAD_ARGUMENTS, path, CuratorSemaphores.conflict(path.value()));
        }
        if (lock.noWait()) {
            requireFree(lock);
        }
        boolean permit = lock.kind() == LockKind.PERMIT;
        boolean twins = steps.tree().locks().needsTwins(path, lock.kind());
        // An older client that waits for permits watches only its predecessor while that has version 0.
        Znode node = permit ? steps.touched(steps.ephemeral(lock.data())) : steps.ephemeral(lock.data());
        String prefix = permit
                ? LockNodeName.permitPrefix(directory, lock.permitsMax())
                : LockNodeName.prefix(directory, lock.kind(), twins);
        OperationResult first = append(path, prefix, node);
        for (int i = 1; i < lock.permits(); i++) {
            append(path, prefix, node);
        }
        if (twins) {
            LockNodeName.twinPrefixes(directory, lock.kind()).forEach(twin -> append(path, twin, node));
        }
        return first;
    }

    /** A rejected caller leaves no node, so it cannot cause the rejection of the next one. */
    private void requireFree(RecipeOperation.Lock lock) {
        steps.require(Acl.CREATE, lock.path());
        Znode directory = steps.tree().get(lock.target());
        RecipeRequest.Target wanted =
                new RecipeRequest.Target(lock.path(), lock.kind(), lock.permits(), lock.permitsMax());
        if (directory != null && !steps.tree().locks().isFree(wanted, directory.creates())) {
            throw steps.reject(ErrorCode.NOT_EMPTY, lock.path(), "the lock on " + lock.path() + " is already held");
        }
    }

    private OperationResult append(ZnodePath lock, String prefix, Znode node) {
        return steps.create(
                lock.child(prefix + SequenceNumber.suffix(steps.existing(lock).creates())), node);
    }

    /** Needs no permission, because closing the session would delete the same znodes. */
    OperationResult unlock(RecipeOperation.Unlock unlock) {
        if (!unlocked.add(unlock)) {
            return new OperationResult.Deleted();
        }
        if (steps.owned(unlock.path(), unlock.token()) != null) {
            throw steps.reject(
                    ErrorCode.BAD_ARGUMENTS,
                    unlock.path(),
                    "the path of 'unlock' must be the lock's path, not that of its node");
        }
        boolean contended = false;
        for (String each : steps.tree().locks().nodes(unlock.path(), unlock.token())) {
            ZnodePath path = new ZnodePath(each);
            Znode node = steps.owned(path, unlock.token());
            if (node != null) {
                steps.plan().delete(path, node);
                contended = true;
            }
        }
        if (contended || mayDelete(unlock.target())) {
            prune(unlock.target());
        }
        return new OperationResult.Deleted();
    }

    private boolean mayDelete(String path) {
        Znode parent = steps.plan().get(ZnodeTree.parentOf(path));
        return parent != null && steps.access().isGranted(Acl.DELETE, parent.acl());
    }

    /** Deletes the directory if it is temporary and empty, and then its ancestors under the same condition. */
    void prune(String directory) {
        for (String path = directory; prunedCharacters < PRUNED_CHARACTERS_MAX; path = ZnodeTree.parentOf(path)) {
            Znode znode = steps.plan().get(path);
            if (znode == null || !isUnused(znode) || SystemPathAuthorizer.appliesTo(path)) {
                return;
            }
            steps.plan().delete(new ZnodePath(path), znode);
            prunedCharacters += path.length();
        }
    }

    /**
     * Whether this is a temporary directory whose children are all ephemeral, and which never had any others. It then
     * lives no longer than its lock nodes, and the undo log has nothing to restore in it.
     */
    static boolean holdsOnlyItsLock(TreePlan plan, ZnodeEntry entry) {
        Znode znode = entry.znode;
        return entry.ephemeralChildren != 0 && entry.ephemeralChildren == znode.creates() && plan.isTemporary(znode);
    }

    private boolean isUnused(Znode znode) {
        return znode.numChildren() == 0
                && znode.creates() != 0
                && znode.ephemeralOwner == 0
                && steps.plan().isTemporary(znode);
    }
}
