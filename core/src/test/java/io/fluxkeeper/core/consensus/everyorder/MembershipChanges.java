package io.fluxkeeper.core.consensus.everyorder;

import static io.fluxkeeper.core.consensus.everyorder.PeerNames.name;
import static io.fluxkeeper.core.consensus.everyorder.PeerNames.names;

import org.jspecify.annotations.Nullable;

/** The steps of a membership change: the leader starts it, majorities persist it, and the leader commits it. */
final class MembershipChanges {
    private final Scenario scenario;
    private final Quorums quorums;
    private final FollowerSteps following;
    private final @Nullable Rule broken;

    MembershipChanges(Scenario scenario, Quorums quorums, FollowerSteps following, @Nullable Rule broken) {
        this.scenario = scenario;
        this.quorums = quorums;
        this.following = following;
        this.broken = broken;
    }

    void next(World world, Steps steps) {
        for (int leader = 0; leader < scenario.peers(); leader++) {
            Leadership leadership = world.peer(leader).leads();
            if (leadership != null && leadership.isEstablished()) {
                if (leadership.memory().begun() != 0) {
                    settle(world, leader, leadership, steps);
                } else if (world.changes() < scenario.bounds().changes()) {
                    begin(world, leader, leadership, steps);
                }
            }
        }
    }

    private void begin(World world, int leader, Leadership leadership, Steps steps) {
        for (int set = 0; set < scenario.sets().size(); set++) {
            boolean wished = set != KnownConfigs.setOf(leadership.memory().settled());
            if (wished && (broken == Rule.NEW_SETS_CAN_VOTE || quorums.isMajority(world.voters(), set))) {
                int peers = scenario.sets().get(set);
                steps.add(
                        world.leadBy(leader, leadership.begin(set)).countChange(),
                        () -> name(leader) + " begins the set " + names(peers));
            }
        }
    }

    /** A minimal quorum persists the newest pending voter set, after which the leader may commit it. */
    private void settle(World world, int leader, Leadership leadership, Steps steps) {
        KnownConfigs memory = leadership.memory();
        int voters = world.voters();
        int before = broken == Rule.EVERYTHING_BEFORE_IS_HELD_FIRST ? 0 : leadership.before();
        if (!quorums.isReachedBy(leadership.withHistory(before) & voters, memory)) {
            return;
        }
        int available = world.canFollow(leadership.epoch()) & voters & ~leadership.informed();
        if (broken == Rule.NOTHING_IS_TAKEN_FROM_A_DEPOSED_LEADER) {
            available |= leadership.withHistory(0) & voters & ~leadership.informed();
        }
        int peers = scenario.sets().get(KnownConfigs.setOf(memory.newestBegun()));
        for (int some = available; some >= 0; some = some == 0 ? -1 : some - 1 & available) {
            if (quorums.isJustReachedBy(leadership.informed() & voters, some, memory)) {
                int writing = some;
                for (FollowerSteps.Outcome joined : following.join(world, leader, some)) {
                    World informed = inform(joined.world(), leader, some);
                    Leadership after = FollowerSteps.leadership(informed, leader);
                    if (after.memory().equals(memory)) {
                        steps.add(
                                informed.leadBy(leader, after.settle()),
                                () -> joined.words().get() + names(writing) + " write the set " + names(peers)
                                        + ", and " + name(leader) + " settles it");
                    }
                }
            }
        }
    }

    /** A peer that is new to the leader first receives the log with which the leader started. */
    private World inform(World world, int leader, int some) {
        World next = world;
        for (int peer = 0; peer < scenario.peers(); peer++) {
            if ((some >> peer & 1) != 0) {
                Leadership leadership = FollowerSteps.leadership(next, leader);
                World holding = leadership.acked(peer) != 0
                        ? next
                        : following.hold(next, leader, peer, leadership.historyAtFirst());
                next = following.remember(holding, leader, peer);
            }
        }
        return next;
    }
}
