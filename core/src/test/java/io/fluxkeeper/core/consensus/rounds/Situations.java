package io.fluxkeeper.core.consensus.rounds;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Recognizes each {@link Situation} in the peers' effects. */
final class Situations {
    private final BroadcastCluster cluster;
    private final Set<Situation> reached = EnumSet.noneOf(Situation.class);
    private final Map<PeerId, JointConfig> configs = new HashMap<>();

    /** The epoch or ballot in which each set of voters was first committed. */
    private final Map<VoterSet, Long> committedIn = new HashMap<>();

    Situations(BroadcastCluster cluster) {
        this.cluster = cluster;
        cluster.hosts().forEach(host -> configs.put(host.id(), host.broadcast().members()));
    }

    Set<Situation> reached() {
        return reached;
    }

    void onEffect(BroadcastHost host, Effect effect) {
        boolean joint = !configs.get(host.id()).proposed().isEmpty();
        if (effect instanceof Effect.MembersChanged changed) {
            onConfig(host, configs.put(host.id(), changed.members()), changed.members());
        } else if (effect instanceof Effect.StatusChanged changed) {
            Effect.Status status = changed.status();
            String note = String.valueOf(status.note());
            record(Situation.ELECTION_WHILE_JOINT, joint && status.serving() && status.role() == Role.LEADING);
            record(Situation.FOLLOWER_AHEAD_OF_ELECTED_LEADER, note.contains("is ahead of the leader"));
            record(Situation.UNSAFE_RECOVERY_OVERRULED, note.contains("overrides the one forced"));
        } else if (joint) {
            record(Situation.READ_WHILE_JOINT, effect instanceof Effect.ReadIndexReady);
            record(Situation.WRITE_WHILE_JOINT, effect instanceof Effect.Deliver && host.role() == Role.LEADING);
            record(Situation.SNAPSHOT_WHILE_JOINT, effect instanceof Effect.InstallSnapshot);

            record(
                    Situation.LEARNER_ADMITTED_WHILE_JOINT,
                    effect instanceof Effect.Persist persist
                            && persist.record() instanceof DurableRecord.MembershipMark mark
                            && mark.membership() == Membership.FOUNDED
                            && host.role() == Role.FOLLOWING);
        }
    }

    private void onConfig(BroadcastHost host, JointConfig before, JointConfig after) {
        record(Situation.TWO_PROPOSED_SETS, after.proposed().size() > 1);
        VoterSet committed = after.committed();
        if (committed.isForced()) {
            record(Situation.UNSAFE_RECOVERY, true);
            record(Situation.UNSAFE_RECOVERY_WHILE_JOINT, !before.proposed().isEmpty());
            record(
                    Situation.UNSAFE_RECOVERY_BESIDE_A_LEADER,
                    !before.committed().isForced() && leaders().stream().anyMatch(leader -> leader != host));
        } else if (host.hasAnnouncedLeading()) {
            long epoch = host.status().epoch();
            if (committed.equals(before.committed())) {
                record(
                        Situation.LEADER_HEARS_OF_ANOTHER_LEADERS_PROPOSAL,
                        after.proposed().stream()
                                .anyMatch(set -> set.leadership() != epoch
                                        && !before.proposed().contains(set)));
            } else if (committedIn.computeIfAbsent(committed, set -> epoch) == epoch) {
                record(Situation.LEADER_COMMITS_ANOTHER_LEADERS_PROPOSAL, committed.leadership() != epoch);
                record(Situation.LEADER_IS_NO_VOTER, !committed.peers().contains(host.id()));
            } else {
                record(Situation.LEADER_HEARS_OF_ANOTHER_LEADERS_COMMIT, true);
                record(Situation.LEADER_HEARS_THAT_ITS_OWN_PROPOSAL_WAS_COMMITTED, committed.leadership() == epoch);
            }
        }
    }

    void afterTick() {
        List<BroadcastHost> leaders = leaders();
        if (leaders.size() > 1 && cluster.hasOneHistory) {
            record(Situation.TWO_LEADERS, true);
            record(
                    Situation.TWO_LEADERS_WITH_DIFFERENT_VOTERS,
                    !votersOf(leaders.get(0)).equals(votersOf(leaders.get(1))));
        }
    }

    private Set<PeerId> votersOf(BroadcastHost host) {
        return configs.get(host.id()).committed().peers();
    }

    private List<BroadcastHost> leaders() {
        return cluster.hosts().stream()
                .filter(BroadcastHost::hasAnnouncedLeading)
                .toList();
    }

    void record(Situation situation, boolean holds) {
        if (holds) {
            reached.add(situation);
        }
    }
}
