package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Mutants of blob storage. */
final class BlobMutants {
    private static final String LOST = "values are kept, durable is kept";
    private static final String CHECKPOINT = "equal digests, durable is kept";
    private static final String HEALS = "damage heals";

    static final List<Mutant> ALL = Stream.of(
                    Mutant.of(
                            "a trimmed segment goes with its values",
                            LOST,
                            "journal/BlobFiles",
                            "inUse && !file.queryExtents(Extents::isEmpty)",
                            "false"),
                    Mutant.of(
                            "the cleaner forgets the values of the change log",
                            LOST,
                            "valuestore/BlobRefCollector",
                            "ChangeBlock.forEachBlobRef(row, refs::add);",
                            ""),
                    Mutant.of(
                            "undo blocks ahead of a checkpoint count as part of it",
                            CHECKPOINT,
                            "store/StateMeta",
                            "case UNDO -> StateTable.UNDO_BLOCK_PREFIX + zxid;",
                            ""),
                    Mutant.of(
                            "dropped undo blocks are removed ahead of their checkpoint",
                            CHECKPOINT,
                            "undo/UndoLog",
                            "blocks.flushAdded(rows);",
                            "blocks.flush(rows);"),
                    Mutant.of(
                            "the cleaner forgets the entries of the history",
                            LOST,
                            "journal/BlobHolds",
                            "file.wasSegment &&",
                            "false &&"),
                    Mutant.of(
                            "values that came with a state are not synced",
                            LOST,
                            "journal/BlobWriter",
                            "file.open.force();",
                            ""),
                    Mutant.of(
                            "a start does not read the values",
                            LOST + ", " + HEALS,
                            "valuestore/BlobCheck",
                            "check.unreadable.add(ref);",
                            ""),
                    Mutant.of(
                            "an answer leaves before its value is read",
                            "reads, watch events, exact state",
                            "replica/blob/HeldEffects",
                            "read <= filled &&",
                            ""),
                    Mutant.of(
                            "a damaged value is not fetched",
                            HEALS + ", only expected refusals",
                            "replica/blob/BlobRepair",
                            "source.unasked.addFirst(name)",
                            "source.unasked.size()"),
                    Mutant.of(
                            "a peer that returns is not asked for lost values",
                            HEALS,
                            "replica/blob/BlobRepair",
                            "source.unasked.addAll(lost);\n            sources.put(up.peer(), source);",
                            "if (lost.isEmpty()) { sources.put(up.peer(), source); }"),
                    Mutant.of(
                            "a value is never given up",
                            HEALS,
                            "replica/blob/BlobRepair",
                            "!damaged.isEmpty() && hasQueriedEnoughPeers()",
                            "false"),
                    Mutant.of(
                            "a repaired value stays lost",
                            HEALS,
                            "replica/blob/BlobRepair",
                            "context.state.tree().values().restore(name);",
                            ""),
                    Mutant.of(
                            "the answer to a failed read leaves",
                            HEALS,
                            "replica/Replica",
                            "values.failed(input.number(), Replica.this::cancel);",
                            ""),
                    Mutant.of(
                            "the scrubber reports nothing",
                            HEALS,
                            "scrub/Scrubber",
                            "values.damage().unreadable(name);",
                            ""),
                    Mutant.of(
                            "damage behind a checkpoint costs the vote",
                            LOST,
                            "journal/JournalRecovery",
                            "!recovery.restartAtCheckpoint(damage, checkpoints)",
                            "true"),
                    Mutant.of(
                            "a checkpoint at the commit point excuses damage to later entries",
                            LOST,
                            "journal/JournalRecovery",
                            "Zxid highest = slot == null ? null : slot.highest();",
                            "Zxid highest = slot == null ? null : slot.state().committed();"),
                    Mutant.of(
                            "an answer overtakes one that waits for its value",
                            "replies in order, one-shot watches",
                            "replica/blob/HeldEffects",
                            "&& countOf(receiver) == 0",
                            ""))
            .map(Mutant::whereValuesAreLarge)
            .toList();

    private BlobMutants() {}
}
