package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How an ensemble is born, and how a peer that forgot everything is kept from voting.
 *
 * <p>An ensemble is founded by its founders: all configured peers, or those the operator names because the others
 * cannot be there; these have some time all the same to say that there is an ensemble already. An un-marked founder
 * takes part only after every other founder has told it, since it started, that it is not founded: had this peer been
 * founded before its disk was wiped, then the leader it acknowledged to is founded still and says so. For founders that
 * are named, the operator answers for those that are not: that there is no ensemble yet. A peer that is no founder
 * waits until one is founded, and learns.
 *
 * <p>A restore is a bootstrap with an {@link InitialState}: each founder is empty or has the same backup, and the latest restore
 * among them counts. A restored peer never joins an existing ensemble, which would discard either its data or theirs.
 */
public final class Founding {
    private final Ensemble ensemble;
    private final SortedSet<PeerId> founders;
    private final Set<PeerId> otherFounders;
    private final long freshEnsembleId;
    private final TreeMap<PeerId, Introduction> heard = new TreeMap<>();
    private Membership membership;
    private long ensembleId;
    /** The backup that this peer's directory was restored from, if that was before this start and any bootstrap. */
    private @Nullable InitialState restored;

    /** Whether those that are not named as founders had time to say that there is an ensemble already. */
    private boolean waited;

    /** What a founding wants done. */
    public interface Port {
        /** Put the mark into the journal and tell every peer, once it is durable. */
        void mark(DurableRecord.MembershipMark mark);

        /** That peer belongs to another ensemble: no word with it. */
        void refuse(PeerId peer, String reason);
    }

    /**
     * @param founders a quorum at least: fewer could not confirm a learner, and two such sets have a peer in common
     * @param freshEnsembleId drawn at random; the id of the ensemble if this peer is the one to propose it
     */
    public Founding(
            Ensemble ensemble,
            SortedSet<PeerId> founders,
            Membership membership,
            long ensembleId,
            long freshEnsembleId) {
        Invariant.check(
                ensemble.quorum().isReachedBy(founders) && ensemble.peers().containsAll(founders),
                "founders %s are no quorum of %s",
                founders,
                ensemble.peers());
        Invariant.check(freshEnsembleId > 0, "an ensemble id is positive, not %d", freshEnsembleId);
        this.ensemble = ensemble;
        this.founders = Collections.unmodifiableSortedSet(new TreeSet<>(founders));
        this.otherFounders = new TreeSet<>(founders);
        otherFounders.remove(ensemble.self());
        this.membership = membership;
        this.ensembleId = ensembleId;
        this.freshEnsembleId = freshEnsembleId;
    }

    /** Call before {@link #start}. */
    void restoredWith(@Nullable InitialState state) {
        restored = state;
    }

    /** Whether this peer has a restored backup and belongs to no ensemble yet. */
    boolean holdsBackup() {
        return restored != null && membership == Membership.NONE;
    }

    public Membership membership() {
        return membership;
    }

    /** 0 while there is none. */
    public long ensembleId() {
        return ensembleId;
    }

    /**
     * What an operator should know of a peer that does not serve; null for nothing.
     *
     * @param reason why else it does not serve; empty for nothing
     * @param quorum that a leader needs
     * @param whoHasMost of the peers that are here, as the end of a sentence
     */
    public @Nullable String note(String reason, Quorum quorum, Supplier<String> whoHasMost) {
        if (membership == Membership.NONE && !ensemble.foreign().allowsBootstrap()) {
            return ensemble.foreign().whyNoBootstrap();
        }
        String conflict = membership == Membership.NONE ? backupConflict() : null;
        if (conflict != null) {
            return conflict;
        }
        String waiting = otherFounders.isEmpty() ? "" : waiting(quorum, whoHasMost);
        String note = waiting + (waiting.isEmpty() || reason.isEmpty() ? "" : "; ") + reason;
        return note.isEmpty() ? null : note;
    }

    /** For others to found the ensemble; empty when this peer does not. */
    private String waiting(Quorum quorum, Supplier<String> whoHasMost) {
        return switch (membership) {
            case NONE ->
                "of no ensemble yet: one is founded when peers " + inWords(founders) + " are all up"
                        + without(heard::containsKey, "not heard yet: ");
            case FOUNDING -> "founding an ensemble" + without(this::agrees, "not agreed yet: ");
            case LEARNER, FOUNDED -> missingVotes(quorum, whoHasMost);
        };
    }

    /**
     * Peers that came without data vote once a leader has confirmed them, and there is none without the votes of a quorum.
     * Empty while that many may vote: of a peer that was not heard yet nobody knows.
     */
    private String missingVotes(Quorum quorum, Supplier<String> whoHasMost) {
        List<PeerId> learners = quorum.voters().stream().filter(this::isLearner).toList();
        if (quorum.isReachedWhere(voter -> !learners.contains(voter))) {
            return "";
        }
        return "no leader can be elected: that takes the votes of " + quorum.size()
                + " peers, and these have none before a leader has confirmed them: " + inWords(learners)
                + ". Wait for the others. Damaged peers try to repair each other first; see their logs. If the data is lost, start one of the peers that are here once with --accept-loss: whoever"
                + " of them has most then goes on" + whoHasMost.get();
    }

    private boolean isLearner(PeerId peer) {
        if (peer.equals(ensemble.self())) {
            return membership == Membership.LEARNER;
        }
        Introduction introduction = heard.get(peer);
        return introduction != null && introduction.membership() == Membership.LEARNER;
    }

    private String without(Predicate<PeerId> there, String what) {
        List<PeerId> missing =
                otherFounders.stream().filter(Predicate.not(there)).toList();
        return missing.isEmpty() ? "" : "; " + what + inWords(missing);
    }

    private static String inWords(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::toString).collect(Collectors.joining(", "));
    }

    public Introduction introduction() {
        return new Introduction(membership, restored != null && holdsBackup() ? restored.ensembleId(0) : ensembleId);
    }

    /** Only then does this peer vote, promise and acknowledge so that it counts. */
    public boolean isVoter() {
        return membership == Membership.FOUNDED;
    }

    /** Whether that peer's last word was that it votes. */
    public boolean isVoter(PeerId peer) {
        Introduction introduction = heard.get(peer);
        return introduction != null && introduction.membership() == Membership.FOUNDED;
    }

    /** At the beginning, and at each tick until this peer belongs to an ensemble: a one-peer ensemble founds itself. */
    public void start(Port port) {
        advance(port);
    }

    /** Those that are not named as founders had the time. */
    void hasWaited(Port port) {
        if (!waited) {
            waited = true;
            advance(port);
        }
    }

    public void heard(PeerId from, Introduction introduction, Port port) {
        boolean belongs = introduction.membership() != Membership.NONE && introduction.ensembleId() != 0;
        if (ensembleId != 0 && belongs && introduction.ensembleId() != ensembleId) {
            port.refuse(
                    from,
                    "peer " + from + " belongs to ensemble " + Long.toHexString(introduction.ensembleId())
                            + ", this one to " + Long.toHexString(ensembleId));
            return;
        }
        heard.put(from, introduction);
        advance(port);
    }

    /** The operator says that this peer's vote counts, whatever it has lost. */
    void takeVote(Port port) {
        if (membership != Membership.FOUNDED) {
            become(Membership.FOUNDED, ensembleId, port);
        }
    }

    /** This peer has forgotten what it acknowledged. */
    void loseVote(Port port) {
        if (membership == Membership.FOUNDED) {
            become(Membership.LEARNER, ensembleId, port);
        }
    }

    /** A leader has confirmed a quorum without this learner since it came. */
    public void admitted(Port port) {
        if (membership == Membership.LEARNER) {
            become(Membership.FOUNDED, ensembleId, port);
        }
    }

    private void advance(Port port) {
        if (membership == Membership.NONE) {
            fromNothing(port);
        }
        if (membership == Membership.FOUNDING && (heardFounded() || allFoundersAgree())) {
            become(Membership.FOUNDED, ensembleId, port);
        }
    }

    private void fromNothing(Port port) {
        long proposed = 0;
        boolean othersAreNew = heard.keySet().containsAll(otherFounders);
        for (Introduction introduction : heard.values()) {
            if (introduction.membership() == Membership.FOUNDED && restored == null) {
                become(Membership.LEARNER, introduction.ensembleId(), port);
                return;
            }
            if (introduction.membership() == Membership.LEARNER) {
                othersAreNew = false;
            }
            if (introduction.membership() == Membership.FOUNDING) {
                proposed = introduction.ensembleId();
            }
        }
        if (!othersAreNew
                || !founders.contains(ensemble.self())
                || !ensemble.foreign().allowsBootstrap()) {
            return;
        }
        if (backupConflict() != null) {
            return;
        }
        if (!waited && !heard.keySet().containsAll(ensemble.others())) {
            return;
        }
        if (proposed != 0) {
            become(Membership.FOUNDING, proposed, port);
        } else if (ensemble.self().equals(founders.first())) {
            InitialState initial = foundersBackup();
            become(Membership.FOUNDING, initial == null ? freshEnsembleId : initial.ensembleId(freshEnsembleId), port);
        }
    }

    /** The restored backups of this peer and of those it has heard, as far as they are still bootstrapping. */
    private SortedMap<PeerId, InitialState> backups() {
        SortedMap<PeerId, InitialState> backups = new TreeMap<>();
        heard.forEach((peer, introduction) -> {
            InitialState state = InitialState.ofEnsemble(introduction.ensembleId());
            Membership stage = introduction.membership();
            if (state != null && (stage == Membership.NONE || stage == Membership.FOUNDING)) {
                backups.put(peer, state);
            }
        });
        if (restored != null) {
            backups.put(ensemble.self(), restored);
        }
        return backups;
    }

    /** The latest restore among the founders; null if all are empty. */
    private @Nullable InitialState foundersBackup() {
        return backups().entrySet().stream()
                .filter(backup -> founders.contains(backup.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(InitialState::epoch))
                .orElse(null);
    }

    /** Why restored data keeps this peer, which belongs to no ensemble, from bootstrapping one; null if it does not. */
    private @Nullable String backupConflict() {
        List<PeerId> elsewhere = heard.entrySet().stream()
                .filter(peer -> excludesOwnBackup(peer.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (!elsewhere.isEmpty()) {
            return "this peer was restored from a backup, but peers " + elsewhere + " belong to an ensemble already. To"
                    + " go back to the backup, stop all of them, empty their data directories and start them again. To"
                    + " keep their data, empty this peer's data directory";
        }
        SortedMap<PeerId, InitialState> backups = backups();
        if (backups.values().stream().map(InitialState::fingerprint).distinct().count() > 1) {
            return "peers " + backups.keySet()
                    + " were not all restored from the same backup. Stop those with the wrong"
                    + " one, empty their data directories and start them again";
        }
        return backups.isEmpty() || foundersBackup() != null
                ? null
                : "peers " + backups.keySet() + " were restored from a backup, but --found names only " + founders
                        + ". Start all peers with a --found that names a restored peer";
    }

    private boolean excludesOwnBackup(Introduction other) {
        if (restored == null || other.membership() == Membership.NONE) {
            return false;
        }
        InitialState theirs = InitialState.ofEnsemble(other.ensembleId());
        return other.membership() != Membership.FOUNDING || theirs == null || !theirs.supersedes(restored);
    }

    private boolean heardFounded() {
        return heard.values().stream()
                .anyMatch(i -> i.membership() == Membership.FOUNDED && i.ensembleId() == ensembleId);
    }

    private boolean allFoundersAgree() {
        return otherFounders.stream().allMatch(this::agrees);
    }

    private boolean agrees(PeerId peer) {
        Introduction introduction = heard.get(peer);
        return introduction != null
                && introduction.membership() == Membership.FOUNDING
                && introduction.ensembleId() == ensembleId;
    }

    private void become(Membership next, long id, Port port) {
        membership = next;
        ensembleId = id;
        port.mark(new DurableRecord.MembershipMark(next, id));
    }
}
