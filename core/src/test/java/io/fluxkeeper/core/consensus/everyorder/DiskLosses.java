package io.fluxkeeper.core.consensus.everyorder;

import static io.fluxkeeper.core.consensus.everyorder.PeerNames.name;

import org.jspecify.annotations.Nullable;

/** The steps in which a peer loses its disk, and in which that peer or a new one is promoted to voter. */
final class DiskLosses {
    private final Scenario scenario;
    private final Quorums quorums;
    private final FollowerSteps following;
    private final boolean keepsVote;
    private final boolean othersCount;

    DiskLosses(Scenario scenario, Quorums quorums, FollowerSteps following, @Nullable Rule broken) {
        this.scenario = scenario;
        this.quorums = quorums;
        this.following = following;
        keepsVote = broken == Rule.EMPTY_DISKS_HAVE_NO_VOTE;
        othersCount = broken == Rule.ONLY_WHO_ADMITS_A_PEER_COUNTS_WHAT_IT_SAID_BEFORE;
    }

    void next(World world, Steps steps) {
        for (int peer = 0; peer < scenario.peers(); peer++) {
            int self = peer;
            if (world.lost() < scenario.bounds().disks() && world.peer(peer).votes()) {
                steps.add(world.loseDisk(peer, keepsVote), () -> name(self) + " loses its disk");
            }
            Leadership leadership = world.peer(peer).leads();
            if (leadership != null && leadership.isEstablished()) {
                for (int learner = 0; learner < scenario.peers(); learner++) {
                    if (!world.peer(learner).votes() && world.peer(learner).promised() <= leadership.epoch()) {
                        admit(world, peer, leadership, learner, steps);
                    }
                }
            }
        }
    }

    private void admit(World world, int leader, Leadership leadership, int learner, Steps steps) {
        int confirmed = leadership.confirmed(learner);
        if (confirmed == 0) {
            for (FollowerSteps.Outcome joined : following.join(world, leader, 1 << learner)) {
                int length = PackedLog.length(leadership.history());
                World taken = following.hold(joined.world(), leader, learner, length);
                World ready = following.remember(taken, leader, learner);
                steps.add(
                        ready.leadBy(
                                leader, FollowerSteps.leadership(ready, leader).confirmedBy(leader, learner)),
                        () -> joined.words().get() + name(learner) + " takes everything from " + name(leader));
            }
        } else {
            confirm(world, leader, leadership, learner, steps);
        }
    }

    /** Current or newly joined followers answer a ping sent after the learner has caught up. */
    private void confirm(World world, int leader, Leadership leadership, int learner, Steps steps) {
        int voters = world.voters();
        int confirmed = leadership.confirmed(learner) & voters;
        int available = world.canFollow(leadership.epoch()) & voters & ~confirmed;
        for (int some = available; some >= 0; some = some == 0 ? -1 : some - 1 & available) {
            if (quorums.isJustReachedBy(confirmed, some, leadership.memory())) {
                for (FollowerSteps.Outcome joined : following.join(world, leader, some)) {
                    Leadership after = FollowerSteps.leadership(joined.world(), leader);
                    if (after.memory().equals(leadership.memory())) {
                        steps.add(
                                joined.world().admit(learner, leader, othersCount),
                                () -> joined.words().get() + name(leader) + " is confirmed and admits "
                                        + name(learner));
                    }
                }
            }
        }
    }
}
