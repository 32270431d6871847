package io.fluxkeeper.core.simulation.mutant;

import java.util.ArrayList;
import java.util.List;

/**
 * One breakage.
 *
 * @param name says which rule is broken
 * @param checkers of the simulation, those that may be the first to catch it
 * @param edits of the sources
 * @param firstSeed of those that are tried
 */
public record Mutant(String name, List<String> checkers, List<Edit> edits, long firstSeed) {
    /** The checks that production makes itself, of whatever it relies on. */
    static final String REPLICA = "replica invariant";

    private static final String MISSING_REPLY =
            "throw new Invariant.Broken(\"reply \" + cxid + \" is missing between \" + first + \" and \" + last);";

    /**
     * @param file below {@code io/fluxkeeper/core}, without its suffix
     * @param find occurs there once
     * @param replacement instead of it
     */
    public record Edit(String file, String find, String replacement) {}

    static Mutant of(String name, String checkers, String file, String find, String replacement) {
        return new Mutant(name, List.of(checkers.split(", ")), List.of(new Edit(file, find, replacement)), 1);
    }

    /** The same with a replica that does not check its own invariants. */
    Mutant withoutInvariants() {
        List<String> others = new ArrayList<>(checkers);
        others.remove(REPLICA);
        return new Mutant(name + ", and the replica's own checks off", List.copyOf(others), edits, firstSeed)
                .and("Invariant", "if (!holds) {", "if (false) {")
                .and("journal/FileJournal", "if (!follows || !entry.zxid().isAfter(state.last())) {", "if (false) {")
                .and("session/ReplyTable", MISSING_REPLY, "return new byte[0];");
    }

    /** The same and one more place changed: for a breakage in two places, or that another rule masks. */
    Mutant and(String file, String find, String replacement) {
        List<Edit> more = new ArrayList<>(edits);
        more.add(new Edit(file, find, replacement));
        return new Mutant(name, checkers, List.copyOf(more), firstSeed);
    }

    /** The same, looked for where peers' programs are of several versions. */
    Mutant overAnUpgrade() {
        return new Mutant(name, checkers, edits, 1_000_001);
    }

    /** The same, looked for where an operator makes mistakes. @param from which of these seeds is the first */
    Mutant overMistakes(int from) {
        return new Mutant(name, checkers, edits, 2_000_000 + from);
    }

    /** The same, looked for where ACLs are enforced and change. */
    Mutant whereAclsChange() {
        return new Mutant(name, checkers, edits, 4_000_001);
    }

    /** The same, looked for where an operator writes down other members. */
    Mutant whereMembersAreWritten() {
        return new Mutant(name, checkers, edits, 6_000_001);
    }

    /** The same, looked for where an ensemble is restored from a backup. */
    Mutant whereABackupIsRestored() {
        return new Mutant(name, checkers, edits, 8_000_001);
    }

    /** The same, looked for where flags and member list disagree. */
    Mutant wherePeersAreRelocated() {
        return new Mutant(name, checkers, edits, 9_000_001);
    }

    /** The same, looked for where an operator accepts losses. */
    Mutant whereLossIsAccepted() {
        return new Mutant(name, checkers, edits, 3_000_000);
    }

    /** The same, looked for where values stay in the journal. */
    Mutant whereValuesAreLarge() {
        return new Mutant(name, checkers, edits, 10_000_001);
    }

    Mutant whereAMajorityIsDamaged() {
        return new Mutant(name, checkers, edits, 7_000_001);
    }
}
