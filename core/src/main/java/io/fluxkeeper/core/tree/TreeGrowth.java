package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates how much heap a write will add to the tree, before it is logged. Deletions are not subtracted. */
public final class TreeGrowth implements Operation.Handler<ZnodeTree, Boolean> {
    /**
     * The growth caused by one operation.
     *
     * @param znodes how many znodes the operation adds
     * @param excess the part of {@code bytes} that an unusually long path or ACL causes; this part counts against
     *     quotas
     */
    public record Part(Operation operation, long bytes, int znodes, long excess) {}

    private final ZnodeTree tree;
    private final List<Part> parts = new ArrayList<>(1);

    private final long pendingEphemerals;
    private final long pendingPerEphemeralChild;

    private long ephemerals;
    private long perEphemeralChild;

    /**
     * Whether an earlier operation of this write is a create. If so, a later setData may target a znode that is not in
     * the tree yet.
     */
    private boolean afterCreate;

    /** Whether the current create stands for a znode of a recipe operation, which inherits its ACL. */
    private boolean inRecipe;

    /** The missing parents that this write creates. */
    private final Set<String> parents = new HashSet<>(0);

    /**
     * @param pendingEphemerals the number of ephemeral znodes that pending writes will create
     * @param pendingPerEphemeralChild the highest {@link #perEphemeralChild()} of any pending write
     */
    public TreeGrowth(ZnodeTree tree, long pendingEphemerals, long pendingPerEphemeralChild) {
        this.tree = tree;
        this.pendingEphemerals = pendingEphemerals;
        this.pendingPerEphemeralChild = pendingPerEphemeralChild;
    }

    /** The heap that data of this size takes in the tree. */
    public static long dataBytes(String path, byte @Nullable [] data) {
        return ZnodeHeap.dataBytes(path, data == null ? 0 : data.length, true);
    }

    public TreeGrowth add(List<Operation> operations) {
        for (Operation operation : operations) {
            operation.handledBy(this, tree);
        }
        return this;
    }

    /** Returns the estimated growth of each operation that enlarges the tree. */
    public List<Part> parts() {
        return parts;
    }

    public long bytes() {
        long sum = 0;
        for (Part part : parts) {
            sum += part.bytes;
        }
        return sum;
    }

    public long excess() {
        long sum = 0;
        for (Part part : parts) {
            sum += part.excess;
        }
        return sum;
    }

    /** How many ephemeral znodes the write creates. */
    public long ephemerals() {
        return ephemerals;
    }

    /**
     * The extra heap that one ephemeral child would cost if its parent had the longest ACL in this write. The parent's
     * ACL matters because the change log copies it into the record of the child's deletion.
     */
    public long perEphemeralChild() {
        return perEphemeralChild;
    }

    @Override
    public Boolean onCreate(ZnodeTree unused, Operation.Create create) {
        String path = create.path();
        boolean ephemeral = create.mode().isEphemeral();
        afterCreate = true;
        List<Acl> acl = inRecipe || InheritedAcls.isRequestedBy(create) ? inheritedAcl(create) : create.acl();
        long overhead = ZnodeHeap.overhead(path, acl, ephemeral, 0);
        boolean indexed = ephemeral || create.mode() == CreateMode.CONTAINER || create.ttl() != null;
        long bytes = ZnodeHeap.bytesWithoutData(path, acl, indexed, ephemeral)
                + dataBytes(path, create.data())
                + tree.heapGrowthForAcl(acl);
        long excess = ZnodeHeap.excess(overhead);
        if (!ephemeral || create.has(CreateOption.PARENTS)) {
            perEphemeralChild = Math.max(perEphemeralChild, ZnodeHeap.perEphemeralChild(acl));
        }
        if (ephemeral) {
            ephemerals++;
            Znode parent = tree.get(ZnodeTree.parentOf(path));
            long inherited = Math.max(
                    Math.max(perEphemeralChild, pendingPerEphemeralChild),
                    parent == null ? 0 : ZnodeHeap.perEphemeralChild(parent.acl()));
            bytes += inherited;
            excess += inherited;
        }
        ZnodeEntry existing = create.mode().isSequential() ? null : tree.entry(path);
        if (existing != null) {
            // The znode exists, so the create can succeed only after a delete. Count only the size difference.
            return addPart(create, bytes - existing.ownBytes(), 0, excess - existing.excess());
        }
        int znodes = 1;
        bytes += ZnodeHeap.keyBytes(path);
        if (create.has(CreateOption.PARENTS)) {
            long ofAcl = ZnodeHeap.overhead("", acl, false, 0);
            for (String at = ZnodeTree.parentOf(path); isNewParent(at); at = ZnodeTree.parentOf(at)) {
                long ofParent = ofAcl + ZnodeHeap.overhead(at, null, false, 0);
                bytes += ZnodeHeap.keyBytes(at) + ZnodeHeap.RECORD_BYTES + ZnodeHeap.excess(ofParent);
                excess += ZnodeHeap.excess(ofParent);
                znodes++;
            }
        }
        return addPart(create, bytes, znodes, excess);
    }

    @Override
    public Boolean onSetData(ZnodeTree unused, Operation.SetData set) {
        Znode znode = tree.get(set.target());
        long before = znode == null ? 0 : ZnodeHeap.dataBytes(set.target(), znode);
        return (znode != null || afterCreate) && addPart(set, dataBytes(set.target(), set.data()) - before, 0, 0);
    }

    @Override
    public Boolean onSetAcl(ZnodeTree unused, Operation.SetAcl set) {
        List<Acl> acl = set.acl();
        perEphemeralChild = Math.max(perEphemeralChild, ZnodeHeap.perEphemeralChild(acl));
        ZnodeEntry entry = tree.entry(set.target());
        long children = pendingEphemerals + ephemerals + (entry == null ? 0 : entry.ephemeralChildren);
        boolean ephemeral = entry != null && entry.znode.isEphemeral();
        long before = entry == null ? ZnodeHeap.overhead(set.target(), null, false, 0) : entry.overhead();
        long after = ZnodeHeap.overhead(set.target(), acl, ephemeral, children);
        long bytes = Math.max(0, after - before) + tree.heapGrowthForAcl(acl);
        return addPart(set, bytes, 0, ZnodeHeap.excess(after) - ZnodeHeap.excess(before));
    }

    @Override
    public Boolean onDelete(ZnodeTree unused, Operation.Delete delete) {
        return false;
    }

    @Override
    public Boolean onDeleteSubtree(ZnodeTree unused, Operation.DeleteSubtree delete) {
        return false;
    }

    @Override
    public Boolean onCheck(ZnodeTree unused, Operation.Check check) {
        return false;
    }

    @Override
    public Boolean onRecipe(ZnodeTree unused, RecipeOperation operation) {
        int before = parts.size();
        inRecipe = true;
        add(RecipeGrowth.of(operation, tree));
        inRecipe = false;
        return parts.size() > before;
    }

    private @Nullable List<Acl> inheritedAcl(Operation.Create create) {
        String at = create.path();
        for (int missing = 0; tree.hasAcls() && missing <= TreePlan.PARENTS_MAX; missing++) {
            at = ZnodeTree.parentOf(at);
            Znode ancestor = tree.get(at);
            if (ancestor != null) {
                return InheritedAcls.of(
                        ancestor.acl(),
                        create.has(CreateOption.CREATORS_ACL),
                        create.mode().isEphemeral());
            }
        }
        return null;
    }

    private boolean addPart(Operation operation, long bytes, int znodes, long excess) {
        return bytes > 0 && parts.add(new Part(operation, bytes, znodes, Math.max(0, excess)));
    }

    /**
     * Returns whether the path is a missing parent that has not been counted yet, and remembers it. Counting stops
     * above {@link TreePlan#PARENTS_MAX}, since a write with more missing parents is rejected anyway.
     */
    private boolean isNewParent(String path) {
        return parents.size() <= TreePlan.PARENTS_MAX && tree.get(path) == null && parents.add(path);
    }
}
