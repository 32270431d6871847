package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * What a {@link MultiBuilder#run() multi} or a {@link WhenBuilder#run() when} did. Its operations are numbered from 0, in the order
 * in which they were added. Asking one for what it does not have is an {@link IllegalArgumentException}. Immutable.
 */
public final class Outcome {
    private final Zxid zxid;
    private final boolean held;
    private final List<OperationResult> results;

    Outcome(Zxid zxid, boolean held, List<OperationResult> results) {
        this.zxid = zxid;
        this.held = held;
        this.results = results;
    }

    /** Of the transaction. */
    public Zxid zxid() {
        return zxid;
    }

    /** Whether all conditions were true, so that the operations are those of {@code then}. Always true of a multi. */
    public boolean held() {
        return held;
    }

    /** The path that a {@code create} made; in a sequential mode, with the number. */
    public ZnodePath path(int operation) {
        if (result(operation) instanceof OperationResult.Created created) {
            return created.path();
        }
        throw isNo(operation, "create");
    }

    /** The stat that a {@code create}, {@code set} or {@code setAcl} left. */
    public Stat stat(int operation) {
        OperationResult result = result(operation);
        if (result instanceof OperationResult.Created created) {
            return created.stat();
        } else if (result instanceof OperationResult.DataSet set) {
            return set.stat();
        } else if (result instanceof OperationResult.AclSet set) {
            return set.stat();
        }
        throw isNo(operation, "create, set or setAcl");
    }

    /** What a {@code getAndSet} or {@code getAndDelete} found. */
    public Previous previous(int operation) {
        OperationResult result = result(operation);
        if (result instanceof OperationResult.DataSet set && set.previous() != null) {
            return set.previous();
        } else if (result instanceof OperationResult.Deleted deleted && deleted.previous() != null) {
            return deleted.previous();
        }
        throw isNo(operation, "getAndSet or getAndDelete");
    }

    /** Whether a {@code deleteSubtree} has left znodes for another one. */
    public boolean more(int operation) {
        if (result(operation) instanceof OperationResult.SubtreeDeleted deleted) {
            return deleted.more();
        }
        throw isNo(operation, "deleteSubtree");
    }

    private OperationResult result(int operation) {
        if (operation < 0 || operation >= results.size()) {
            throw new IllegalArgumentException(
                    "there is no operation " + operation + ": " + results.size() + " were applied, numbered from 0");
        }
        return results.get(operation);
    }

    private static IllegalArgumentException isNo(int operation, String kinds) {
        return new IllegalArgumentException("operation " + operation + " is no " + kinds);
    }

    @Override
    public String toString() {
        return "Outcome[zxid=" + zxid + ", held=" + held + ", results=" + results + "]";
    }
}
