package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Mutants of locks, queues, the undo log and read-only connections. */
final class RecipeMutants {
    private static final String CONSUMER = "replica/recipe/ConsumerStream";

    static final List<Mutant> ALL = Stream.of(
                    Mutant.of(
                            "recipes: a writer does not wait for readers",
                            "lock holders",
                            "tree/LockIndex",
                            "if (lock.kind() != LockKind.SHARED) {",
                            "if (false) {"),
                    Mutant.of(
                            "recipes: a waiter is never granted its lock",
                            "liveness",
                            "replica/recipe/LockGrants",
                            "changed.add(lock);",
                            ""),
                    Mutant.of(
                            "recipes: a resumed consumer gets its claims again",
                            "one claim",
                            CONSUMER,
                            "undelivered.removeAll(new HashSet<>(received));",
                            ""),
                    Mutant.of(
                            "recipes: an addition returns its amount",
                            "write outcomes",
                            "tree/RecipePlan",
                            "new OperationResult.Added(sum)",
                            "new OperationResult.Added(add.amount())"),
                    Mutant.of(
                            "recipes: a purge leaves the horizon",
                            "horizons",
                            "undo/UndoLog",
                            "dropped.raise(label, now(), true);",
                            ""),
                    Mutant.of(
                            "recipes: a read of the past skips sealed blocks",
                            "the past",
                            "past/PastScan",
                            "unread.add(block);",
                            ""),
                    Mutant.of(
                            "recipes: a read-only connection outlives its state",
                            "read-only connections",
                            "replica/context/ReadOnlyMode",
                            "if (open.isEmpty()) {",
                            "if (true) {"))
            .map(Mutant::withRecipes)
            .toList();

    private RecipeMutants() {}
}
