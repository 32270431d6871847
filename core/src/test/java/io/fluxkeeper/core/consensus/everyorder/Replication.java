package io.fluxkeeper.core.consensus.everyorder;

import static io.fluxkeeper.core.consensus.everyorder.PeerNames.name;
import static io.fluxkeeper.core.consensus.everyorder.PeerNames.names;

/**
 * The steps of log replication: a leader appends entries and replicates them to a quorum, with or without its own disk.
 */
final class Replication {
    private final Scenario scenario;
    private final Quorums quorums;
    private final FollowerSteps following;

    Replication(Scenario scenario, Quorums quorums, FollowerSteps following) {
        this.scenario = scenario;
        this.quorums = quorums;
        this.following = following;
    }

    void next(World world, Steps steps) {
        for (int leader = 0; leader < scenario.peers(); leader++) {
            Leadership leadership = world.peer(leader).leads();
            if (leadership != null && !leadership.isAsking()) {
                replicate(world, leader, leadership, steps);
                if (leadership.isEstablished()
                        && world.writes() < scenario.bounds().writes()) {
                    write(world, leader, leadership, steps);
                }
            }
        }
    }

    /** A minimal quorum of followers accepts the leader's whole log. */
    private void replicate(World world, int leader, Leadership leadership, Steps steps) {
        int length = PackedLog.length(leadership.history());
        int voters = world.voters();
        int holding = leadership.withHistory(length) & voters;
        if (quorums.isReachedBy(holding, leadership.memory())) {
            return;
        }
        int available = world.canFollow(leadership.epoch()) & voters & ~holding;
        for (int some = available; some != 0; some = some - 1 & available) {
            if (quorums.isJustReachedBy(holding, some, leadership.memory())) {
                int taking = some;
                for (FollowerSteps.Outcome joined : following.join(world, leader, some)) {
                    steps.add(
                            hold(joined.world(), leader, some, length),
                            () -> joined.words().get()
                                    + names(taking) + " have " + length + " places of " + name(leader)
                                    + ", so that majorities do in epoch " + leadership.epoch());
                }
            }
        }
    }

    private World hold(World world, int leader, int some, int length) {
        World next = world;
        for (int peer = 0; peer < scenario.peers(); peer++) {
            next = (some >> peer & 1) == 0 ? next : following.hold(next, leader, peer, length);
        }
        return next;
    }

    private static void write(World world, int leader, Leadership leadership, Steps steps) {
        int place = PackedLog.length(leadership.history());
        int longer = PackedLog.with(leadership.history(), place, leadership.epoch(), leadership.epoch());
        steps.add(
                world.leadBy(leader, leadership.write(longer)).countWrite(),
                () -> name(leader) + " proposes a write for place " + (place + 1));
    }
}
