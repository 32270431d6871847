package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.Previous;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * The result of a {@link MultiBuilder#run() multi} or a {@link WhenBuilder#run() when}. Operations are numbered from 0
 * in the order they were added. An accessor that does not match the operation's type throws
 * {@link IllegalArgumentException}. Immutable.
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

    /** The transaction's zxid. */
    public Zxid zxid() {
        return zxid;
    }

    /** Whether all conditions held, so that the {@code then} branch was applied. Always true for a multi. */
    public boolean held() {
        return held;
    }

    /** The path of the znode that a {@code create} made, including any sequence number. */
    public ZnodePath path(int operation) {
        if (result(operation) instanceof OperationResult.Created created) {
            return created.path();
        }
        throw wrongType(operation, "create");
    }

    /** The stat after a {@code create}, {@code set}, {@code put} or {@code setAcl}. */
    public Stat stat(int operation) {
        OperationResult result = result(operation);
        if (result instanceof OperationResult.Created created) {
            return created.stat();
        } else if (result instanceof OperationResult.DataSet set) {
            return set.stat();
        } else if (result instanceof OperationResult.AclSet set) {
            return set.stat();
        }
        throw wrongType(operation, "create, set or setAcl");
    }

    /** The previous value returned by a {@code getAndSet} or {@code getAndDelete}. */
    public Previous previous(int operation) {
        OperationResult result = result(operation);
        if (result instanceof OperationResult.DataSet set && set.previous() != null) {
            return set.previous();
        } else if (result instanceof OperationResult.Deleted deleted && deleted.previous() != null) {
            return deleted.previous();
        }
        throw wrongType(operation, "getAndSet or getAndDelete");
    }

    /** Whether znodes remain after a {@code deleteSubtree}. */
    public boolean more(int operation) {
        if (result(operation) instanceof OperationResult.SubtreeDeleted deleted) {
            return deleted.more();
        }
        throw wrongType(operation, "deleteSubtree");
    }

    /**
     * Returns a copy that omits the given number of leading operations, such as a fence's checks. The remaining
     * operations are renumbered from 0.
     */
    public Outcome skip(int operations) {
        return new Outcome(zxid, held, results.subList(operations, results.size()));
    }

    private OperationResult result(int operation) {
        if (operation < 0 || operation >= results.size()) {
            throw new IllegalArgumentException("operation index " + operation
                    + " is out of range: the transaction applied " + results.size() + " operations, numbered from 0");
        }
        return results.get(operation);
    }

    private static IllegalArgumentException wrongType(int operation, String kinds) {
        return new IllegalArgumentException("operation " + operation + " of the transaction is not a " + kinds);
    }

    @Override
    public String toString() {
        return "Outcome[zxid=" + zxid + ", held=" + held + ", results=" + results + "]";
    }
}
