package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.LogPosition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the voting configuration (joint during a membership change), and the peers whose votes are ignored because
 * their data directory was cloned or rolled back. The tracker merges in what connected peers report, and persists the
 * result before this peer sends any message that depends on it.
 */
public final class VoterTracker {
    private final Ensemble ensemble;
    private PersistedMembership persisted;
    private Quorum quorum;
    /** The latest {@link MembershipState} from each connected peer. Early releases send none. */
    private final TreeMap<PeerId, MembershipState> received = new TreeMap<>();

    /** The highest of this peer's boot numbers that any other peer reports having seen. */
    private long highestReportedBoot;

    private boolean heardOfOtherBoot;

    /** The committed configuration before the latest changes; null once the current one no longer depends on this peer. */
    private @Nullable VoterSet previous;

    /** Callbacks to the owning peer. */
    public interface Callbacks {
        /** The highest epoch or ballot that this peer has promised. */
        long promised();

        /** The end of this peer's committed log. */
        Zxid lastCommitted();

        /** The highest epoch or ballot in which this peer has synchronised with a leader, or accepted its entries. */
        long lastSynced();

        /** Persists the membership state, then sends it to all connected peers. */
        void persistMembership(PersistedMembership memory);

        /**
         * Called when this data directory turns out to be cloned or rolled back: peer {@code by} remembers a boot of
         * this peer that the directory has no record of.
         */
        void onRollbackDetected(PeerId by);

        /**
         * Called before this peer abandons a forced configuration whose generation may have changed its log, because the
         * configuration reported by peer {@code by} takes precedence.
         */
        void onForcedConfigOverruled(PeerId by);

        /** Called after this peer has abandoned a forced configuration under which it had only made promises. */
        void onForcedConfigLeft(PeerId by);
    }

    public VoterTracker(Ensemble ensemble, PersistedMembership persisted) {
        this.ensemble = ensemble;
        this.persisted = persisted;
        this.quorum = quorumOf(persisted.members());
    }

    private Quorum quorumOf(@Nullable JointConfig members) {
        return members == null ? ensemble.quorum() : members.quorum();
    }

    /** The quorum that every decision currently needs. */
    public Quorum quorum() {
        return quorum;
    }

    /** The voting configuration; null if this peer has not joined an ensemble or has not learned it yet. */
    public @Nullable JointConfig members() {
        return persisted.members();
    }

    /** The committed voters; null if this peer knows no configuration. */
    public @Nullable VoterSet committed() {
        JointConfig members = persisted.members();
        return members == null ? null : members.committed();
    }

    /**
     * The voter sets whose majorities the ensemble may still need; empty if this peer knows no configuration. The old voters count until
     * another new voter has stored the commit, because the loss of this peer could leave the others in the joint configuration.
     */
    public List<VoterSet> voterSetsInUse() {
        JointConfig members = persisted.members();
        return members == null
                ? List.of()
                : Stream.concat(Stream.ofNullable(previous), members.voterSets())
                        .toList();
    }

    /** Peers report only what they have stored. A quorum of reports is not required, because a follower may reach only its leader. */
    private boolean isReportedByVoter(VoterSet committed) {
        return committed.peers().stream().map(received::get).anyMatch(state -> {
            JointConfig theirs = state == null ? null : state.members();
            return theirs != null && committed.equals(theirs.committed());
        });
    }

    /** The peer's latest {@link MembershipState}; null if it is not connected or runs an early release. */
    public @Nullable MembershipState stateOf(PeerId peer) {
        return received.get(peer);
    }

    /**
     * Whether the given peer's vote may count. Returns false if its data directory was cloned or rolled back. This is
     * detected when the last boot recorded for that peer is missing from the boot history that it now reports.
     */
    public boolean trusts(PeerId peer) {
        MembershipState peerState = received.get(peer);
        Boot met = persisted.met().get(peer);
        return peerState == null || met == null || !peerState.boots().isMissing(met);
    }

    /**
     * Whether this peer may follow the given peer or copy its log. Returns false if the two peers have different committed
     * configurations and at least one of those was forced by unsafe recovery. Returns null until the given peer has
     * sent its configuration.
     */
    public @Nullable Boolean sharesGeneration(PeerId peer) {
        MembershipState peerState = received.get(peer);
        if (peerState == null) {
            return null;
        }
        JointConfig theirs = peerState.members();
        JointConfig ours = persisted.members();
        return theirs == null
                || ours == null
                || !theirs.committed().isForced() && !ours.committed().isForced()
                || theirs.committed().equals(ours.committed());
    }

    /** Says that this peer knows too few addresses to take part in an election; empty if it knows enough. */
    public String missingQuorumNote() {
        JointConfig members = persisted.members();
        return members == null || ensemble.hasMemberList() || !persisted.lacksQuorumAmong(ensemble.peers())
                ? ""
                : "this peer has no member list yet, and its --ensemble lacks a majority of the peers "
                        + members.describe() + ". List all members in --ensemble, or stop this peer if it was removed."
                        + " If the other members are permanently lost, start once with --accept-loss";
    }

    /** A warning about members that are missing from this peer's {@code --ensemble}; empty if there are none. */
    public String missingMembersNote() {
        JointConfig members = persisted.members();
        if (ensemble.hasMemberList()) {
            return "";
        }
        TreeSet<PeerId> leftOut =
                new TreeSet<>(members == null ? Set.of() : members.committed().peers());
        leftOut.removeAll(ensemble.peers());
        return leftOut.isEmpty()
                ? ""
                : "members " + leftOut
                        + " are missing from this peer's --ensemble. This peer cannot serve while one of those"
                        + " members is the leader. To remove them, restart a majority of the peers with an"
                        + " --ensemble that omits them";
    }

    /** Whether the peer is a voter in the current, possibly joint, configuration. */
    public boolean isVoter(PeerId peer) {
        return quorum.voters().contains(peer);
    }

    /** Records that the ensemble has a member list. */
    public void onMemberListStored(Callbacks callbacks) {
        change(persisted.withMemberList(), callbacks);
    }

    /**
     * Whether the tree has a member list that consensus has not received yet. The replica passes the list on after
     * startup.
     */
    public boolean awaitsMemberList() {
        return persisted.hasMemberList() && !ensemble.hasMemberList();
    }

    /** Whether this peer alone is a quorum. */
    public boolean isSoleVoter() {
        return quorum.isReachedWhere(ensemble.self()::equals);
    }

    /** The latest {@link MembershipState} from each connected peer. */
    public Map<PeerId, MembershipState> peerStates() {
        return Collections.unmodifiableMap(received);
    }

    /**
     * Builds the {@link MembershipState} to send to a peer. All peers get the same message, except for the field that
     * holds the receiver's last known boot.
     */
    public MembershipState stateFor(
            PeerId peer, boolean votes, long promised, boolean serves, LogPosition position, boolean acceptsLoss) {
        return new MembershipState(
                persisted.boots(),
                votes,
                persisted.met().get(peer),
                persisted.members(),
                ensemble.voters(),
                promised,
                serves,
                position,
                acceptsLoss);
    }

    /**
     * Merges another peer's membership state into this peer's.
     *
     * @param votes whether this peer is a voter
     * @param serves whether this peer is part of an established quorum
     */
    public void received(PeerId from, MembershipState peerState, boolean votes, boolean serves, Callbacks callbacks) {
        received.put(from, peerState);
        Boot seenBoot = peerState.receiverBoot();
        if (seenBoot != null) {
            highestReportedBoot = Math.max(highestReportedBoot, seenBoot.number());
            heardOfOtherBoot |= !persisted.boots().accountsFor(seenBoot);
            if (votes && persisted.boots().isMissing(seenBoot)) {
                callbacks.onRollbackDetected(from);
            }
        }
        if (!trusts(from)) {
            return;
        }
        PersistedMembership next = persisted;
        boolean leftIntact = false;
        JointConfig theirs = peerState.members();
        JointConfig ours = persisted.members();
        if (theirs != null && ours != null) {
            ForcedConfigResolver resolver =
                    new ForcedConfigResolver(ensemble.self(), ours, serves, callbacks.promised());
            JointConfig known = resolver.resolve(from, peerState, theirs);
            next = switchTo(ours, known, callbacks);
            boolean yields = resolver.isOverruledBy(known);
            leftIntact = yields && isUntouchedBy(ours.committed(), callbacks);
            if (yields && !leftIntact) {
                callbacks.onForcedConfigOverruled(from);
                next = next.withLogOrigin(LogOrigin.OVERRULED);
            } else if (logOrigin() == LogOrigin.CURRENT && resolver.mayEndGeneration(known)) {
                next = next.withLogOrigin(LogOrigin.UNCERTAIN);
            }
        } else if (theirs != null) {
            next = next.with(theirs);
        }
        if (peerState.votes()) {
            next = next.met(from, peerState.boots().last());
        }
        change(next, callbacks);
        if (leftIntact) {
            callbacks.onForcedConfigLeft(from);
        }
        JointConfig members = persisted.members();
        if (members != null && isReportedByVoter(members.committed())) {
            previous = null;
        }
    }

    /**
     * Remembers this peer's configuration while it has another peer's forced one. A voter must not forget a membership
     * change that it has acknowledged, and the peer that ends the forced configuration may not know of that change.
     */
    private PersistedMembership switchTo(JointConfig ours, JointConfig next, Callbacks callbacks) {
        if (next.committed().isForced()) {
            return ours.committed().isForced()
                    ? persisted.with(next)
                    : persisted.with(next).withDisplaced(new DisplacedConfig(ours, callbacks.lastCommitted()));
        }
        DisplacedConfig displaced = persisted.displaced();
        JointConfig known = displaced == null || next.committed().isNewerThan(ours.committed())
                ? next
                : next.merge(displaced.members());
        return persisted.with(known).withDisplaced(null);
    }

    /** Whether this peer has at most made promises under that forced configuration. A promise takes nothing from a log. */
    private boolean isUntouchedBy(VoterSet forced, Callbacks callbacks) {
        DisplacedConfig displaced = persisted.displaced();
        return displaced != null
                && callbacks.lastSynced() < forced.leadership()
                && !callbacks.lastCommitted().isAfter(displaced.committed());
    }

    public LogOrigin logOrigin() {
        return persisted.logOrigin();
    }

    /**
     * Lets the host report the committed configuration, which must be durable. Only the peer that has forced a
     * configuration reports it, because the others may not know that it has been overruled.
     */
    public void publish() {
        if (previous != null && isSoleVoter()) {
            previous = null;
        }
        VoterSet committed = committed();
        boolean hearsay =
                committed != null && committed.isForced() && !committed.peers().contains(ensemble.self());
        ensemble.publish(hearsay || awaitsMemberList() ? null : committed);
    }

    /** Stores the addresses at which this peer has been reached, once it belongs to an ensemble. */
    public void rememberOwnAddresses(Callbacks callbacks) {
        List<Integer> reached = ensemble.ownAddresses().addedTo(persisted.reachedAt());
        if (persisted.members() != null && !reached.equals(persisted.reachedAt())) {
            change(persisted.withReachedAt(reached), callbacks);
        }
    }

    /** Whether the report lists this peer at an address that has led to it, perhaps before a restart. */
    public boolean wasReachedAsListedIn(MembershipReport report) {
        Integer listed = report.addresses().get(ensemble.self());
        return listed != null && persisted.reachedAt().contains(listed);
    }

    /** Whether a connected peer serves under a configuration that was not forced. */
    public boolean isLinkedWithServingMajority() {
        return received.values().stream().anyMatch(state -> {
            JointConfig theirs = state.members();
            return state.serves() && theirs != null && !theirs.committed().isForced();
        });
    }

    /** See {@link PersistedMembership#supersededBy}. */
    public @Nullable VoterSet supersededBy() {
        return persisted.supersededBy();
    }

    /** The epoch or ballot that an unsafe recovery must exceed: those of all known configurations, and the connected peers' promises. */
    public long newestLeadership() {
        LongStream configurations = Stream.concat(Stream.ofNullable(supersededBy()), Stream.ofNullable(committed()))
                .mapToLong(VoterSet::leadership);
        return LongStream.concat(configurations, received.values().stream().mapToLong(MembershipState::promised))
                .max()
                .orElse(0);
    }

    /**
     * The epoch or ballot of the configuration that this peer has forced; 0 if there is none. The peer must lead above
     * it, although a crash can keep the configuration and lose the promise.
     */
    public long ownForcedLeadership() {
        VoterSet committed = committed();
        return committed != null && committed.isForced() && committed.peers().contains(ensemble.self())
                ? committed.leadership()
                : 0;
    }

    public void onSuperseded(VoterSet successor, Callbacks callbacks) {
        VoterSet known = supersededBy();
        if (known == null || successor.isNewerThan(known)) {
            change(persisted.withSupersededBy(successor), callbacks);
        }
    }

    public void linkDown(PeerId peer) {
        received.remove(peer);
    }

    /** Records that this peer has joined an ensemble. */
    public void onBootstrapped(Callbacks callbacks) {
        change(persisted.withInitialConfig(ensemble.voters()), callbacks);
    }

    /** Whether a peer remembers a voter with this id whose boot this directory cannot show to be its own. */
    public boolean hasHeardOfOtherBoot() {
        return heardOfOtherBoot;
    }

    /** Records that this peer has caught up and regained its vote. */
    public void onVoteRegained(Callbacks callbacks) {
        heardOfOtherBoot = false;
        change(
                persisted
                        .with(persisted.boots().withNewVote(highestReportedBoot))
                        .withLogOrigin(LogOrigin.CURRENT),
                callbacks);
    }

    /** Unsafe recovery: forces a configuration with this peer as the only voter. */
    public void forceNewEnsemble(long leadership, Callbacks callbacks) {
        JointConfig alone = new JointConfig(VoterSet.forced(ensemble.self(), leadership), List.of());
        // A damaged journal may have lost the votes that replaced older ones, so all remaining votes count again.
        change(
                persisted.with(alone).withSyncedBallot(0).withDisplaced(null).withLogOrigin(LogOrigin.CURRENT),
                callbacks);
    }

    /** Makes the configuration that this peer has forced final, because the operator has changed the members under it. */
    public void confirmForced(Callbacks callbacks) {
        JointConfig members = persisted.members();
        if (members != null
                && members.committed().isForced()
                && members.proposed().isEmpty()
                && isSoleVoter()) {
            commitConfig(members.committed().confirmed(), callbacks);
        }
    }

    /**
     * Records that this peer has started serving.
     *
     * @param lossAccepted whether {@code --accept-loss} is in effect
     */
    public void onServing(boolean lossAccepted, Callbacks callbacks) {
        change(
                persisted
                        .withLossAccepted(lossAccepted || persisted.lossAccepted())
                        .withLogOrigin(LogOrigin.CURRENT),
                callbacks);
    }

    /** See {@link PersistedMembership#syncedBallot}. */
    public long syncedBallot() {
        return persisted.syncedBallot();
    }

    public void onSynced(long ballot, Callbacks callbacks) {
        change(persisted.withSyncedBallot(ballot), callbacks);
    }

    public void enterJoint(VoterSet next, Callbacks callbacks) {
        change(persisted.with(Objects.requireNonNull(persisted.members()).enterJoint(next)), callbacks);
    }

    public void commitConfig(VoterSet next, Callbacks callbacks) {
        change(persisted.with(Objects.requireNonNull(persisted.members()).commit(next)), callbacks);
    }

    private void change(PersistedMembership next, Callbacks callbacks) {
        if (!next.equals(persisted)) {
            VoterSet before = committed();
            JointConfig after = next.members();
            Invariant.check(
                    before == null || before.isForced() || after != null && !before.isNewerThan(after.committed()),
                    "the committed voters %s must not be replaced by older ones: %s",
                    String.valueOf(before),
                    String.valueOf(after));
            if (previous == null) {
                previous = before;
            }
            persisted = next;
            quorum = quorumOf(next.members());
            callbacks.persistMembership(next);
        }
    }

    /** The newest configuration that is proposed but not committed; null if no membership change is in progress. */
    public @Nullable VoterSet newestProposed() {
        JointConfig members = persisted.members();
        List<VoterSet> proposed = members == null ? List.of() : members.proposed();
        return proposed.isEmpty() ? null : proposed.get(proposed.size() - 1);
    }
}
