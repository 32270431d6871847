package io.fluxkeeper.server.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.takeover.Agreement.Step;
import io.fluxkeeper.server.takeover.Report.Phase;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class AgreementTest {
    private static Report report(int peer, Phase phase, long epoch, long zxid) {
        return new Report(new PeerId(peer), phase, true, epoch, zxid);
    }

    private static List<Step> steps(Report... all) {
        return Stream.of(all)
                .map(own -> new Agreement(own, List.of(all)).next())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNREACHABLE", "NOT_READY", "RUNNING"})
    void aMajorityIsNotEnough(Phase third) {
        for (Phase two : List.of(Phase.STOPPED, Phase.FENCED)) {
            assertThat(steps(report(1, two, 1, 5), report(2, two, 1, 5), report(3, third, 1, 1)))
                    .containsOnly(Step.WAIT);
        }
    }

    @Test
    void somePeerMustHaveSeenZooKeeperRunning() {
        Report booted = Report.of(new PeerId(1), Phase.STOPPED);
        assertThat(steps(booted, Report.of(new PeerId(2), Phase.STOPPED))).containsOnly(Step.WAIT);
        assertThat(steps(booted, report(2, Phase.STOPPED, 1, 1))).containsOnly(Step.FENCE);
        assertThat(steps(booted, Report.of(new PeerId(2), Phase.FENCED))).containsExactly(Step.FENCE, Step.WAIT);
    }

    @Test
    void theEpochDecidesBeforeTheZxidAndObserversDoNotVote() {
        assertThat(steps(
                        report(1, Phase.FENCED, 2, 6),
                        report(2, Phase.FENCED, 2, 5),
                        report(3, Phase.FENCED, 1, 9),
                        report(4, Phase.FENCED, Report.NO_VOTE, 6)))
                .containsExactly(Step.INSTALL, Step.WAIT, Step.WAIT, Step.PREPARE);
    }

    @Test
    void theOperatorLearnsWhenOneRestartWouldStartTheTakeOver() {
        Report own = report(1, Phase.RUNNING, 1, 1);
        assertThat(new Agreement(own, List.of(own, report(2, Phase.STOPPED, 1, 1))).describe())
                .contains("restart");
        assertThat(new Agreement(own, List.of(own, report(2, Phase.RUNNING, 1, 1))).describe())
                .doesNotContain("restart");
    }

    @Test
    void onlyAFencedPeerJoins() {
        assertThat(steps(
                        report(1, Phase.FENCED, 1, 1),
                        report(2, Phase.STOPPED, 1, 1),
                        report(3, Phase.INSTALLED, 0, 0)))
                .containsExactly(Step.JOIN, Step.WAIT, Step.WAIT);
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNING", "STOPPED"})
    void aPeerThatMissedTheWayBackIsNamed(Phase unfenced) {
        Report own = report(1, unfenced, 2, 9);
        assertThat(new Agreement(own, List.of(own, report(2, Phase.INSTALLED, 1, 5))).describe())
                .startsWith("not ready: peers [2]")
                .contains("empty their data directories");
    }

    @Test
    void aPreparedStateMustEqualTheInstalledOne() {
        Report own = report(1, Phase.FENCED, 1, 5);
        Agreement agreement =
                new Agreement(own, List.of(own, report(2, Phase.FENCED, 1, 5).installed(77)));
        assertThat(agreement.isInstalled(own.installed(77))).isTrue();
        assertThat(agreement.isInstalled(own.installed(78))).isFalse();
    }
}
