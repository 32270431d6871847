package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.log.DurableRecord;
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
 * Bootstraps a new ensemble, and keeps a peer that has lost its data from voting.
 *
 * <p>The <em>founders</em> are the peers that bootstrap the ensemble. By default, all configured peers are founders. If
 * some are unavailable, the operator names the founders with {@code --found}, and thereby vouches that the unnamed
 * peers have no ensemble yet. The unnamed peers still get some time to report an existing ensemble. A peer that is not
 * a founder waits for the bootstrap and joins as a learner.
 *
 * <p>A founder with an empty disk takes part only after every other founder has reported, since this boot, that it is
 * not a voter of any ensemble. This keeps a voter whose disk was wiped from bootstrapping a second ensemble, because
 * its former leader still reports being a voter.
 *
 * <p>A restore is a bootstrap with an {@link InitialState}: each founder is empty or has the same backup, and the
 * latest restore among them wins. A restored peer never joins an existing ensemble, because that would discard either
 * the backup or the ensemble's data.
 */
public final class Bootstrap {
    private final Ensemble ensemble;
    private final SortedSet<PeerId> founders;
    private final Set<PeerId> otherFounders;
    private final long freshEnsembleId;
    private final TreeMap<PeerId, MembershipStatus> heard = new TreeMap<>();
    private Membership membership;
    private long ensembleId;
    /**
     * The backup that this data directory was restored from. Null if the directory was not restored, or already
     * belonged to an ensemble at boot.
     */
    private @Nullable InitialState restored;

    /**
     * Whether the bootstrap has waited long enough for peers not named in {@code --found} to report an existing
     * ensemble.
     */
    private boolean waited;

    /** Callbacks to the owning peer. */
    public interface Callbacks {
        /** Writes the new membership status to the journal, and sends it to all peers once it is durable. */
        void recordMembership(DurableRecord.MembershipMark mark);

        /** Disconnects a peer that belongs to another ensemble. */
        void reject(PeerId peer, String reason);
    }

    /**
     * Starts from the membership status recovered from disk.
     *
     * @param founders the peers that bootstrap the ensemble; at least a quorum, so that they can admit a learner and
     *     any two sets of founders overlap
     * @param freshEnsembleId a random id for the ensemble, used if this peer is the one to propose it
     */
    public Bootstrap(
            Ensemble ensemble,
            SortedSet<PeerId> founders,
            Membership membership,
            long ensembleId,
            long freshEnsembleId) {
        Invariant.check(
                ensemble.quorum().isReachedBy(founders) && ensemble.peers().containsAll(founders),
                "the bootstrapping peers %s (--found) must be a quorum of the ensemble %s",
                founders,
                ensemble.peers());
        Invariant.check(freshEnsembleId > 0, "an ensemble id must be positive, not %d", freshEnsembleId);
        this.ensemble = ensemble;
        this.founders = Collections.unmodifiableSortedSet(new TreeSet<>(founders));
        this.otherFounders = new TreeSet<>(founders);
        otherFounders.remove(ensemble.self());
        this.membership = membership;
        this.ensembleId = ensembleId;
        this.freshEnsembleId = freshEnsembleId;
    }

    /** Records the backup that this data directory was restored from, if any. Call before {@link #start}. */
    public void setRestoredBackup(@Nullable InitialState state) {
        restored = state;
    }

    /** Whether this peer has a restored backup and belongs to no ensemble yet. */
    public boolean holdsBackup() {
        return restored != null && membership == Membership.NONE;
    }

    public Membership membership() {
        return membership;
    }

    /** The ensemble id; 0 if this peer has none yet. */
    public long ensembleId() {
        return ensembleId;
    }

    /**
     * Explains to the operator why this peer is not serving; null if there is nothing to report.
     *
     * @param reason another reason to append; may be empty
     * @param quorum the quorum that a leader needs
     * @param newestPeerNote supplies a closing clause that names the connected peer with the newest data
     */
    public @Nullable String note(String reason, Quorum quorum, Supplier<String> newestPeerNote) {
        String conflict = membership == Membership.NONE ? backupConflict() : null;
        if (conflict != null) {
            return conflict;
        }
        boolean lacksFounders = holdsBackup()
                && !heard.keySet().containsAll(otherFounders)
                && !ensemble.foreign().isClaimed();
        if (membership == Membership.NONE && !ensemble.foreign().allowsBootstrap() && !lacksFounders) {
            return ensemble.foreign().whyNoBootstrap();
        }
        String waiting = otherFounders.isEmpty() ? "" : waiting(quorum, newestPeerNote);
        String note = waiting + (waiting.isEmpty() || reason.isEmpty() ? "" : "; ") + reason;
        return note.isEmpty() ? null : note;
    }

    /** Describes which peers the bootstrap or the election is waiting for; empty if none. */
    private String waiting(Quorum quorum, Supplier<String> newestPeerNote) {
        return switch (membership) {
            case NONE -> "no ensemble yet: " + bootstrapCondition();
            case FOUNDING ->
                "bootstrapping an ensemble" + missingFounders(this::agrees, "waiting for agreement from: ");
            case LEARNER, FOUNDED -> missingVotes(quorum, newestPeerNote);
        };
    }

    private String bootstrapCondition() {
        List<PeerId> silent = ensemble.others().stream()
                .filter(peer -> !heard.containsKey(peer))
                .toList();
        if (!waited && !silent.isEmpty() && heard.keySet().containsAll(otherFounders)) {
            return "bootstrap starts after a timeout, unless one of these peers reports an existing ensemble: "
                    + joinIds(silent);
        }
        if (restored == null && foundersBackup() != null && heard.keySet().containsAll(otherFounders)) {
            return "waiting for the peers that were restored from a backup: "
                    + joinIds(backups().keySet()) + "; see their status";
        }
        return "bootstrap starts when peers " + joinIds(founders) + " are all up"
                + missingFounders(heard::containsKey, "waiting for: ");
    }

    /**
     * Returns a message for the operator if no leader can be elected because too many peers are learners; otherwise an
     * empty string. This is a deadlock, because only a leader can promote learners to voters. A peer that has not
     * reported its status is assumed to be a voter.
     */
    private String missingVotes(Quorum quorum, Supplier<String> newestPeerNote) {
        List<PeerId> learners = quorum.voters().stream().filter(this::isLearner).toList();
        if (quorum.isReachedWhere(voter -> !learners.contains(voter))) {
            return "";
        }
        return "no leader can be elected: an election needs the votes of " + quorum.size()
                + " peers, but the following peers are learners and cannot vote until a leader promotes"
                + " them: " + joinIds(learners)
                + ". Wait for the other peers. Damaged peers try to repair each other first; see their logs. If the"
                + " data is lost, start one of the connected peers once with --accept-loss: the peer"
                + " with the newest data then becomes the only voter" + newestPeerNote.get();
    }

    /** Whether the given peer has lost its vote, as far as this peer knows. */
    public boolean isLearner(PeerId peer) {
        if (peer.equals(ensemble.self())) {
            return membership == Membership.LEARNER;
        }
        MembershipStatus status = heard.get(peer);
        return status != null && status.membership() == Membership.LEARNER;
    }

    private String missingFounders(Predicate<PeerId> isPresent, String label) {
        List<PeerId> missing =
                otherFounders.stream().filter(Predicate.not(isPresent)).toList();
        return missing.isEmpty() ? "" : "; " + label + joinIds(missing);
    }

    private static String joinIds(Collection<PeerId> peers) {
        return peers.stream().map(PeerId::toString).collect(Collectors.joining(", "));
    }

    public MembershipStatus status() {
        return new MembershipStatus(
                membership, restored != null && holdsBackup() ? restored.ensembleId(0) : ensembleId);
    }

    /** Whether this peer's votes, promises and acknowledgements count. */
    public boolean isVoter() {
        return membership == Membership.FOUNDED;
    }

    /** Whether the given peer last reported that it is a voter. */
    public boolean isVoter(PeerId peer) {
        MembershipStatus status = heard.get(peer);
        return status != null && status.membership() == Membership.FOUNDED;
    }

    /**
     * Tries to bootstrap or join an ensemble. Call at startup and on every tick until this peer has an ensemble. If
     * this is the only configured peer, it bootstraps alone.
     */
    public void start(Callbacks callbacks) {
        advance(callbacks);
    }

    /**
     * Called when the peers not named in {@code --found} have had enough time to report an existing ensemble. The
     * bootstrap may now proceed without hearing from them.
     */
    public void onWaitElapsed(Callbacks callbacks) {
        if (!waited) {
            waited = true;
            advance(callbacks);
        }
    }

    public void heard(PeerId from, MembershipStatus status, Callbacks callbacks) {
        boolean belongs = status.membership() != Membership.NONE && status.ensembleId() != 0;
        if (ensembleId != 0 && belongs && status.ensembleId() != ensembleId) {
            callbacks.reject(
                    from,
                    "peer " + from + " belongs to ensemble " + Long.toHexString(status.ensembleId())
                            + ", but this peer belongs to ensemble " + Long.toHexString(ensembleId));
            return;
        }
        heard.put(from, status);
        advance(callbacks);
    }

    /** Makes this peer a voter even if it has lost data. Used by unsafe recovery. */
    public void forceVote(Callbacks callbacks) {
        if (membership != Membership.FOUNDED) {
            become(Membership.FOUNDED, ensembleId, callbacks);
        }
    }

    /** Demotes this peer to a learner, because it may have lost writes that it acknowledged. */
    public void loseVote(Callbacks callbacks) {
        if (membership == Membership.FOUNDED) {
            become(Membership.LEARNER, ensembleId, callbacks);
        }
    }

    /** Promotes this learner to a voter, after its leader has confirmed leadership with a quorum of other peers. */
    public void promoteToVoter(Callbacks callbacks) {
        if (membership == Membership.LEARNER) {
            become(Membership.FOUNDED, ensembleId, callbacks);
        }
    }

    private void advance(Callbacks callbacks) {
        if (membership == Membership.NONE) {
            joinOrBootstrap(callbacks);
        }
        if (membership == Membership.FOUNDING && (heardFounded() || allFoundersAgree())) {
            become(Membership.FOUNDED, ensembleId, callbacks);
        }
    }

    private void joinOrBootstrap(Callbacks callbacks) {
        long proposed = 0;
        boolean othersAreNew = heard.keySet().containsAll(otherFounders);
        for (MembershipStatus status : heard.values()) {
            if (status.membership() == Membership.FOUNDED && restored == null) {
                become(Membership.LEARNER, status.ensembleId(), callbacks);
                return;
            }
            if (status.membership() == Membership.LEARNER) {
                othersAreNew = false;
            }
            if (status.membership() == Membership.FOUNDING) {
                proposed = status.ensembleId();
            }
        }
        if (!othersAreNew || backupConflict() != null) {
            ensemble.foreign().restartLeaseWait();
            return;
        }
        if (!founders.contains(ensemble.self()) || !ensemble.foreign().allowsBootstrap()) {
            return;
        }
        if (!waited && !heard.keySet().containsAll(ensemble.others())) {
            return;
        }
        if (proposed != 0) {
            become(Membership.FOUNDING, proposed, callbacks);
        } else if (ensemble.self().equals(founders.first())) {
            InitialState initial = foundersBackup();
            become(
                    Membership.FOUNDING,
                    initial == null ? freshEnsembleId : initial.ensembleId(freshEnsembleId),
                    callbacks);
        }
    }

    /**
     * Maps each restored peer to its backup. Only this peer and the peers that have not finished bootstrapping are
     * included.
     */
    private SortedMap<PeerId, InitialState> backups() {
        SortedMap<PeerId, InitialState> backups = new TreeMap<>();
        heard.forEach((peer, status) -> {
            InitialState state = InitialState.ofEnsemble(status.ensembleId());
            Membership stage = status.membership();
            if (state != null && (stage == Membership.NONE || stage == Membership.FOUNDING)) {
                backups.put(peer, state);
            }
        });
        if (restored != null) {
            backups.put(ensemble.self(), restored);
        }
        return backups;
    }

    /**
     * Returns the most recently restored backup among the peers that bootstrap the ensemble ({@code --found}); null if
     * none of them was restored from a backup.
     */
    private @Nullable InitialState foundersBackup() {
        return backups().entrySet().stream()
                .filter(backup -> founders.contains(backup.getKey()))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingLong(InitialState::epoch))
                .orElse(null);
    }

    /**
     * Explains why a restored backup blocks the bootstrap; null if none does. Call only while this peer has no
     * ensemble.
     */
    private @Nullable String backupConflict() {
        List<PeerId> elsewhere = heard.entrySet().stream()
                .filter(peer -> excludesOwnBackup(peer.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (!elsewhere.isEmpty()) {
            return "this peer was restored from a backup, but peers " + elsewhere + " already belong to an ensemble. To"
                    + " restore the backup, stop those peers, empty their data directories and start them"
                    + " again. To keep the existing ensemble's data instead, empty this peer's data directory";
        }
        SortedMap<PeerId, InitialState> backups = backups();
        if (backups.values().stream().map(InitialState::fingerprint).distinct().count() > 1) {
            return "peers " + backups.keySet()
                    + " were not all restored from the same backup. Stop the peers that have the wrong backup,"
                    + " empty their data directories and start them again";
        }
        return backups.isEmpty() || foundersBackup() != null
                ? null
                : "peers " + backups.keySet() + " were restored from a backup, but --found names only " + founders
                        + ". Add a restored peer to --found and restart all peers";
    }

    private boolean excludesOwnBackup(MembershipStatus other) {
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
        MembershipStatus status = heard.get(peer);
        return status != null && status.membership() == Membership.FOUNDING && status.ensembleId() == ensembleId;
    }

    private void become(Membership next, long id, Callbacks callbacks) {
        membership = next;
        ensembleId = id;
        callbacks.recordMembership(new DurableRecord.MembershipMark(next, id));
    }
}
