package io.fluxkeeper.core.consensus.paxos;

import static io.fluxkeeper.core.consensus.paxos.PaxosScript.history;
import static io.fluxkeeper.core.consensus.paxos.PaxosScript.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.BroadcastDisk;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.membership.Lineage;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A peer never overwrites a value that it knows is decided, whatever a leader sends, and the leader does not disconnect
 * it.
 */
class PaxosDivergenceTest {
    private static final PeerId TWO = new PeerId(2);
    private static final Ballot B1 = Ballot.of(1, new PeerId(1));
    private static final Ballot B2 = Ballot.of(2, TWO);

    private static PaxosScript follower() {
        PaxosScript peer = PaxosScript.peer(1, B1, history("a", "b", "c"));
        return peer.receive(TWO, new PaxosMessage.Heartbeat(B2, 1)).persist();
    }

    private static void requireAside(PaxosScript peer) {
        Effect.Status status = peer.host.status();
        assertThat(status.serving()).isFalse();
        assertThat(status.note()).contains("changes up to 0:3 that leader 2").contains("--accept-loss");
        assertThat(peer.host.broadcast().lastCommitted()).isEqualTo(slot(3));
    }

    @Test
    void snapshotMissingLocallyDecidedEntriesIsDiscarded() {
        PaxosScript peer = follower();
        PaxosFollowerSession bond = peer.last(PaxosMessage.Join.class).session();
        peer.receive(TWO, new PaxosMessage.Snap(bond, 9, slot(7), 55, 66));

        peer.host.disk().writeFile("state-1", BroadcastDisk.State.EMPTY);
        peer.host.handleWithoutEnd(new Input.SnapshotFetched(9, "state-1", slot(7), 55, 66, Lineage.LACKS_CHANGES));

        requireAside(peer);
        for (int round = 2; round <= 100; round++) {
            peer.tick(4).receive(TWO, new PaxosMessage.Heartbeat(B2, round));
        }
        requireAside(peer);
        assertThat(peer.host.traced(Effect.Disconnect.class)).isEmpty();
    }

    @Test
    void repeatedlyStaleLeaderSnapshotIsTreatedAsDivergence() {
        PaxosScript peer = follower();
        for (int offers = 0; offers < 6; offers++) {
            PaxosFollowerSession bond = peer.last(PaxosMessage.Join.class).session();
            peer.receive(TWO, new PaxosMessage.Snap(bond, 9 + offers, slot(2), 55, 66));
            if (offers < 5) {
                assertThat(peer.host.status().note()).contains("no newer than this peer's state");
                peer.tick(30)
                        .receive(TWO, new PaxosMessage.Heartbeat(B2, offers))
                        .persist();
            }
        }
        requireAside(peer);
    }

    @Test
    void leaderOffersASnapshotToADivergedFollowerAndDoesNotCountIt() {
        PaxosScript leader = PaxosScript.peer(1, Ballot.NONE, history("a")).lead(TWO);
        Ballot ballot = leader.last(PaxosMessage.Prepare.class).ballot();
        leader.host.trace.clear();

        leader.receive(
                TWO,
                new PaxosMessage.Join(new PaxosFollowerSession(ballot, 1), PaxosScript.ENSEMBLE, slot(9), 5, true));

        assertThat(leader.host.traced(Effect.PinSnapshot.class)).hasSize(1);
        assertThat(leader.host.traced(Effect.Disconnect.class)).isEmpty();
        leader.host.broadcast().propose(new byte[] {1}, leader.host);
        leader.persist();
        assertThat(leader.host.broadcast().lastCommitted()).isEqualTo(slot(1));
        assertThat(List.of(leader.host.role().name())).contains("LEADING");
    }
}
