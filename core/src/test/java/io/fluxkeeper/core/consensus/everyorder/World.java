package io.fluxkeeper.core.consensus.everyorder;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One global state of the model, with the history variables that the invariants need.
 *
 * @param committed per slot, the committed value and the lowest epoch that committed it, as a {@link PackedLog}
 * @param established bit set of the epochs that have had an established leader
 * @param stood bit set of past candidacies
 * @param writes the number of writes so far
 * @param changes the number of membership changes started
 * @param lost the number of lost disks
 * @param wrong the violated invariant; null if there is none
 */
record World(
        List<Peer> peers,
        int committed,
        int established,
        int stood,
        int writes,
        int changes,
        int lost,
        @Nullable String wrong) {
    static final int PEERS_MAX = 5;
    static final int ALL = (1 << PEERS_MAX) - 1;

    Peer peer(int peer) {
        return peers.get(peer);
    }

    World with(int index, Peer peer) {
        Peer[] all = peers.toArray(new Peer[0]);
        all[index] = peer;
        return with(List.of(all));
    }

    World with(List<Peer> newPeers) {
        return new World(newPeers, committed, established, stood, writes, changes, lost, wrong);
    }

    World leadBy(int index, Leadership leadership) {
        return with(index, peer(index).lead(leadership));
    }

    World stood(int all) {
        return new World(peers, committed, established, all, writes, changes, lost, wrong);
    }

    World establish(int epoch) {
        return new World(peers, committed, established | 1 << epoch, stood, writes, changes, lost, wrong);
    }

    World commit(int all) {
        return new World(peers, all, established, stood, writes, changes, lost, wrong);
    }

    World countWrite() {
        return new World(peers, committed, established, stood, writes + 1, changes, lost, wrong);
    }

    World countChange() {
        return new World(peers, committed, established, stood, writes, changes + 1, lost, wrong);
    }

    /** Replaces a peer's disk with an empty one, which also drops all links of that peer. */
    World loseDisk(int self, boolean votes) {
        List<Peer> rest = withoutWordOf(self);
        rest.set(self, votes ? Peer.VOTER : Peer.EMPTY);
        return new World(List.copyOf(rest), committed, established, stood, writes, changes, lost + 1, wrong);
    }

    /** Promotes a learner to voter. Its earlier acknowledgements to other leaders do not become votes. */
    World admit(int self, int leader, boolean othersCount) {
        Leadership leadership = FollowerSteps.leadership(this, leader).admitted(self);
        World world = othersCount ? this : with(List.copyOf(withoutWordOf(self)));
        return world.with(self, world.peer(self).admit()).leadBy(leader, leadership);
    }

    private List<Peer> withoutWordOf(int self) {
        List<Peer> all = new ArrayList<>();
        for (Peer peer : peers) {
            Leadership leads = peer.leads();
            all.add(leads == null ? peer : peer.lead(leads.without(self)));
        }
        return all;
    }

    World wrong(String what) {
        return new World(peers, committed, established, stood, writes, changes, lost, what);
    }

    /** Bit set of the peers that have not promised a later epoch. */
    int canFollow(int epoch) {
        int followers = 0;
        for (int peer = 0; peer < peers.size(); peer++) {
            followers |= peer(peer).promised() <= epoch ? 1 << peer : 0;
        }
        return followers;
    }

    /** Bit set of the peers that can vote. */
    int voters() {
        int voters = 0;
        for (int peer = 0; peer < peers.size(); peer++) {
            voters |= peer(peer).votes() ? 1 << peer : 0;
        }
        return voters;
    }
}
