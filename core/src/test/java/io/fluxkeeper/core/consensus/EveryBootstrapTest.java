package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.Bootstrap;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.InitialState;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import io.fluxkeeper.core.consensus.membership.Quorum;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the real {@link Bootstrap} of three peers for every combination of directories and every order of messages and
 * restarts. A restored backup never ends up in an ensemble that lacks it, and compatible directories always bootstrap.
 */
@Tag("slow")
class EveryBootstrapTest {
    private static final List<PeerId> IDS = Stream.of(1, 2, 3).map(PeerId::new).toList();
    private static final long OLD_ENSEMBLE = 7;
    /** Otherwise each combination of directories is assigned to the peers in only one order. */
    private static final boolean EVERY_ASSIGNMENT = Boolean.getBoolean("orders.full");

    enum Directory {
        EMPTY(null),
        RESTORED(new InitialState(1, 1_000)),
        RESTORED_LATER(new InitialState(1, 2_000)),
        OTHER_BACKUP(new InitialState(2, 1_500)),
        OLD(null);

        @SuppressWarnings("ImmutableEnumChecker") // an immutable record of two numbers
        final @Nullable InitialState backup;

        Directory(@Nullable InitialState backup) {
            this.backup = backup;
        }
    }

    /** @param from the peer whose message arrives; the peer itself for a restart */
    private record Step(int peer, int from) {}

    @ParameterizedTest
    @EnumSource
    void noInterleavingLosesABackupOrBootstrapsTwoEnsembles(Directory first) {
        for (Directory second : Directory.values()) {
            for (Directory third : Directory.values()) {
                if (EVERY_ASSIGNMENT || (first.compareTo(second) <= 0 && second.compareTo(third) <= 0)) {
                    explore(List.of(first, second, third));
                }
            }
        }
    }

    private static void explore(List<Directory> directories) {
        Set<Object> seen = new HashSet<>();
        ArrayDeque<List<Step>> open = new ArrayDeque<>(List.of(List.of()));
        while (!open.isEmpty()) {
            List<Step> steps = open.remove();
            Peers peers = new Peers(directories, steps);
            if (seen.add(peers.state())) {
                peers.check();
                for (int next = 0; next < IDS.size() * IDS.size(); next++) {
                    List<Step> longer = new ArrayList<>(steps);
                    longer.add(new Step(next / IDS.size(), next % IDS.size()));
                    open.add(longer);
                }
            }
        }
    }

    private static final class Peers implements Bootstrap.Callbacks {
        private final List<Directory> directories;
        private final List<Step> steps;
        private final List<Bootstrap> peers = new ArrayList<>();
        private final List<Map<Integer, MembershipStatus>> heard = new ArrayList<>();

        Peers(List<Directory> directories, List<Step> steps) {
            this.directories = directories;
            this.steps = steps;
            for (int peer = 0; peer < IDS.size(); peer++) {
                boolean old = directories.get(peer) == Directory.OLD;
                peers.add(start(peer, old ? Membership.FOUNDED : Membership.NONE, old ? OLD_ENSEMBLE : 0));
                heard.add(new TreeMap<>());
            }
            steps.forEach(this::take);
        }

        private Bootstrap start(int peer, Membership membership, long ensembleId) {
            Bootstrap founding = new Bootstrap(
                    new Ensemble(IDS.get(peer), IDS), new TreeSet<>(IDS), membership, ensembleId, 9 + 2L * peer);
            founding.setRestoredBackup(membership == Membership.NONE ? directories.get(peer).backup : null);
            founding.start(this);
            return founding;
        }

        private void take(Step step) {
            Bootstrap peer = peers.get(step.peer);
            if (step.from == step.peer) {
                peers.set(step.peer, start(step.peer, peer.membership(), peer.ensembleId()));
                heard.get(step.peer).clear();
            } else {
                MembershipStatus introduction = peers.get(step.from).status();
                peer.heard(IDS.get(step.from), introduction, this);
                heard.get(step.peer).put(step.from, introduction);
            }
        }

        Object state() {
            return List.of(peers.stream().map(Bootstrap::status).toList(), heard);
        }

        void check() {
            require(
                    peers.stream()
                                    .map(Bootstrap::ensembleId)
                                    .filter(id -> id != 0)
                                    .distinct()
                                    .count()
                            <= 1,
                    "two ensembles");
            for (Bootstrap peer : peers) {
                if (peer.ensembleId() != 0 && peer.ensembleId() != OLD_ENSEMBLE) {
                    checkInitialState(InitialState.ofEnsemble(peer.ensembleId()));
                }
            }
            for (int peer = 0; peer < IDS.size(); peer++) {
                require(
                        directories.get(peer).backup == null || peers.get(peer).ensembleId() != OLD_ENSEMBLE,
                        "a backup joins the old ensemble");
            }
            if (allHaveMet()) {
                checkOutcome();
            }
        }

        private List<InitialState> backups() {
            return directories.stream()
                    .flatMap(directory -> Stream.ofNullable(directory.backup))
                    .toList();
        }

        private void checkInitialState(@Nullable InitialState initial) {
            require(
                    initial == null
                            ? backups().isEmpty()
                            : backups().contains(initial) && backups().stream().allMatch(initial::supersedes),
                    "the ensemble does not begin with the latest restore");
        }

        private boolean allHaveMet() {
            return heard.stream()
                    .allMatch(known -> known.size() == IDS.size() - 1
                            && known.entrySet().stream()
                                    .allMatch(other -> other.getValue()
                                            .equals(peers.get(other.getKey()).status())));
        }

        private void checkOutcome() {
            boolean compatible = !directories.contains(Directory.OLD)
                    && backups().stream()
                                    .map(InitialState::fingerprint)
                                    .distinct()
                                    .count()
                            <= 1;
            for (Bootstrap peer : peers) {
                require(!compatible || peer.isVoter(), "all have met, and one has no vote");
                require(
                        peer.membership() != Membership.NONE
                                || String.valueOf(peer.note("", new Quorum(IDS), () -> ""))
                                        .contains("empty their data directories"),
                        "a peer waits for ever and names no next step");
            }
        }

        private void require(boolean holds, String otherwise) {
            if (!holds) {
                throw new AssertionError(otherwise + ": " + directories + " after " + steps);
            }
        }

        @Override
        public void recordMembership(DurableRecord.MembershipMark mark) {}

        @Override
        public void reject(PeerId peer, String reason) {
            require(false, reason);
        }
    }
}
