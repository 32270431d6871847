package io.fluxkeeper.core.consensus.everyorder;

import org.jspecify.annotations.Nullable;

/**
 * Applies the immediate consequences of a step and checks the invariants. A leader is established, and commits, as
 * early as allowed, because doing so later could only be safer.
 */
final class SafetyInvariants {
    private final Scenario scenario;
    private final Quorums quorums;

    SafetyInvariants(Scenario scenario, Quorums quorums) {
        this.scenario = scenario;
        this.quorums = quorums;
    }

    World after(World step) {
        World world = step;
        int voters = world.voters();
        for (int peer = 0; peer < scenario.peers(); peer++) {
            Leadership leadership = world.peer(peer).leads();
            if (leadership == null) {
                continue;
            }
            if (leadership.isAsking()) {
                world = lead(world, peer, leadership, voters);
            } else {
                World next = leadership.isEstablished() ? world : establish(world, peer, leadership, voters);
                world = FollowerSteps.leadership(next, peer).isEstablished() ? commit(next, leadership, voters) : next;
            }
        }
        return world;
    }

    /** Peers that would have answered later join later as followers. */
    private World lead(World world, int candidate, Leadership leadership, int voters) {
        if (!quorums.isReachedBy(leadership.answered() & voters, leadership.memory())) {
            return world;
        }
        int proposed = scenario.algorithm().propose(leadership.history(), leadership.epoch());
        return world.leadBy(candidate, leadership.lead(proposed));
    }

    private World establish(World world, int peer, Leadership leadership, int voters) {
        int holding = leadership.withHistory(PackedLog.length(leadership.history())) & voters;
        if (!quorums.isReachedBy(holding, leadership.memory())) {
            return world;
        }
        World next = world.leadBy(peer, leadership.establish()).establish(leadership.epoch());
        if ((world.established() >> leadership.epoch() & 1) != 0) {
            return next.wrong("epoch " + leadership.epoch() + " has two established leaders");
        }
        for (int place = 0; place < PackedLog.length(world.committed()); place++) {
            if (PackedLog.acceptedIn(world.committed(), place) < leadership.epoch()
                    && PackedLog.value(world.committed(), place) != PackedLog.value(leadership.history(), place)) {
                return next.wrong("the leader of epoch " + leadership.epoch() + " lacks what was committed at place "
                        + (place + 1));
            }
        }
        return next;
    }

    private World commit(World world, Leadership leadership, int voters) {
        int committed = world.committed();
        for (int place = 0; place < PackedLog.length(leadership.history()); place++) {
            int value = PackedLog.value(leadership.history(), place);
            int before = PackedLog.value(committed, place);
            int epoch = PackedLog.acceptedIn(committed, place);
            if (before != 0 && before == value && epoch <= leadership.epoch()) {
                continue;
            }
            if (!quorums.isReachedBy(leadership.withHistory(place + 1) & voters, leadership.memory())) {
                break;
            }
            if (before != 0 && before != value) {
                return world.wrong("two values are committed at place " + (place + 1));
            }
            committed = PackedLog.with(committed, place, leadership.epoch(), value);
        }
        return committed == world.committed() ? world : held(world.commit(committed));
    }

    /** Checks that every committed entry is in the log of every leader established later. */
    private World held(World world) {
        for (Peer peer : world.peers()) {
            Leadership leadership = peer.leads();
            for (int place = 0; place < PackedLog.length(world.committed()); place++) {
                if (leadership != null
                        && leadership.isEstablished()
                        && leadership.epoch() > PackedLog.acceptedIn(world.committed(), place)
                        && PackedLog.value(leadership.history(), place) != PackedLog.value(world.committed(), place)) {
                    return world.wrong("what is committed at place " + (place + 1) + " is not in the history of epoch "
                            + leadership.epoch());
                }
            }
        }
        return world;
    }

    /** Returns null if no invariant is violated. */
    @Nullable String broken(World world) {
        return world.wrong() == null && world.lost() == 0 && !canGoOn(world)
                ? "nobody can lead any more, though all peers are up"
                : world.wrong();
    }

    /** Whether a leader can be elected when all peers are up: a majority of every voter set must be able to vote. */
    private boolean canGoOn(World world) {
        KnownConfigs all = KnownConfigs.FIRST;
        for (Peer peer : world.peers()) {
            all = all.and(peer.memory());
        }
        return quorums.isReachedBy(world.voters(), all);
    }
}
