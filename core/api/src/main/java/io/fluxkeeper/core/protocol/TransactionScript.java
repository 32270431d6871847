package io.fluxkeeper.core.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction as a user writes it: the fields of {@code znode.multi} or {@code znode.when}, without the stamp.
 *
 * @param operations the operations of a multi; null if there are conditions
 * @param when the conditions; null for a multi
 * @param then the operations to apply if all conditions are true; null for none
 * @param otherwise the operations to apply if any condition is false; null for none
 */
public record TransactionScript(
        @Nullable List<Operation> operations,
        @Nullable List<Condition> when,
        @Nullable List<Operation> then,
        @Nullable List<Operation> otherwise) {
    public TransactionScript {
        if ((operations == null) == (when == null)) {
            throw new IllegalArgumentException(
                    "a transaction must have exactly one of the fields 'operations' and 'when'");
        }
        if (when == null && (then != null || otherwise != null)) {
            throw new IllegalArgumentException(
                    "a transaction with the field 'then' or 'otherwise' must also have the field 'when'");
        }
    }
}
