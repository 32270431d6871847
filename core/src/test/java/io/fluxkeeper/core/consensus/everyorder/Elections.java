package io.fluxkeeper.core.consensus.everyorder;

import static io.fluxkeeper.core.consensus.everyorder.PeerNames.name;

/** The steps of leader election: candidacies and promises. */
final class Elections {
    private final Scenario scenario;
    private final FollowerSteps following;

    Elections(Scenario scenario, FollowerSteps following) {
        this.scenario = scenario;
        this.following = following;
    }

    void next(World world, Steps steps) {
        for (int peer = 0; peer < scenario.peers(); peer++) {
            if (world.peer(peer).votes()
                    && Integer.bitCount(world.stood()) < scenario.bounds().leaders()) {
                stand(world, peer, steps);
            }
            Leadership leadership = world.peer(peer).leads();
            if (leadership != null && leadership.isAsking()) {
                for (int other = 0; other < scenario.peers(); other++) {
                    if (world.peer(other).votes() && world.peer(other).promised() < leadership.epoch()) {
                        promise(world, peer, leadership.epoch(), other, steps);
                    }
                }
            }
        }
    }

    private void stand(World world, int self, Steps steps) {
        for (int next = world.peer(self).promised() + 1;
                next <= scenario.bounds().leaders();
                next++) {
            int epoch = next;
            if (!scenario.algorithm().isFree(world, epoch)) {
                continue;
            }
            for (FollowerSteps.Outcome left : following.leave(world, self, epoch)) {
                Peer peer = left.world().peer(self);
                Leadership candidate = Leadership.candidate(self, epoch, peer.history(), peer.memory());
                steps.add(
                        left.world()
                                .with(self, peer.promise(epoch).lead(candidate))
                                .stood(scenario.algorithm().stand(world.stood(), epoch)),
                        () -> left.words().get() + name(self) + " wants to lead epoch " + epoch);
            }
        }
    }

    /** A lost response is not modelled, because it could only prevent the peer from promising to other candidates. */
    private void promise(World world, int candidate, int epoch, int self, Steps steps) {
        for (FollowerSteps.Outcome left : following.leave(world, self, epoch)) {
            Peer peer = left.world().peer(self);
            Leadership leadership = left.world().peer(candidate).leads();
            if (leadership != null
                    && !scenario.algorithm().givesWay(left.world().peer(candidate), peer)) {
                int best = scenario.algorithm().learn(leadership.history(), peer.history());
                steps.add(
                        left.world()
                                .with(self, peer.promise(epoch))
                                .leadBy(candidate, leadership.answeredBy(self, best, peer.memory())),
                        () -> left.words().get() + name(self) + " promises epoch " + epoch + " to " + name(candidate));
            }
        }
    }
}
