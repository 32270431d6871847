package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.layout.ElementName;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** Keeps recipes out of the system znodes, and bounds the parts of an operation that each of its znodes repeats. */
public final class RecipeChecks {
    private static final ZnodePath SYSTEM = ZnodePath.of("/zookeeper");

    private RecipeChecks() {}

    /** Returns why the operation is invalid; null if it is valid. */
    public static @Nullable String violation(RecipeOperation operation) {
        if (SYSTEM.contains(operation.path())) {
            return "the path of the operation '" + operation.name() + "' must not be at or below " + SYSTEM;
        }
        int length = operation.target().length();
        if (length > RecipeOperation.PATH_CHARACTERS_MAX
                && OperationKind.of(operation).pathLimit() == OperationKind.PathLimit.RECIPE) {
            return "the path of the operation '" + operation.name() + "' must have at most "
                    + RecipeOperation.PATH_CHARACTERS_MAX + " characters, not " + length;
        }
        if (operation instanceof RecipeOperation.Finish finish) {
            return ElementName.violation(finish.element());
        }
        byte[] data = operation instanceof RecipeOperation.Lock lock ? lock.data() : null;
        return data != null && data.length > RecipeOperation.Lock.DATA_BYTES_MAX
                ? "the data of a lock node must have at most " + RecipeOperation.Lock.DATA_BYTES_MAX + " bytes, not "
                        + data.length
                : null;
    }
}
