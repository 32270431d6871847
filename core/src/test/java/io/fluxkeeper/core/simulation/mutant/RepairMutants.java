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

    static final List<Mutant> ALL =
            Stream.concat(OF_EXACT_REPAIR.stream(), Stream.of(NO_SALVAGE)).toList();

    static final List<Mutant> OF_PAXOS = List.of(
            Mutant.of("repair: undecided votes are forgotten", KEPT, "repair/LogRebuild", "records.add(vote);", "")
                    .whereAMajorityIsDamaged());

    private RepairMutants() {}
}
