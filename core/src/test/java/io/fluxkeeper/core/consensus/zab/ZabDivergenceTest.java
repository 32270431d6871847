package io.fluxkeeper.core.consensus.zab;

import static io.fluxkeeper.core.consensus.zab.ZabScript.bond;
import static io.fluxkeeper.core.consensus.zab.ZabScript.history;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastDisk;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Lineage;
import org.junit.jupiter.api.Test;

/** A peer never overwrites or truncates entries that it knows are committed, whatever a leader sends. */
class ZabDivergenceTest {
    private static final PeerId THREE = new PeerId(3);
    private static final ReplicatedEntry[] HISTORY = history(Zxid.of(1, 1), Zxid.of(1, 2));
    private static final Zxid LAST = Zxid.of(1, 2);
    private static final Zxid LATER = Zxid.of(2, 9);

    /** Creates a follower whose entries are all committed and that has promised a new epoch to leader 3. */
    private static ZabScript follower() {
        ZabScript follower = ZabScript.peer(1, 1, 1, HISTORY).elect(THREE, 1, LAST);
        follower.receive(THREE, new ZabMessage.LeaderInfo(bond(2))).persistAll();
        follower.receive(THREE, new ZabMessage.Diff(bond(2), LAST, HISTORY[1].chain()))
                .receive(THREE, new ZabMessage.NewLeader(bond(2), LAST, HISTORY[1].chain()))
                .persistAll()
                .receive(THREE, new ZabMessage.UpToDate(bond(2), LAST));
        assertThat(follower.host.broadcast().lastCommitted()).isEqualTo(LAST);
        follower.host.handle(new Input.LinkDown(THREE, 3));
        return electAgain(follower, 9)
                .receive(THREE, new ZabMessage.LeaderInfo(new ZabFollowerSession(3, 2)))
                .persistAll()
                .forget();
    }

    private static ZabScript electAgain(ZabScript follower, long round) {
        return follower.link(THREE)
                .receive(THREE, new ZabMessage.Vote(Role.LOOKING, round, new Candidate(2, LATER, THREE)));
    }

    private static void requireAside(ZabScript follower) {
        Effect.Status status = follower.host.status();
        assertThat(status.serving()).isFalse();
        assertThat(status.note())
                .contains("changes up to 1:2 that leader 3")
                .contains("empty this peer's data directory")
                .contains("--accept-loss");
        assertThat(follower.host.broadcast().lastLogged()).isEqualTo(LAST);
    }

    @Test
    void truncationOfCommittedEntriesIsRejectedWhileThatLeaderLeads() {
        ZabScript follower = follower();

        follower.receive(THREE, new ZabMessage.Trunc(new ZabFollowerSession(3, 2), Zxid.of(1, 1), HISTORY[0].chain()));

        requireAside(follower);
        for (int round = 1; round <= 100; round++) {
            follower.tick(4).receive(THREE, new ZabMessage.Ping(new ZabFollowerSession(3, 2), round));
        }
        requireAside(follower);
        assertThat(follower.sent(ZabMessage.Pong.class)).hasSize(100);
        assertThat(follower.host.traced(Effect.Disconnect.class)).isEmpty();
    }

    @Test
    void snapshotMissingLocallyCommittedEntriesIsDiscarded() {
        ZabScript follower = follower();
        follower.receive(THREE, new ZabMessage.Snap(new ZabFollowerSession(3, 2), 5, LATER, 7, 9));
        follower.host.disk().writeFile("state-5", BroadcastDisk.State.EMPTY);

        follower.host.handle(new Input.SnapshotFetched(5, "state-5", LATER, 7, 9, Lineage.LACKS_CHANGES));

        requireAside(follower);
        assertThat(follower.effects()).contains(new Effect.DiscardSnapshot(5, "state-5"));
    }

    @Test
    void snapshotOfUnknownLineageIsInstalledAndTheOldStateKept() {
        ZabScript follower = follower();
        follower.receive(THREE, new ZabMessage.Snap(new ZabFollowerSession(3, 2), 5, LATER, 7, 9))
                .receive(THREE, new ZabMessage.NewLeader(new ZabFollowerSession(3, 2), LATER, 7));
        follower.host.disk().writeFile("state-5", new BroadcastDisk.State(LATER, 7, java.util.List.of()));

        follower.host.handle(new Input.SnapshotFetched(5, "state-5", LATER, 7, 9, Lineage.UNKNOWN));
        follower.persistAll();

        assertThat(follower.effects()).contains(new Effect.InstallSnapshot(5, "state-5", LATER, 9, true));
    }

    @Test
    void repeatedlyStaleLeaderSnapshotIsTreatedAsDivergence() {
        ZabScript follower = follower();
        ZabFollowerSession bond = new ZabFollowerSession(3, 2);
        for (int offers = 0; offers < 6; offers++) {
            follower.forget().receive(THREE, new ZabMessage.Snap(bond, 5 + offers, Zxid.of(1, 1), 7, 9));
            assertThat(follower.sent(ZabMessage.FollowerInfo.class)).isEmpty();
            if (offers < 5) {
                follower.tick(30); // the follower backs off and then retries
                follower.host.handle(new Input.LinkDown(THREE, 3));
                electAgain(follower, 100L * (offers + 1));
                bond = new ZabFollowerSession(
                        3, follower.sent(ZabMessage.FollowerInfo.class).get(0).join());
                follower.receive(THREE, new ZabMessage.LeaderInfo(bond)).persistAll();
            }
        }
        requireAside(follower);
    }
}
