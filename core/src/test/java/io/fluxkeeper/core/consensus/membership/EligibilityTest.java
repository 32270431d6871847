package io.fluxkeeper.core.consensus.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.Eligibility.Facts;
import io.fluxkeeper.core.consensus.membership.Eligibility.Rule;
import io.fluxkeeper.core.consensus.membership.Supersession.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares {@link Eligibility} with its table in the manual, for every combination of facts. */
class EligibilityTest {
    private static final Path MANUAL = Path.of("docs/internals/membership.md");
    private static final int FLAGS = 7;

    /** A row of the manual's table. A permission is "yes", "no" or "only under Zab". */
    private record Row(Rule rule, String follows, String votes, String leads) {}

    @Test
    void everyCombinationOfFactsGivesWhatTheManualSays() throws IOException {
        List<Row> table = table();
        assertThat(table).extracting(Row::rule).containsExactly(Rule.values());

        assertThat(everyCombination().stream()
                        .filter(facts -> !agrees(table, facts))
                        .limit(3)
                        .toList())
                .as("facts for which the permissions or the reason differ from the table")
                .isEmpty();
    }

    private static boolean agrees(List<Row> table, Facts facts) {
        List<Row> rows = table.stream().filter(row -> holds(row.rule(), facts)).toList();
        Eligibility actual = Eligibility.of(facts);
        return actual.mayFollow() == allAllow(rows.stream().map(Row::follows), facts)
                && actual.mayVote() == allAllow(rows.stream().map(Row::votes), facts)
                && actual.mayLead() == allAllow(rows.stream().map(Row::leads), facts)
                && actual.reason() == (rows.isEmpty() ? null : rows.get(0).rule());
    }

    @Test
    void onlyAnIntactVoterOfTheCurrentGenerationLeads() {
        assertThat(everyCombination())
                .filteredOn(facts -> Eligibility.of(facts).mayLead())
                .hasSize(2 * 2 * 2) // either algorithm, removed or not, recovery pending or not
                .allMatch(facts -> facts.equals(new Facts(
                        facts.algorithm(),
                        Membership.FOUNDED,
                        true,
                        facts.removed(),
                        facts.recoveryPending(),
                        State.NONE,
                        false,
                        false,
                        false,
                        false)));
    }

    private static boolean allAllow(Stream<String> cells, Facts facts) {
        return cells.allMatch(
                cell -> cell.equals("yes") || cell.equals("only under Zab") && facts.algorithm() == Algorithm.ZAB);
    }

    private static boolean holds(Rule rule, Facts facts) {
        return switch (rule) {
            case REMOVED -> facts.removed();
            case RECOVERY_PENDING -> facts.recoveryPending();
            case SUPERSEDED -> facts.supersession() == State.ACTIVE;
            case LEFT_BEHIND -> facts.supersession() == State.LEFT_BEHIND;
            case MISSED_RECOVERY -> facts.missedRecovery();
            case LACKS_BACKUP -> facts.membership() == Membership.FOUNDED && facts.lacksBackup();
            case CLAIMED -> facts.claimed();
            case DUPLICATE_ID -> facts.duplicateId();
            case NO_ENSEMBLE -> !List.of(Membership.LEARNER, Membership.FOUNDED).contains(facts.membership());
            case LEARNER -> facts.membership() == Membership.LEARNER;
            case OBSERVER -> !facts.inConfiguration();
        };
    }

    private static List<Row> table() throws IOException {
        return Files.readAllLines(MANUAL).stream()
                .dropWhile(line -> !line.startsWith("| rule | "))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.split(" ?\\| ?", -1))
                .map(cells -> new Row(Rule.valueOf(cells[1].replace("`", "")), cells[3], cells[4], cells[5]))
                .toList();
    }

    private static List<Facts> everyCombination() {
        List<Facts> all = new ArrayList<>();
        for (Algorithm algorithm : Algorithm.values()) {
            for (Membership membership : Membership.values()) {
                for (State supersession : State.values()) {
                    for (int bits = 0; bits < 1 << FLAGS; bits++) {
                        all.add(new Facts(
                                algorithm,
                                membership,
                                (bits & 1) != 0,
                                (bits & 2) != 0,
                                (bits & 4) != 0,
                                supersession,
                                (bits & 8) != 0,
                                (bits & 16) != 0,
                                (bits & 32) != 0,
                                (bits & 64) != 0));
                    }
                }
            }
        }
        return all;
    }
}
