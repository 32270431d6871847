package io.fluxkeeper.core.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a person writes down to be done in one transaction: the fields of {@code znode.multi} or of {@code znode.when},
 * without what a program adds.
 *
 * @param operations null if there are conditions
 * @param when null if there are none
 * @param then null for nothing, as {@code otherwise}
 */
public record Instructions(
        @Nullable List<Operation> operations,
        @Nullable List<Condition> when,
        @Nullable List<Operation> then,
        @Nullable List<Operation> otherwise) {
    public Instructions {
        if ((operations == null) == (when == null)) {
            throw new IllegalArgumentException("there is either operations, or when with then and otherwise");
        }
        if (when == null && (then != null || otherwise != null)) {
            throw new IllegalArgumentException("then and otherwise are for when, not for operations");
        }
    }
}
