package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.Boot;
import io.fluxkeeper.core.consensus.membership.DisplacedConfig;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.LogOrigin;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalSettings;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.VersionedStateFiles;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The ensemble information that a data directory keeps across restarts. */
class EnsembleFileTest {
    private final FaultyFiles files = new FaultyFiles();
    private final VersionedStateFiles stores = new VersionedStateFiles();
    private int startBits;

    private static TreeSet<PeerId> peers(int... ids) {
        return new TreeSet<>(IntStream.of(ids).mapToObj(PeerId::new).toList());
    }

    private StartedPeer start(boolean acceptLoss, int... ensemble) throws IOException {
        return new StartedPeer(
                files,
                stores,
                new PeerRecovery.Options(
                        new PeerId(1),
                        Algorithm.ZAB,
                        EnsembleSettings.DEFAULT,
                        peers(ensemble),
                        acceptLoss,
                        JournalSettings.DEFAULT,
                        SemanticsVersion.known(),
                        ++startBits));
    }

    private static List<PeerId> members(StartedPeer peer) {
        return List.copyOf(Objects.requireNonNull(peer.log().memory().members())
                .committed()
                .peers());
    }

    @Test
    void bootstrappedPeerWithoutMembersAdoptsTheConfiguredOnesOnce() throws IOException {
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            assertThat(peer.log().memory().members()).isNull();
            peer.found();
        }
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            assertThat(members(peer)).containsExactlyElementsOf(peers(1, 2, 3));
        }
        try (StartedPeer peer = start(false, 1, 2, 4)) {
            assertThat(members(peer)).containsExactlyElementsOf(peers(1, 2, 3));
        }
    }

    @ParameterizedTest
    @EnumSource
    void displacedConfigurationAndLogOriginSurviveARestart(LogOrigin origin) throws Exception {
        JointConfig joint = JointConfig.initial(peers(1, 2, 3)).enterJoint(new VoterSet(4, 1, peers(1, 2, 4)));
        PersistedMembership stored = PersistedMembership.NONE
                .with(new JointConfig(VoterSet.forced(new PeerId(3), 1_004), List.of()))
                .withDisplaced(new DisplacedConfig(joint, Zxid.of(4, 17)))
                .withLogOrigin(origin)
                .withReachedAt(List.of(-7, 9));

        EnsembleFile.write(files, stored);

        assertThat(EnsembleFile.read(files)).isEqualTo(stored);
    }

    @Test
    void peerRefusesToStartIfConfiguredWithTooFewMembers() throws IOException {
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            peer.found();
        }
        start(false, 1, 2, 3).close();
        assertThatThrownBy(() -> start(false, 1))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessage(
                        "The data directory memory belongs to an ensemble of the peers 1, 2, 3, but this peer is configured"
                                + " with peer 1 alone, which cannot form a majority. Keep the directory and list all members in"
                                + " --ensemble. If the other members are permanently lost, start once with --accept-loss.");
        start(false, 1, 2).close();
        start(true, 1).close();
    }

    @Test
    void peerThatLearnedNewVotersBeforeTheMemberListStartsWithItsOldFlags() throws IOException {
        JointConfig initial = JointConfig.initial(peers(1, 2, 3));
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            peer.found();
        }
        for (JointConfig learned : List.of(
                initial.enterJoint(new VoterSet(7, 1, peers(1, 4, 5))),
                initial.commit(new VoterSet(7, 1, peers(1, 4, 5))),
                initial.commit(new VoterSet(7, 2, peers(2, 4, 5))))) {
            try (StartedPeer peer = start(false, 1, 2, 3)) {
                peer.append(
                        new DurableRecord.MembershipUpdate(peer.log().memory().with(learned)));
            }
            try (StartedPeer peer = start(false, 1, 2, 3)) {
                assertThat(peer.log().memory().members()).isEqualTo(learned);
            }
            assertThatThrownBy(() -> start(false, 1)).hasMessageContaining("cannot form a majority");
        }
    }

    /** The member list has the addresses and is more recent than any command line. */
    @Test
    void storedMemberListOverridesTheConfiguredPeers() throws IOException {
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            peer.found();
            JointConfig members = new JointConfig(new VoterSet(7, 1, peers(1, 4, 5)), List.of());
            peer.append(new DurableRecord.MembershipUpdate(
                    peer.log().memory().with(members).withMemberList()));
        }
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            assertThat(members(peer)).containsExactlyElementsOf(peers(1, 4, 5));
            assertThat(peer.log().memory().hasMemberList()).isTrue();
        }
        try (StartedPeer peer = start(false, 1)) {
            assertThat(members(peer)).containsExactlyElementsOf(peers(1, 4, 5));
        }
    }

    @Test
    void membershipSurvivesRestartAndEachBootIsDistinct() throws IOException {
        PersistedMembership written;
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            peer.found();
            JointConfig members = JointConfig.initial(peers(1, 2, 3)).enterJoint(new VoterSet(7, 1, peers(1, 2, 3, 4)));
            written = peer.log()
                    .memory()
                    .with(members)
                    .met(new PeerId(2), new Boot(977, -5))
                    .withLossAccepted(true);
            peer.append(new DurableRecord.MembershipUpdate(written));
        }
        try (StartedPeer peer = start(true, 1, 2, 3)) {
            PersistedMembership read = peer.log().memory();
            assertThat(read.members()).isEqualTo(written.members());
            assertThat(read.met()).isEqualTo(written.met());
            assertThat(read.lossAccepted()).isTrue();
            assertThat(read.boots().newest()).isEqualTo(2);
            assertThat(read.boots().nonces()).containsExactly(2, 1);
            assertThat(peer.log().acceptsLoss()).as("it counted before").isFalse();
            assertThat(peer.log().note()).contains("applies to one start only");
        }
        start(false, 1, 2, 3).close();
        try (StartedPeer peer = start(true, 1, 2, 3)) {
            assertThat(peer.log().acceptsLoss()).isTrue();
        }
    }

    @Test
    void syncedBallotSurvivesARestartUnlessTheJournalLacksItsPromise() throws IOException {
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            peer.found();
            peer.append(new DurableRecord.Promised(514));
            peer.append(new DurableRecord.MembershipUpdate(peer.log().memory().withSyncedBallot(514)));
        }
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            assertThat(peer.log().memory().syncedBallot()).isEqualTo(514);
            peer.append(new DurableRecord.MembershipUpdate(peer.log().memory().withSyncedBallot(771)));
        }
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            assertThat(peer.log().memory().syncedBallot()).isZero();
        }
    }

    @Test
    void corruptFileDemotesThePeerToLearner() throws IOException {
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            peer.found();
        }
        start(false, 1, 2, 3).close();
        files.flipBit("peer.ensemble", 12, 1);
        try (StartedPeer peer = start(false, 1, 2, 3)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.LEARNER);
            assertThat(peer.log().note()).startsWith("peer.ensemble is damaged");
        }
    }
}
