package io.fluxkeeper.core.simulation.mutant;

import java.util.ArrayList;
import java.util.List;

/**
 * One deliberate bug.
 *
 * @param name describes the broken rule
 * @param checkers the checkers of which one must catch it
 * @param edits the source changes
 * @param firstSeed the first seed to try
 */
public record Mutant(String name, List<String> checkers, List<Edit> edits, long firstSeed) {
    /** The checker name for the production code's own invariant checks. */
    static final String REPLICA = "replica invariant";

    private static final String MISSING_REPLY =
            "throw new Invariant.Broken(\"the reply table for cxids \" + first + \" to \" + last + \" lacks cxid \" + cxid);";

    /**
     * @param file the path below {@code io/fluxkeeper/core}, without the extension
     * @param find source text that must occur exactly once in the file
     * @param replacement the text that replaces it
     */
    public record Edit(String file, String find, String replacement) {}

    static Mutant of(String name, String checkers, String file, String find, String replacement) {
        return new Mutant(name, List.of(checkers.split(", ")), List.of(new Edit(file, find, replacement)), 1);
    }

    /** If the replica's own checks may notice this bug, disables them: a checker of the simulation must notice it too. */
    Mutant unmasked() {
        if (!checkers.contains(REPLICA)) {
            return this;
        }
        List<String> others = new ArrayList<>(checkers);
        others.remove(REPLICA);
        return new Mutant(name, List.copyOf(others), edits, firstSeed)
                .and("Invariant", "if (!condition) {", "if (false) {")
                .and("journal/FileJournal", "if (!follows || !entry.zxid().isAfter(state.last())) {", "if (false) {")
                .and("session/ReplyTable", MISSING_REPLY, "return new byte[0];");
    }

    /** Adds an edit, for a bug that spans two places or is masked by another rule. */
    Mutant and(String file, String find, String replacement) {
        List<Edit> more = new ArrayList<>(edits);
        more.add(new Edit(file, find, replacement));
        return new Mutant(name, checkers, List.copyOf(more), firstSeed);
    }

    /** Runs this mutant with seeds that have rolling upgrades. */
    Mutant overAnUpgrade() {
        return new Mutant(name, checkers, edits, 1_000_001);
    }

    /**
     * Runs this mutant with seeds that have operator mistakes.
     *
     * @param from the offset of the first seed in that range
     */
    Mutant overMistakes(int from) {
        return new Mutant(name, checkers, edits, 2_000_000 + from);
    }

    /** Runs this mutant with seeds that enforce and change ACLs. */
    Mutant whereAclsChange() {
        return new Mutant(name, checkers, edits, 4_000_001);
    }

    /** Runs this mutant with seeds that rewrite the member list. */
    Mutant whereMembersAreWritten() {
        return new Mutant(name, checkers, edits, 6_000_001);
    }

    /** Runs this mutant with seeds that restore the ensemble from a backup. */
    Mutant whereABackupIsRestored() {
        return new Mutant(name, checkers, edits, 8_000_001);
    }

    /** Runs this mutant with seeds in which flags and member list disagree. */
    Mutant wherePeersAreRelocated() {
        return new Mutant(name, checkers, edits, 9_000_001);
    }

    /** Runs this mutant with seeds that use --accept-loss. */
    Mutant whereLossIsAccepted() {
        return new Mutant(name, checkers, edits, 3_000_000);
    }

    Mutant whereAMajorityReturns() {
        return new Mutant(name, checkers, edits, 3_500_000);
    }

    /** Runs this mutant with seeds that use blobs. */
    Mutant whereValuesAreLarge() {
        return new Mutant(name, checkers, edits, 10_000_001);
    }

    Mutant whereDisksFill() {
        return new Mutant(name, checkers, edits, 10_300_000);
    }

    /** @param withBlobs whether the seeds also use blobs, and write change log blocks ahead of their checkpoint */
    Mutant whereRunningPeersAreDamaged(boolean withBlobs) {
        return new Mutant(name, checkers, edits, withBlobs ? 15_500_001 : 5_500_001);
    }

    Mutant whereTheQuorumNeedsASnapshot() {
        return new Mutant(name, checkers, edits, 5_750_000);
    }

    Mutant withRecipes() {
        return new Mutant(name, checkers, edits, 20_000_001);
    }

    Mutant whereLinksStall() {
        return new Mutant(name, checkers, edits, 400_000);
    }

    Mutant whereLinksStayDown() {
        return new Mutant(name, checkers, edits, 500_000);
    }

    Mutant whereARowIsLost() {
        return new Mutant(name, checkers, edits, 7_500_001);
    }

    Mutant whereAMajorityIsDamaged() {
        return new Mutant(name, checkers, edits, 7_000_001);
    }
}
