package io.fluxkeeper.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.PersistedMembership;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.JournalScan;
import io.fluxkeeper.core.journal.TestJournal;
import io.fluxkeeper.core.repair.DirectoryRepair;
import io.fluxkeeper.core.repair.LossyRepair;
import io.fluxkeeper.core.repair.RepairResponder;
import io.fluxkeeper.core.repair.RepairResult;
import io.fluxkeeper.core.repair.RepairSource;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.VersionedStateFiles;
import io.fluxkeeper.core.znode.Identity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When a repair restores a peer's vote, and what {@code --accept-loss} saves otherwise. The simulation covers the rest.
 */
class DamagedDirectoryTest {

    private static final String STATE = "state-0000000000000000.mv";
    private static final List<PeerId> MEMBERS = List.of(new PeerId(1), new PeerId(2), new PeerId(3));
    private static final Zxid CHECKPOINT = Zxid.of(1, 64);
    private static final Zxid LAST = Zxid.of(1, 66);

    private final Directory damaged = new Directory(1);
    private final Directory intact = new Directory(2);

    private static final class Directory {

        final FaultyFiles files = new FaultyFiles();
        final VersionedStateFiles states = new VersionedStateFiles();
        final PeerId id;
        List<PeerId> members = MEMBERS;
        Algorithm algorithm = Algorithm.ZAB;

        Directory(int id) {
            this.id = new PeerId(id);
        }

        StartedPeer start(boolean acceptLoss) throws IOException {
            return new StartedPeer(
                    files,
                    states,
                    new PeerRecovery.Options(
                            id,
                            algorithm,
                            EnsembleSettings.DEFAULT,
                            new TreeSet<>(members),
                            acceptLoss,
                            TestJournal.SMALL,
                            SemanticsVersion.known(),
                            7));
        }

        /** Four znodes are in the checkpoint, and two more only in the journal, whose beginning is trimmed. */
        void fill() throws IOException {
            fill(CHECKPOINT);
        }

        void fill(Zxid checkpoint) throws IOException {
            try (StartedPeer peer = start(false)) {
                peer.found();
                peer.append(
                        algorithm == Algorithm.ZAB ? new DurableRecord.Epochs(1, 1) : new DurableRecord.Promised(1));
                logHistory(peer);
                peer.commitState(checkpoint);
                peer.recovered.journal().trim(checkpoint);
            }
        }

        void damage(StateTable table, String key) {
            assertThat(states.flipBit(STATE, table, table.storedKey(key))).isTrue();
        }

        RepairSource source(StartedPeer running) {
            RepairResponder responder = new RepairResponder(files, states, id, 1_000);
            return new RepairSource(request -> responder.answer(running.recovered.store(), request));
        }
    }

    @Test
    void repairedPeerVotesWithItsFullLogAndKeepsLaterPromises() throws IOException {
        RepairResult repaired =
                Objects.requireNonNull(repairedWhile(peer -> peer.append(new DurableRecord.Epochs(5, 1))));

        assertThat(repaired.install(TestJournal.SMALL)).isTrue();

        try (StartedPeer peer = damaged.start(false)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.FOUNDED);
            assertThat(peer.log().last()).isEqualTo(LAST);
            assertThat(peer.log().acceptedEpoch()).isEqualTo(5);
            assertThat(peer.recovered.state().tree().get("/b")).isNotNull();
            assertThat(damaged.states.hasDamaged()).isFalse();
        }
    }

    @Test
    void repairIsNotInstalledIfThePeerWasPromotedMeanwhile() throws IOException {
        assertNotInstalledAfter(memory -> memory.with(memory.boots().withNewVote(0)));
    }

    @ParameterizedTest
    @CsvSource({"/voted, true", "/other, false"})
    void anOldVoteIsRestoredOnlyIfThePeerHasNotLearnedAnotherDecision(String decided, boolean installed)
            throws IOException {
        damaged.algorithm = Algorithm.MULTI_PAXOS;
        intact.algorithm = Algorithm.MULTI_PAXOS;
        damaged.fill();
        intact.fill();
        try (StartedPeer peer = damaged.start(false)) {
            byte[] vote = TransactionCodec.encode(StateHarness.transaction(1_000, create("/voted")));
            peer.append(new DurableRecord.Accepted(1, LAST.next(), vote));
        }

        RepairResult repaired = Objects.requireNonNull(damagedAndRepairedWhile(peer -> {
            logHistory(peer);
            peer.log(create(decided));
        }));

        assertThat(repaired.install(TestJournal.SMALL)).isEqualTo(installed);
    }

    @Test
    void repairIsNotInstalledIfMembershipChangedMeanwhile() throws IOException {
        assertNotInstalledAfter(memory -> memory.with(JointConfig.initial(List.of(intact.id))));
    }

    @ParameterizedTest
    @CsvSource({"ZAB, false", "ZAB, true", "MULTI_PAXOS, false", "MULTI_PAXOS, true"})
    void aPeerThatLearnsOfItsLeadersChangeOfVotersIsStillRepaired(Algorithm algorithm, boolean committed)
            throws IOException {
        damaged.algorithm = algorithm;
        intact.algorithm = algorithm;
        JointConfig before = JointConfig.initial(MEMBERS);
        VoterSet next = before.committed().next(1, new TreeSet<>(List.of(damaged.id, intact.id)));
        JointConfig learned = committed ? before.commit(next) : before.enterJoint(next);
        damaged.fill();
        intact.fill();
        try (StartedPeer peer = damaged.start(false)) {
            peer.append(new DurableRecord.MembershipUpdate(peer.log().memory().with(before)));
        }

        RepairResult repaired = Objects.requireNonNull(damagedAndRepairedWhile(peer -> {
            peer.append(new DurableRecord.MembershipUpdate(peer.log().memory().with(learned)));
            assertThat(repair()).isNotNull();
        }));

        assertThat(repaired.install(TestJournal.SMALL)).isTrue();
        try (StartedPeer peer = damaged.start(false)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.FOUNDED);
            assertThat(peer.log().memory().members()).isEqualTo(learned);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repairIsNotInstalledAfterAnUnsafeRecovery(boolean changedSince) throws IOException {
        VoterSet forced = VoterSet.forced(intact.id, 1_001);
        VoterSet voters = changedSince ? forced.next(1_001, new TreeSet<>(MEMBERS)) : forced;

        assertNotInstalledAfter(memory -> memory.with(new JointConfig(voters, List.of())));
    }

    @Test
    void journalEndingBeforeItsSyncMarkerIsNotRepaired() throws IOException {
        damaged.fill();
        List<String> segments = JournalScan.segments(damaged.files);
        damaged.files.cut(segments.get(segments.size() - 1), 10);

        try (StartedPeer peer = damaged.start(false)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.LEARNER);
            assertThat(repair()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acceptLossOnASinglePeerKeepsIntactRowsAndTheJournal(boolean wasAlwaysAlone) throws IOException {
        damaged.members = wasAlwaysAlone ? List.of(damaged.id) : MEMBERS;
        damaged.fill();
        damaged.damage(StateTable.ZNODES, "/a");
        damaged.damage(StateTable.ZNODES, "/b");
        damaged.damage(StateTable.SETTINGS, "sessionsMax");
        if (!wasAlwaysAlone) {
            damaged.start(false).close();
            damaged.members = List.of(damaged.id);
        }

        try (StartedPeer peer = damaged.start(true)) {
            assertThat(peer.log().note())
                    .contains(
                            "the znodes between /a/child and /c", "the data and ACL of /a,", "the setting sessionsMax");
            assertHasAllButB(peer);
        }
    }

    @Test
    void acceptLossWithOtherPeersLosesOnlyRowsCorruptEverywhere() throws IOException {
        damaged.fill();
        try (StartedPeer peer = damaged.start(false)) {
            peer.recovered.journal().idle(LAST);
        }
        intact.fill();
        damaged.damage(StateTable.ZNODES, "/b");
        damaged.damage(StateTable.ZNODES, "/c");
        intact.damage(StateTable.ZNODES, "/b");
        List<String> reports = new ArrayList<>();
        RepairResult partial;
        try (StartedPeer peer = damaged.start(true);
                StartedPeer other = intact.start(false)) {
            List<RepairSource> sources = List.of(damaged.source(peer), intact.source(other));
            assertThat(Objects.requireNonNull(repair()).attempt(sources)).isNull();
            partial = new LossyRepair(damaged.files, damaged.states, damaged.id, Algorithm.ZAB)
                    .attempt(sources, Zxid.ZERO, reports::add);
        }

        assertThat(Objects.requireNonNull(partial).install(TestJournal.SMALL)).isTrue();

        assertThat(reports).singleElement().asString().endsWith("the change log; the znodes between /a/child and /c");
        try (StartedPeer peer = damaged.start(true)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.LEARNER);
            assertThat(peer.log().committed())
                    .as("unverified entries are not committed")
                    .isEqualTo(CHECKPOINT);
            peer.log().entries().forEach(entry -> peer.recovered.state().apply(entry.zxid(), entry.payload()));
            assertHasAllButB(peer);
        }
    }

    @Test
    void acceptingTheLossPrefersAnOlderCheckpointThatIsComplete() throws IOException {
        damaged.fill();
        intact.fill(Zxid.of(1, 62));
        damaged.damage(StateTable.ZNODES, "/b");
        List<String> reports = new ArrayList<>();

        try (StartedPeer peer = damaged.start(true);
                StartedPeer other = intact.start(false)) {
            new LossyRepair(damaged.files, damaged.states, damaged.id, Algorithm.ZAB)
                    .attempt(List.of(damaged.source(peer), intact.source(other)), Zxid.ZERO, reports::add);
        }

        assertThat(reports)
                .singleElement()
                .asString()
                .contains("Recovered up to " + LAST)
                .endsWith("Lost: nothing from the checkpoint");
    }

    private static void logHistory(StartedPeer peer) throws IOException {
        peer.openSessions(60);
        for (String path : List.of("/a", "/a/child", "/b", "/c", "/d", "/c/late")) {
            peer.log(create(path));
        }
    }

    private static Transaction.Write create(String path) {
        return new Transaction.Write(null, 0, false, List.of(StateHarness.create(path)), List.of(Identity.ANYONE));
    }

    private static void assertHasAllButB(StartedPeer peer) {
        StateMachine state = peer.recovered.state();
        state.audit();
        assertThat(peer.log().last()).isEqualTo(LAST);
        assertThat(state.sessions()).hasSize(60);
        assertThat(List.of("/a", "/a/child", "/c", "/d", "/c/late"))
                .allMatch(path -> state.tree().get(path) != null);
        assertThat(state.tree().get("/b")).isNull();
        assertThat(state.changes().beginsAfter(Zxid.of(1, 62)))
                .as("an earlier watch gets a reset")
                .isTrue();
    }

    private interface Step {
        void run(StartedPeer peer) throws IOException;
    }

    private void assertNotInstalledAfter(UnaryOperator<PersistedMembership> change) throws IOException {
        RepairResult repaired = Objects.requireNonNull(repairedWhile(peer -> peer.append(
                new DurableRecord.MembershipUpdate(change.apply(peer.log().memory())))));

        assertThat(repaired.install(TestJournal.SMALL)).isFalse();

        try (StartedPeer peer = damaged.start(false)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.LEARNER);
            assertThat(repair()).isNull();
        }
    }

    /** @param meanwhile what the peer does between the repair and its installation */
    private @Nullable RepairResult repairedWhile(Step meanwhile) throws IOException {
        damaged.fill();
        intact.fill();
        return damagedAndRepairedWhile(meanwhile);
    }

    private @Nullable RepairResult damagedAndRepairedWhile(Step meanwhile) throws IOException {
        damaged.damage(StateTable.ZNODES, "/b");
        try (StartedPeer peer = damaged.start(false);
                StartedPeer other = intact.start(false)) {
            assertThat(peer.log().membership()).isEqualTo(Membership.LEARNER);
            RepairResult repaired =
                    Objects.requireNonNull(repair()).attempt(List.of(damaged.source(peer), intact.source(other)));
            meanwhile.run(peer);
            return repaired;
        }
    }

    private @Nullable DirectoryRepair repair() throws IOException {
        return DirectoryRepair.of(damaged.files, damaged.states, damaged.id, damaged.algorithm);
    }
}
