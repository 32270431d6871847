package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership state that a peer persists outside the log.
 *
 * @param members the voting configuration; null if the peer has not joined an ensemble or has not learned it yet
 * @param boots this peer's boot history
 * @param met for each other peer, the latest boot in which it was seen as a voter
 * @param lossAccepted whether {@code --accept-loss} has already been used. Set when the peer serves with the flag, and
 *     cleared when the peer starts without the flag
 * @param hasMemberList whether there is a member list, which overrides the members in {@code --ensemble}
 * @param syncedBallot Multi-Paxos: the ballot of the last leader whose recovered values this peer has durably accepted; 0
 *     if unknown
 * @param supersededBy the newest configuration with which the ensemble has continued without this peer; see {@link Supersession}
 * @param displaced the configuration that this peer had before the forced one of another peer; null if there is none
 * @param logOrigin the generation that this peer's log belongs to
 * @param reachedAt the hashes of the other addresses at which peers have reached this one, oldest first; see {@link OwnAddresses}
 */
public record PersistedMembership(
        @Nullable JointConfig members,
        BootHistory boots,
        SortedMap<PeerId, Boot> met,
        boolean lossAccepted,
        boolean hasMemberList,
        long syncedBallot,
        @Nullable VoterSet supersededBy,
        @Nullable DisplacedConfig displaced,
        LogOrigin logOrigin,
        List<Integer> reachedAt) {
    public static final PersistedMembership NONE = new PersistedMembership(
            null, BootHistory.NONE, new TreeMap<>(), false, false, 0, null, null, LogOrigin.CURRENT, List.of());

    public PersistedMembership {
        met = Collections.unmodifiableSortedMap(new TreeMap<>(met));
        reachedAt = List.copyOf(reachedAt);
    }

    public PersistedMembership with(@Nullable JointConfig newMembers) {
        return Objects.equals(newMembers, members)
                ? this
                : new PersistedMembership(
                        newMembers,
                        boots,
                        met,
                        lossAccepted,
                        hasMemberList,
                        syncedBallot,
                        supersededBy,
                        displaced,
                        logOrigin,
                        reachedAt);
    }

    /** Uses the configured peers as the initial configuration, unless a configuration is already known. */
    public PersistedMembership withInitialConfig(Collection<PeerId> configured) {
        return members == null ? with(JointConfig.initial(configured)) : this;
    }

    public PersistedMembership with(BootHistory newBoots) {
        return new PersistedMembership(
                members,
                newBoots,
                met,
                lossAccepted,
                hasMemberList,
                syncedBallot,
                supersededBy,
                displaced,
                logOrigin,
                reachedAt);
    }

    public PersistedMembership withLossAccepted(boolean accepted) {
        return accepted == lossAccepted
                ? this
                : new PersistedMembership(
                        members,
                        boots,
                        met,
                        accepted,
                        hasMemberList,
                        syncedBallot,
                        supersededBy,
                        displaced,
                        logOrigin,
                        reachedAt);
    }

    /** Whether a member list is stored and {@code self} needs other voters to form a quorum. */
    public boolean listsVotersOtherThan(PeerId self) {
        return hasMemberList && members != null && !members.quorum().isReachedWhere(self::equals);
    }

    /** Whether neither {@code --ensemble} nor a member list has the addresses of a quorum. */
    public boolean lacksQuorumAmong(Set<PeerId> configured) {
        return members != null && !hasMemberList && !members.quorum().isReachedBy(configured);
    }

    /**
     * Whether a change of members has replaced some of the configured peers, so that {@code --ensemble} may be outdated without being
     * a mistake. A peer that missed the change learns the voters before it receives the member list, and a removed peer may never
     * receive that list.
     */
    public boolean hasReplacedSomeOf(Set<PeerId> configured) {
        return members != null && configured.size() > 1 && members.hasChangeWithoutSomeOf(configured);
    }

    /** Returns a copy with {@code hasMemberList} set to true. */
    public PersistedMembership withMemberList() {
        return hasMemberList
                ? this
                : new PersistedMembership(
                        members,
                        boots,
                        met,
                        lossAccepted,
                        true,
                        syncedBallot,
                        supersededBy,
                        displaced,
                        logOrigin,
                        reachedAt);
    }

    public PersistedMembership withSyncedBallot(long ballot) {
        return new PersistedMembership(
                members,
                boots,
                met,
                lossAccepted,
                hasMemberList,
                ballot,
                supersededBy,
                displaced,
                logOrigin,
                reachedAt);
    }

    public PersistedMembership met(PeerId peer, Boot boot) {
        if (boot.equals(met.get(peer))) {
            return this;
        }
        TreeMap<PeerId, Boot> next = new TreeMap<>(met);
        next.put(peer, boot);
        return new PersistedMembership(
                members,
                boots,
                next,
                lossAccepted,
                hasMemberList,
                syncedBallot,
                supersededBy,
                displaced,
                logOrigin,
                reachedAt);
    }

    PersistedMembership withSupersededBy(VoterSet successor) {
        return new PersistedMembership(
                members,
                boots,
                met,
                lossAccepted,
                hasMemberList,
                syncedBallot,
                successor,
                displaced,
                logOrigin,
                reachedAt);
    }

    public PersistedMembership withDisplaced(@Nullable DisplacedConfig config) {
        return new PersistedMembership(
                members,
                boots,
                met,
                lossAccepted,
                hasMemberList,
                syncedBallot,
                supersededBy,
                config,
                logOrigin,
                reachedAt);
    }

    public PersistedMembership withLogOrigin(LogOrigin origin) {
        return new PersistedMembership(
                members,
                boots,
                met,
                lossAccepted,
                hasMemberList,
                syncedBallot,
                supersededBy,
                displaced,
                origin,
                reachedAt);
    }

    public PersistedMembership withReachedAt(List<Integer> hashes) {
        return new PersistedMembership(
                members,
                boots,
                met,
                lossAccepted,
                hasMemberList,
                syncedBallot,
                supersededBy,
                displaced,
                logOrigin,
                hashes);
    }
}
