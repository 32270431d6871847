package io.fluxkeeper.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.RecoveryTable.Finding;
import io.fluxkeeper.core.journal.RecoveryTable.OtherStates;
import io.fluxkeeper.core.journal.RecoveryTable.Plan;
import io.fluxkeeper.core.journal.RecoveryTable.Situation;
import io.fluxkeeper.core.journal.RecoveryTable.Start;
import io.fluxkeeper.core.journal.RecoveryTable.Vote;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the promises of recovery for every finding in every situation. */
class RecoveryTableTest {
    private static final Set<Start> DROPPING_THE_LOG = EnumSet.of(Start.NEWEST, Start.NEWEST_JOINED, Start.EMPTY);

    private static List<Situation> situations() {
        List<Situation> all = new ArrayList<>();
        for (Membership membership : Membership.values()) {
            for (int bits = 0; bits < 16; bits++) {
                all.add(new Situation(membership, (bits & 1) > 0, (bits & 2) > 0, (bits & 4) > 0, (bits & 8) > 0));
            }
        }
        return all;
    }

    @ParameterizedTest
    @EnumSource
    void aMemberThatDropsItsLogNeverKeepsItsVoteUnasked(Finding finding) {
        for (Situation situation : situations()) {
            Plan plan = RecoveryTable.decide(finding, situation);
            if (DROPPING_THE_LOG.contains(plan.start())) {
                assertThat(plan.vote()).as("%s", situation).isNotEqualTo(Vote.UNAFFECTED);
            }
            if (plan.vote() == Vote.KEPT_DESPITE_LOSS) {
                assertThat(situation).matches(Situation::alone).matches(Situation::acceptLoss);
            }
            if (plan.vote() == Vote.NEVER_HAD) {
                assertThat(situation.membership()).isEqualTo(Membership.NONE);
            }
            if (plan.start() == Start.REBUILT) {
                assertThat(situation).matches(Situation::journalComplete);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void acceptLossAlwaysStartsAndThrowsNoStateAway(Finding finding) {
        for (Situation situation :
                situations().stream().filter(Situation::acceptLoss).toList()) {
            Plan plan = RecoveryTable.decide(finding, situation);

            assertThat(plan.vote()).as("%s", situation).isNotEqualTo(Vote.REFUSE);
            assertThat(plan.start()).as("%s", situation).isNotEqualTo(Start.EMPTY);
            assertThat(RecoveryTable.otherStates(situation)).isEqualTo(OtherStates.KEEP_ALL);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSolePeerNeverWaitsForOthers(Finding finding) {
        assertThat(situations())
                .filteredOn(Situation::alone)
                .extracting(
                        situation -> RecoveryTable.decide(finding, situation).vote())
                .doesNotContain(Vote.GIVEN_UP);
    }
}
