package io.fluxkeeper.core.revert;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one znode, which stay in one transaction.
 *
 * @param condition null if nothing is overwritten. A create fails by itself if the znode exists
 * @param operations without their data; see {@link #withData}
 * @param value what the create or set among them writes; null if there is neither
 */
public record RevertWrite(
        ZnodePath path,
        Condition.@Nullable Unchanged condition,
        List<Operation> operations,
        @Nullable Value value) {
    /**
     * A past value.
     *
     * @param held whether {@code data} is the value; otherwise it did not fit into the plan, and must be read again
     * @param after the cursor of a page that starts with the value
     */
    public record Value(
            Zxid mzxid,
            int length,
            boolean held,
            byte @Nullable [] data,
            @Nullable String after) {}

    public List<Condition> conditions() {
        return condition == null ? List.of() : List.of(condition);
    }

    /** Returns the write as it is sent. */
    public RevertWrite withData(byte @Nullable [] data) {
        return new RevertWrite(
                path,
                condition,
                operations.stream().map(operation -> withData(operation, data)).toList(),
                value);
    }

    private Operation withData(Operation operation, byte @Nullable [] data) {
        if (operation instanceof Operation.Create create) {
            return new Operation.Create(
                    create.path(), data, create.mode(), create.acl(), create.ttl(), create.options());
        }
        return operation instanceof Operation.SetData
                ? new Operation.SetData(path, data, Operation.ANY_VERSION)
                : operation;
    }
}
