package io.fluxkeeper.core.consensus.everyorder;

/** Removes data that can no longer affect the outcome from a state, so that more states compare equal. */
final class StateReduction {
    private final Scenario scenario;
    private final Quorums quorums;

    StateReduction(Scenario scenario, Quorums quorums) {
        this.scenario = scenario;
        this.quorums = quorums;
    }

    World forget(World before) {
        World world = before;
        for (int peer = 0; peer < scenario.peers(); peer++) {
            if (isReadByNobody(world.peer(peer))) {
                world = world.with(peer, world.peer(peer).forget());
            }
            Leadership leadership = world.peer(peer).leads();
            if (leadership != null && world.lost() == scenario.bounds().disks() && isHopeless(world, leadership)) {
                world = world.with(peer, world.peer(peer).lead(leadership.isAsking() ? null : leadership.hopeless()));
            }
        }
        return world;
    }

    /** A follower of the last possible leader will never report to another candidate. */
    private boolean isReadByNobody(Peer peer) {
        return peer.promised() == scenario.bounds().leaders()
                && peer.leads() == null
                && peer.current() == scenario.algorithm().current(peer.promised());
    }

    /**
     * Promises only increase unless a disk is lost. A leader that too few peers can still follow therefore never gets a
     * majority, and its follower state is irrelevant. During a membership change, however, it may still learn of
     * another committed configuration.
     */
    private boolean isHopeless(World world, Leadership leadership) {
        int possible = leadership.answered() | leadership.withHistory(0);
        for (int peer = 0; peer < scenario.peers(); peer++) {
            int promised = world.peer(peer).promised();
            boolean canFollow =
                    promised < leadership.epoch() || promised == leadership.epoch() && !leadership.isAsking();
            possible |= canFollow ? 1 << peer : 0;
        }
        return world.changes() == 0
                ? !quorums.isReachedBy(possible, leadership.memory())
                : !quorums.isReachedInAnyBy(possible);
    }
}
