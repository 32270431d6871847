package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import java.util.List;

/** One peer of a bootstrapped ensemble of three. The test plays the disk and the other peers, message by message. */
final class ZabScript {
    static final long ENSEMBLE = 77;
    static final PeerId ONE = new PeerId(1);
    static final PeerId TWO = new PeerId(2);
    static final PeerId THREE = new PeerId(3);

    final BroadcastHost host;
    /** In these tests, link n leads to peer n. */
    private final ZabCluster cluster;

    private ZabScript(int self, ZabTiming timing, ZabLimits limits) {
        cluster = new ZabCluster(3, timing, limits);
        host = cluster.host(self);
        host.disk().found(ENSEMBLE);
    }

    /** Creates a peer with these durable epochs and entries, none of which is known to be committed. */
    static ZabScript peer(int self, long acceptedEpoch, long currentEpoch, ReplicatedEntry... entries) {
        return peer(self, ZabCluster.LIMITS, acceptedEpoch, currentEpoch, entries);
    }

    static ZabScript peer(
            int self, ZabLimits limits, long acceptedEpoch, long currentEpoch, ReplicatedEntry... entries) {
        ZabScript script = new ZabScript(self, ZabCluster.TIMING, limits);
        script.host.disk().hold(acceptedEpoch, currentEpoch, entries);
        script.host.start();
        return script;
    }

    /** Builds a log of consecutive entries with these zxids. */
    static ReplicatedEntry[] history(Zxid... zxids) {
        ReplicatedEntry[] entries = new ReplicatedEntry[zxids.length];
        Zxid previous = Zxid.ZERO;
        long chain = 0;
        for (int i = 0; i < zxids.length; i++) {
            entries[i] = ReplicatedEntry.after(previous, chain, zxids[i], ZabCluster.bytes("at " + zxids[i]));
            previous = zxids[i];
            chain = entries[i].chain();
        }
        return entries;
    }

    static ReplicatedEntry after(ReplicatedEntry before, Zxid zxid) {
        return ReplicatedEntry.after(before.zxid(), before.chain(), zxid, ZabCluster.bytes("at " + zxid));
    }

    ZabScript link(PeerId other) {
        host.linkWithScripted(other);
        return receive(other, new MembershipStatus(Membership.FOUNDED, ENSEMBLE));
    }

    ZabScript receive(PeerId from, PeerMessage message) {
        host.handle(new Input.Received(from, from.value(), message));
        return this;
    }

    ZabScript persistAll() {
        boolean more = true;
        while (more) {
            more = host.persistOneEvenIfHeld();
        }
        return this;
    }

    ZabScript tick(int count) {
        for (int i = 0; i < count; i++) {
            host.handle(new Input.Tick());
        }
        return this;
    }

    ZabScript forget() {
        host.trace.clear();
        return this;
    }

    private ZabMessage.Vote vote(long epoch, Zxid last, PeerId leader) {
        return new ZabMessage.Vote(Role.LOOKING, 1, new Candidate(epoch, last, leader));
    }

    /** Makes this peer elect {@code leader}, a connected peer, by sending it that peer's vote. */
    ZabScript elect(PeerId leader, long epoch, Zxid last) {
        return link(leader).receive(leader, vote(epoch, last, leader));
    }

    /** Elects this peer with the vote of {@code voter}, which then announces itself as a follower. */
    ZabScript electSelf(PeerId voter, long votersAcceptedEpoch) {
        return link(voter).voteForSelf(voter, votersAcceptedEpoch);
    }

    /** Like {@link #electSelf}, for a voter that is already connected. */
    ZabScript voteForSelf(PeerId voter, long votersAcceptedEpoch) {
        long epoch = host.disk().epochs().current();
        receive(voter, vote(epoch, host.broadcast().lastLogged(), host.id()));
        return receive(voter, new ZabMessage.FollowerInfo(ENSEMBLE, 1, votersAcceptedEpoch, true));
    }

    /** Makes this peer the established leader of {@code epoch}, with a {@code follower} that has the same log. */
    ZabScript establish(PeerId follower, long epoch) {
        electSelf(follower, epoch - 1).persistAll();
        long current = host.disk().epochs().current();
        Zxid last = host.broadcast().lastLogged();
        long chain = host.disk().history().lastChain();
        ZabFollowerSession bond = new ZabFollowerSession(epoch, 1);
        receive(follower, new ZabMessage.AckEpoch(bond, true, current, last, chain))
                .persistAll();
        return receive(follower, new ZabMessage.AckNewLeader(bond, last));
    }

    /** The first follower session in that epoch. */
    static ZabFollowerSession bond(long epoch) {
        return new ZabFollowerSession(epoch, 1);
    }

    <T> List<T> sent(Class<T> kind) {
        return host.sent(kind);
    }

    /** The send condition of each message of that type. */
    List<Effect.When> when(Class<? extends PeerMessage> kind) {
        return host.traced(Effect.Send.class).stream()
                .filter(send -> kind.isInstance(send.message()))
                .map(Effect.Send::when)
                .toList();
    }

    List<Effect> effects() {
        return host.trace;
    }
}
