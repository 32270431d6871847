package io.fluxkeeper.core.simulation.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Mutants of state file and journal repair. */
final class RepairMutants {

    private static final String HEALS = "damage heals";
    private static final String KEPT = "durable is kept";

    private static final Mutant NO_SALVAGE = Mutant.of(
                    "repair: accepting loss salvages nothing",
                    "accepted loss heals",
                    "repair/RepairPolicy",
                    "if (partial != null) {",
                    "if (false) {")
            .whereARowIsLost();

    private static final List<Mutant> OF_EXACT_REPAIR = Stream.of(
                    Mutant.of(
                            "repair: a start discards the damaged journal",
                            HEALS,
                            "state/StateSelection",
                            "journal.hasJustLostVote() && !copy.keep()",
                            "false"),
                    Mutant.of(
                            "repair: rows come from one peer only",
                            HEALS,
                            "repair/StateRebuild",
                            "!copy.equals(base) && !copy.isEmpty()",
                            "false"),
                    Mutant.of(
                            "repair: the digest is not checked",
                            HEALS,
                            "repair/StateRebuild",
                            "return written.value() == meta.digest();",
                            "return true;"),
                    Mutant.of(
                            "repair: a peer votes with only a checkpoint",
                            KEPT,
                            "repair/RepairResult",
                            "records.addAll(log);",
                            ""))
            .map(Mutant::whereAMajorityIsDamaged)
            .toList();

    private static final String IN_PLACE = "running peers repair";

    private static final List<Mutant> OF_REWRITES = List.of(
            Mutant.of(
                            "rewrite: rows are read before the dirty ones are flushed",
                            IN_PLACE,
                            "replica/RewriteProcessor",
                            "wanted = null;\n            checkpointer.flushAll(effects.get());",
                            "wanted = null;")
                    .whereRunningPeersAreDamaged(false),
            Mutant.of(
                            "rewrite: the file is finished with blocks ahead of its checkpoint",
                            IN_PLACE,
                            "repair/StateRewrite",
                            "hasBlocksAhead = delta.ahead() != null;",
                            "")
                    .whereRunningPeersAreDamaged(true),
            Mutant.of(
                            "rewrite: no peer is asked for lost blocks",
                            IN_PLACE,
                            "repair/BlockFetch",
                            "fetched.accept(blocks);",
                            "")
                    .whereRunningPeersAreDamaged(false),
            Mutant.of(
                            "rewrite: a block without any copy is awaited for ever",
                            IN_PLACE,
                            "replica/RewriteProcessor",
                            "if (!missingBlocks.isEmpty())",
                            "if (false)")
                    .whereRunningPeersAreDamaged(false));

    private static final String SERVES = "an intact majority serves";

    private static final List<Mutant> WITHOUT_QUORUM = Stream.of(
                    Mutant.of(
                            "no quorum: only a quorum can give up a block",
                            SERVES,
                            "replica/RewriteProcessor",
                            "++fetchTicks >= context.ticksOf(PLACEHOLDER_WAIT_MILLIS)",
                            "false"),
                    Mutant.of(
                            "no quorum: a graceful stop waits for a lost block",
                            SERVES,
                            "replica/RewriteProcessor",
                            ": afterRewrite != null",
                            ": false"),
                    Mutant.of(
                            "no quorum: every new link restarts the wait for a lost blob",
                            SERVES,
                            "replica/blob/BlobRepair",
                            "absentTicks.remove(up.peer());",
                            "absentTicks.clear();"))
            .map(Mutant::whereTheQuorumNeedsASnapshot)
            .toList();

    static final List<Mutant> ALL = Stream.of(OF_EXACT_REPAIR, List.of(NO_SALVAGE), OF_REWRITES, WITHOUT_QUORUM)
            .flatMap(List::stream)
            .toList();

    static final List<Mutant> OF_PAXOS = List.of(
            Mutant.of("repair: undecided votes are forgotten", KEPT, "repair/LogRebuild", "records.add(vote);", "")
                    .whereAMajorityIsDamaged());

    private RepairMutants() {}
}
