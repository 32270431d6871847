package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changed paths of a subtree into the writes that revert them: first the deletes, children before parents, and then
 * the creates and updates, parents first. After any prefix of these writes, a new plan finishes the job.
 */
public final class RevertPlanner {
    private final long bytesMax;
    private final boolean reopen;
    private final TreeMap<ZnodePath, Node> nodes = new TreeMap<>();
    private Zxid applied = Zxid.ZERO;
    private long bytes;

    private static final class Node {
        final PastEntry entry;

        /** The current children that could be deleted with their subtrees. */
        int deletableChildren;

        /** The children that the revert creates. Each raises this znode's counter by one. */
        int createdChildren;

        boolean deletable;
        boolean deletes;
        boolean creates;

        /** Whether an ephemeral znode occupies this path or that of an ancestor. */
        boolean occupied;

        Node(PastEntry entry) {
            this.entry = entry;
        }
    }

    /**
     * @param bytesMax the limit on the entries that the plan holds, as {@link ServerReply.Past#bytesOf} counts them
     * @param reopen whether to restore ACLs exactly, even if that grants permissions that were taken away since
     */
    public RevertPlanner(long bytesMax, boolean reopen) {
        this.bytesMax = bytesMax;
        this.reopen = reopen;
    }

    /**
     * Adds a page of {@code subtree.past}, for which changes were requested. Its values must be whole.
     *
     * @throws RevertException if the page shows that the subtree cannot be reverted
     */
    public void add(ServerReply.Past page) {
        applied = page.zxid();
        for (PastEntry entry : page.entries()) {
            ServerReply.Refused failure = entry.failure(applied);
            if (failure != null) {
                throw new RevertException(failure);
            }
            ZnodePath missing = page.missing();
            if (missing != null) {
                throw failure(
                        ErrorCode.NO_NODE,
                        missing,
                        missing + " does not exist any more: revert that path instead, or create it first");
            }
            bytes += ServerReply.Past.bytesOf(entry);
            requireWithinLimit(bytes, entry.path());
            nodes.put(entry.path(), new Node(entry));
        }
    }

    /**
     * Checks a page before the rest of its values is read, so that a value that cannot fit is never loaded.
     *
     * @throws RevertException if the whole values would exceed the limit
     */
    public void requireRoomFor(ServerReply.Past page) {
        long total = bytes;
        for (PastEntry entry : page.entries()) {
            PastZnode then = entry.then();
            if (then != null && then.data() != null) {
                total += then.stat().dataLength();
                requireWithinLimit(total, entry.path());
            }
        }
    }

    private void requireWithinLimit(long total, ZnodePath path) {
        if (total > bytesMax) {
            throw failure(
                    ErrorCode.REPLY_TOO_LARGE,
                    path,
                    "the changes to revert take more than " + (bytesMax >> 20)
                            + " MiB: revert smaller subtrees, one at a time");
        }
    }

    /** @throws RevertException if a znode cannot be restored */
    public RevertPlan plan() {
        nodes.descendingMap().values().forEach(this::findDeletable);
        nodes.values().forEach(this::decide);
        TransactionPacker writes = new TransactionPacker();
        nodes.descendingMap().forEach((path, node) -> {
            if (node.deletes) {
                writes.add(path, node.entry.now(), List.of(new Operation.Delete(path, Operation.ANY_VERSION)));
            }
        });
        List<RevertStep> steps = new ArrayList<>();
        for (Node node : nodes.values()) {
            RevertStep step = restore(node, writes);
            if (step != null) {
                steps.add(step);
            }
        }
        return writes.toPlan(steps);
    }

    private @Nullable Node parentOf(Node node) {
        ZnodePath parent = node.entry.path().parent();
        return parent == null ? null : nodes.get(parent);
    }

    /** A child that is not among the entries is ephemeral, or was created while they were read. Both must stay. */
    private void findDeletable(Node node) {
        PastZnode now = node.entry.now();
        node.deletable = now != null && !now.isEphemeral() && now.stat().numChildren() == node.deletableChildren;
        Node parent = parentOf(node);
        if (node.deletable && parent != null) {
            parent.deletableChildren++;
        }
    }

    private void decide(Node node) {
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        Node parent = parentOf(node);
        node.occupied = now != null && now.isEphemeral() || parent != null && parent.occupied;
        node.deletes = node.deletable
                && now != null
                && (then == null || !then.hasKindOf(now) || parent != null && parent.deletes);
        node.creates = then != null && !node.occupied && (now == null || node.deletes);
        if (node.creates && parent != null) {
            parent.createdChildren++;
        }
    }

    /** Adds the writes that restore the znode. Returns null if the znode is as it was. */
    private @Nullable RevertStep restore(Node node, TransactionPacker writes) {
        ZnodePath path = node.entry.path();
        PastZnode then = node.entry.then();
        PastZnode now = node.entry.now();
        if (node.occupied) {
            return kept(path, "an ephemeral znode is in its place");
        } else if (then == null) {
            return node.deletes
                    ? new RevertStep(path, RevertStep.Action.DELETE, false, false, null)
                    : kept(path, "it has descendants that are ephemeral or were just created");
        }
        return node.creates || now == null ? create(node, then, writes) : update(node, then, now, writes);
    }

    private static RevertStep kept(ZnodePath path, String reason) {
        return new RevertStep(path, RevertStep.Action.KEEP, false, false, reason);
    }

    private RevertStep create(Node node, PastZnode then, TransactionPacker writes) {
        ZnodePath path = node.entry.path();
        List<String> notes = new ArrayList<>();
        List<Acl> acl = requireWritable(node.entry, aclFor(node.entry, then, notes));
        CreateMode mode = then.container() ? CreateMode.CONTAINER : CreateMode.PERSISTENT;
        List<Operation> operations = new ArrayList<>();
        operations.add(
                new Operation.Create(path.value(), then.data(), mode, RestoredAcl.forRequest(acl), then.ttlMillis()));
        raiseCounter(node, then, 0, operations, notes);
        writes.add(path, null, operations);
        return new RevertStep(
                path, node.deletes ? RevertStep.Action.REPLACE : RevertStep.Action.CREATE, false, false, joined(notes));
    }

    private @Nullable RevertStep update(Node node, PastZnode then, PastZnode now, TransactionPacker writes) {
        PastEntry entry = node.entry;
        List<String> notes = new ArrayList<>();
        List<Operation> operations = new ArrayList<>();
        if (!then.hasKindOf(now)) {
            notes.add("it keeps its kind, because it has ephemeral descendants");
        }
        if (!entry.sameData()) {
            operations.add(new Operation.SetData(entry.path(), then.data(), Operation.ANY_VERSION));
        }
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
        writes.add(entry.path(), now, operations);
        return new RevertStep(entry.path(), RevertStep.Action.UPDATE, !entry.sameData(), setsAcl, joined(notes));
    }

    private List<Acl> aclFor(PastEntry entry, PastZnode then, List<String> notes) {
        List<Acl> old = RestoredAcl.explicit(then.acl());
        List<Acl> acl = reopen ? old : RestoredAcl.strictest(entry, then);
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

    /** Makes the counter reach its old value once the children are back, so that no sequential name is given out twice. */
    private static void raiseCounter(
            Node node, PastZnode then, int current, List<Operation> operations, List<String> notes) {
        long next = (long) then.sequence() - node.createdChildren;
        if (next <= current) {
            return;
        }
        if (node.entry.admin()) {
            operations.add(new RecipeOperation.Sequence(node.entry.path(), (int) next));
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
