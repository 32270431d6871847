package io.fluxkeeper.core.consensus.everyorder;

import static io.fluxkeeper.core.consensus.everyorder.PeerNames.name;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps in which followers accept data from leaders. Such a step is unobservable until the follower switches
 * leaders or counts towards a majority, so the model delays it until then. This merges all orders that differ only in
 * its timing.
 */
final class FollowerSteps {
    /** A possible resulting state, with a description of the steps that led to it. */
    record Outcome(World world, Supplier<String> words) {}

    private final Scenario scenario;
    private final boolean writesBegun;

    FollowerSteps(Scenario scenario, @Nullable Rule broken) {
        this.scenario = scenario;
        writesBegun = broken != Rule.BEGUN_SETS_ARE_WRITTEN;
    }

    /** A peer, possibly the leader itself, persists and acknowledges a prefix of the leader's log. */
    World hold(World world, int leader, int self, int length) {
        Leadership leadership = leadership(world, leader);
        Peer peer = world.peer(self);
        int proposed = PackedLog.first(leadership.history(), length);
        Peer holding = peer.hold(
                scenario.algorithm().current(leadership.epoch()),
                scenario.algorithm().accept(peer.history(), proposed));
        return world.with(self, holding)
                .leadBy(leader, leadership.hear(peer.memory()).ackedBy(self, length));
    }

    /** A peer persists and acknowledges the leader's configuration. */
    World remember(World world, int leader, int self) {
        Leadership leadership = leadership(world, leader);
        Peer peer = world.peer(self);
        KnownConfigs known = peer.memory().and(leadership.memory());
        KnownConfigs written = writesBegun ? known : new KnownConfigs(known.settled(), 0);
        return world.with(self, peer.remember(written)).leadBy(leader, leadership.informedBy(self));
    }

    /** All ways in which the given peers can become followers of a leader, unless they already are. */
    List<Outcome> join(World world, int leader, int some) {
        List<Outcome> outcomes = List.of(new Outcome(world, () -> ""));
        int epoch = leadership(world, leader).epoch();
        for (int peer = 0; peer < scenario.peers(); peer++) {
            if ((some >> peer & 1) != 0 && world.peer(peer).promised() < epoch) {
                List<Outcome> longer = new ArrayList<>();
                for (Outcome before : outcomes) {
                    for (Outcome left : leave(before.world(), peer, epoch)) {
                        if (left.world().peer(leader).leads() != null) {
                            longer.add(new Outcome(
                                    follow(left.world(), leader, peer),
                                    () -> before.words().get() + left.words().get()));
                        }
                    }
                }
                outcomes = longer;
            }
        }
        return outcomes;
    }

    /** A new follower reports its known configuration to the leader. */
    private static World follow(World world, int leader, int self) {
        Leadership leadership = leadership(world, leader);
        Peer peer = world.peer(self);
        return world.with(self, peer.promise(leadership.epoch())).leadBy(leader, leadership.hear(peer.memory()));
    }

    /**
     * All states that a peer can reach by following leaders of lower epochs, in order, before it promises this epoch.
     */
    List<Outcome> leave(World before, int self, int epoch) {
        List<Outcome> outcomes = new ArrayList<>();
        World world = confirm(before, self);
        outcomes.add(new Outcome(world, () -> ""));
        int promised = world.peer(self).promised();
        for (int at = Math.max(promised, 1); at < epoch; at++) {
            int known = outcomes.size();
            for (int leader = 0; leader < scenario.peers(); leader++) {
                for (int i = 0; i < known; i++) {
                    takeFrom(outcomes.get(i), leader, at, self, outcomes);
                }
            }
        }
        return outcomes;
    }

    private void takeFrom(Outcome before, int leader, int epoch, int self, List<Outcome> outcomes) {
        Leadership leads = before.world().peer(leader).leads();
        if (leads == null || leads.isAsking() || leads.epoch() != epoch) {
            return;
        }
        World world =
                before.world().peer(self).promised() < epoch ? follow(before.world(), leader, self) : before.world();
        Leadership leadership = leadership(world, leader);
        Peer peer = world.peer(self);
        boolean isInformed = leadership.isInformed(self, peer.memory());
        if (leadership.acked(self) != 0 && !isInformed) {
            add(
                    outcomes,
                    before,
                    remember(world, leader, self),
                    () -> name(self) + " takes the sets of " + name(leader));
        }
        int held = peer.current() == epoch ? PackedLog.length(peer.history()) : 0;
        int least = Math.max(Math.max(held, leadership.acked(self)), leadership.historyAtFirst());
        for (int length = least; length <= PackedLog.length(leadership.history()); length++) {
            String places = " takes " + length + " places ";
            World holding = hold(world, leader, self, length);
            add(outcomes, before, holding, () -> name(self) + places + "of " + name(leader));
            if (!isInformed) {
                World informed = remember(holding, leader, self);
                add(outcomes, before, informed, () -> name(self) + places + "and the sets of " + name(leader));
            }
        }
    }

    private static void add(List<Outcome> outcomes, Outcome before, World world, Supplier<String> words) {
        outcomes.add(new Outcome(world, () -> before.words().get() + words.get() + "; "));
    }

    /** A follower is assumed to have answered all pings of its leader so far. */
    private World confirm(World before, int self) {
        World world = before;
        for (int leader = 0; leader < scenario.peers(); leader++) {
            Leadership leadership = world.peer(leader).leads();
            if (leadership != null && leadership.epoch() == world.peer(self).promised()) {
                world = world.leadBy(leader, leadership.confirmedBy(self));
            }
        }
        return world;
    }

    static Leadership leadership(World world, int leader) {
        return Objects.requireNonNull(world.peer(leader).leads());
    }
}
