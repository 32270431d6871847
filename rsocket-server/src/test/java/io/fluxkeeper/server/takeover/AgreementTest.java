package io.fluxkeeper.server.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.takeover.Agreement.Step;
import io.fluxkeeper.server.takeover.Report.Findings;
import io.fluxkeeper.server.takeover.Report.Fit;
import io.fluxkeeper.server.takeover.Report.Phase;
import io.fluxkeeper.server.takeover.Report.Purpose;
import io.fluxkeeper.server.takeover.Report.Verdict;
import io.fluxkeeper.server.takeover.ServerState.Mode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AgreementTest {
    private static Report report(int peer, Phase phase, long epoch, long zxid) {
        return Report.vote(new PeerId(peer), epoch, zxid, ServingQuorum.NONE).in(phase);
    }

    private static Report running(int peer, Mode mode, Purpose purpose) {
        Findings armed = new Findings(Verdict.READY, Fit.FITS, ServingQuorum.NONE, purpose);
        return new Report(new PeerId(peer), Phase.RUNNING, 1, 1, 0, new ServerState(mode, true, "3.9.7", 1, 1), armed);
    }

    private static List<Step> steps(Report... all) {
        return Stream.of(all)
                .map(own -> new Agreement(own, List.of(all)).next())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"UNREACHABLE", "BUSY", "NOT_READY", "RUNNING"})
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
    void onePeerThatHasCalledTheTakeOverOffOutweighsThoseThatMissedTheFailure() {
        Findings calledOff = new Findings(Verdict.CALLED_OFF, Fit.FITS, ServingQuorum.NONE, Purpose.TAKE_OVER);
        Report witness = new Report(new PeerId(1), Phase.STOPPED, 1, 1, 0, ServerState.STOPPED, calledOff);
        assertThat(steps(witness, report(2, Phase.STOPPED, 1, 1))).containsOnly(Step.WAIT);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_READY", "RUNNING", "STOPPED"})
    void aPeerWithoutAGoodFenceLearnsThatTheOthersHaveServed(Phase phase) {
        Report own = report(1, phase, 2, 9);
        Agreement agreement = new Agreement(own, List.of(own, Report.of(new PeerId(2), Phase.COMPLETE)));
        assertThat(agreement.next()).isEqualTo(Step.WAIT);
        assertThat(agreement.describe()).contains("peers [2] have served", "without --take-over");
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
        Report own = running(1, Mode.LEADER, Purpose.TAKE_OVER);
        assertThat(new Agreement(own, List.of(own, report(2, Phase.STOPPED, 1, 1))).describe())
                .contains("restart");
        assertThat(new Agreement(own, List.of(own, running(2, Mode.FOLLOWER, Purpose.TAKE_OVER))).describe())
                .startsWith("ready to take over")
                .doesNotContain("restart");
    }

    @Test
    void onlyServersOfTheLastQuorumCanWinWhicheverPeerHasSeenThem() {
        assertThat(steps(
                        Report.vote(new PeerId(1), 1, 5, ServingQuorum.decode("checked-exists,1:3,1,3")),
                        Report.vote(new PeerId(2), 1, 6, ServingQuorum.NONE),
                        Report.vote(new PeerId(3), 1, 4, ServingQuorum.decode("checked-exists,1:4,2,3")),
                        Report.vote(new PeerId(4), 9, 9, ServingQuorum.NONE)))
                .containsExactly(Step.WAIT, Step.INSTALL, Step.WAIT, Step.WAIT);
    }

    /** Servers 1 and 2 have served last, and server 3 has since received the files of another ensemble. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"1:9,1,2,3", "2:4,1,2,3", "2:5,1,2,3", "2:4,1,3", "2:5,1,3", "2:5,2,3"})
    void aPeerThatMissedTheLastQuorumDoesNotLetItsServerWin(String outdated) {
        ServingQuorum last = ServingQuorum.decode("checked-exists,2:5,1,2");
        Report one = Report.vote(new PeerId(1), 2, 5, last);
        Report two = Report.vote(new PeerId(2), 2, 6, last);
        Report three = Report.vote(new PeerId(3), 7, 1, ServingQuorum.decode("checked-exists," + outdated));
        assertThat(steps(one, two, three)).containsExactly(Step.WAIT, Step.INSTALL, Step.WAIT);

        // Its own fence names the last quorum too, whether or not the others are fenced first.
        Report stopped = three.in(Phase.STOPPED);
        for (Phase others : List.of(Phase.STOPPED, Phase.FENCED)) {
            assertThat(new Agreement(stopped, List.of(one.in(others), two.in(others), stopped)).lastQuorum())
                    .isEqualTo(last);
        }
    }

    @Test
    void aQuorumDoesNotCountOnceAMemberHasLostWhatItHadLogged() {
        Report old = Report.vote(new PeerId(3), 2, 9, ServingQuorum.decode("checked-exists,2:7,1,2,3"));
        Report one = Report.vote(new PeerId(1), 2, 7, ServingQuorum.decode("checked-exists,1:1,1,2"));
        for (Report two : List.of(report(2, Phase.FENCED, 1, 8), report(2, Phase.FENCED, 2, 6))) {
            assertThat(steps(one, two, old)).containsExactly(Step.INSTALL, Step.WAIT, Step.WAIT);
        }
        assertThat(steps(one, report(2, Phase.FENCED, 2, 7), old)).containsExactly(Step.WAIT, Step.WAIT, Step.INSTALL);
    }

    /** A backup that is restored over server 2 may remove its fence too. */
    @ParameterizedTest
    @EnumSource(names = {"STOPPED", "FENCED"})
    void nobodyWinsIfAMemberOfTheOnlyQuorumLosesItsFilesBehindTheFences(Phase restored) {
        ServingQuorum last = ServingQuorum.decode("open-exists,2:5,1,2");
        Report one = Report.vote(new PeerId(1), 2, 5, last);
        Report two = report(2, restored, 2, 4);
        Report outsider = Report.vote(new PeerId(3), 7, 1, last);
        assertThat(steps(one, two, outsider)).containsOnly(Step.WAIT);
        assertThat(new Agreement(one, List.of(one, two, outsider)).describe())
                .startsWith("not ready: servers [2] have lost transactions")
                .doesNotContain("start ZooKeeper");
    }

    @Test
    void aMemberThatLosesItsFilesBeforeTheFencesIsNamed() {
        Report one = Report.vote(new PeerId(1), 2, 5, ServingQuorum.decode("checked-exists,2:5,1,2"))
                .in(Phase.STOPPED);
        Agreement agreement = new Agreement(one, List.of(one, Report.of(new PeerId(2), Phase.STOPPED)));
        assertThat(agreement.next()).isEqualTo(Step.WAIT);
        assertThat(agreement.describe()).startsWith("not ready: servers [2] have lost transactions");
    }

    @Test
    void aWinnerThatHasRestartedIsNotMistakenForOneThatLostItsFiles() {
        Report own = Report.vote(new PeerId(1), 2, 5, ServingQuorum.decode("checked-exists,2:5,1,2"));
        Agreement agreement = new Agreement(own, List.of(own, Report.of(new PeerId(2), Phase.INSTALLED)));
        assertThat(agreement.next()).isEqualTo(Step.JOIN);
        assertThat(agreement.describe()).isEqualTo("taking over");
    }

    @Test
    void onePeerInADryRunPreventsTheTakeOver() {
        Report own = running(1, Mode.LEADER, Purpose.TAKE_OVER);
        Report dryRun = running(2, Mode.FOLLOWER, Purpose.DRY_RUN);
        assertThat(new Agreement(own, List.of(own, dryRun)).describe())
                .startsWith("not ready: peers [2] run with --dry-run");
        assertThat(steps(own.in(Phase.STOPPED), dryRun.in(Phase.STOPPED))).containsOnly(Step.WAIT);
    }

    @Test
    void followersAloneAreNoQuorum() {
        Report own = running(1, Mode.FOLLOWER, Purpose.TAKE_OVER);
        assertThat(new Agreement(own, List.of(own, running(2, Mode.FOLLOWER, Purpose.TAKE_OVER))).describe())
                .startsWith("not ready: ZooKeeper has no quorum");
    }

    @ParameterizedTest
    @CsvSource({
        "3.6.3, true",
        "3.7.2, true",
        "3.8.3, true",
        "3.8.4, false",
        "3.8.10, false",
        "3.9.1, true",
        "3.9.2, false",
        "3.10.0, false",
        "unknown, false"
    })
    void existsIsOpenInTheseVersions(String version, boolean open) {
        assertThat(new ServerState(Mode.LEADER, true, version, 0, 0).hasOpenExists())
                .isEqualTo(open);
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
