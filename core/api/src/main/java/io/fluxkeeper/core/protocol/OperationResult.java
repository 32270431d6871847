package io.fluxkeeper.core.protocol;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** The result of one operation in a multi. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "op")
@JsonSubTypes({
    @JsonSubTypes.Type(value = OperationResult.Created.class, name = "create"),
    @JsonSubTypes.Type(value = OperationResult.DataSet.class, name = "set"),
    @JsonSubTypes.Type(value = OperationResult.Deleted.class, name = "delete"),
    @JsonSubTypes.Type(value = OperationResult.SubtreeDeleted.class, name = "deleteSubtree"),
    @JsonSubTypes.Type(value = OperationResult.Checked.class, name = "check"),
    @JsonSubTypes.Type(value = OperationResult.AclSet.class, name = "setAcl"),
    @JsonSubTypes.Type(value = OperationResult.Added.class, name = "add")
})
public sealed interface OperationResult {
    record Created(ZnodePath path, Stat stat) implements OperationResult {}

    /** @param previous the replaced data and stat, if requested; otherwise null */
    record DataSet(Stat stat, @Nullable Previous previous) implements OperationResult {
        public DataSet(Stat stat) {
            this(stat, null);
        }
    }

    /** @param previous the deleted data and stat, if requested; otherwise null */
    record Deleted(@Nullable Previous previous) implements OperationResult {
        public Deleted() {
            this(null);
        }
    }

    /**
     * @param deleted the number of deleted znodes, counting only those visible to the caller
     * @param more whether part of the subtree remains
     */
    record SubtreeDeleted(int deleted, boolean more) implements OperationResult {}

    record Checked() implements OperationResult {}

    record AclSet(Stat stat) implements OperationResult {}

    /** @param value the counter after the addition */
    record Added(long value) implements OperationResult {}
}
