package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.BroadcastCluster;
import io.fluxkeeper.core.consensus.BroadcastHost;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.DurableRecord.Accepted;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** One peer of a bootstrapped ensemble of three. The test plays the disk and the other peers, message by message. */
final class PaxosScript {
    static final long ENSEMBLE = 77;
    static final PeerId ONE = new PeerId(1);
    static final PeerId TWO = new PeerId(2);
    static final PeerId THREE = new PeerId(3);

    final BroadcastHost host;

    private PaxosScript(int self, PaxosLimits limits) {
        PaxosCluster cluster = new PaxosCluster(3, PaxosCluster.TIMING, limits, new SplittableRandom(3));
        host = cluster.host(self);
        host.disk().found(ENSEMBLE);
    }

    /** Creates a peer with these disk contents, connected to both other peers. */
    static PaxosScript peer(int self, Ballot promised, List<ReplicatedEntry> decided, Accepted... votes) {
        return peer(self, PaxosCluster.LIMITS, promised, decided, votes);
    }

    static PaxosScript peer(
            int self, PaxosLimits limits, Ballot promised, List<ReplicatedEntry> decided, Accepted... votes) {
        PaxosScript script = new PaxosScript(self, limits);
        script.host.disk().hold(promised.number(), decided, List.of(votes));
        script.start();
        return script;
    }

    /** A peer that lost its vote. */
    static PaxosScript learner(int self, Ballot promised) {
        PaxosScript script = new PaxosScript(self, PaxosCluster.LIMITS);
        script.host.disk().hold(promised.number(), List.of(), List.of());
        script.host.disk().forget(Membership.LEARNER);
        script.start();
        return script;
    }

    private void start() {
        host.start();
        for (PeerId other : List.of(ONE, TWO, THREE)) {
            if (!other.equals(host.id())) {
                link(other);
            }
        }
        host.trace.clear();
    }

    PaxosScript link(PeerId other) {
        host.linkWithScripted(other);
        receive(other, new MembershipStatus(Membership.FOUNDED, ENSEMBLE));
        return this;
    }

    PaxosScript receive(PeerId from, PeerMessage message) {
        host.handle(new Input.Received(from, from.value(), message));
        return this;
    }

    /** Makes all pending writes durable. */
    PaxosScript persist() {
        while (host.persistOneEvenIfHeld()) {
            host.diskHeld = false;
        }
        return this;
    }

    PaxosScript tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            host.handle(new Input.Tick());
        }
        return this;
    }

    /** Advances time until the peer asks to lead, and grants the request. */
    PaxosScript propose() {
        for (int ticks = 0; host.sent(PaxosMessage.Probe.class).isEmpty() && ticks < 100; ticks++) {
            tick(1);
        }
        long probe = last(PaxosMessage.Probe.class).probe();
        for (PeerId other : List.of(ONE, TWO, THREE)) {
            if (!other.equals(host.id())) {
                receive(other, new PaxosMessage.ProbeAnswer(probe, true, Ballot.NONE));
            }
        }
        return persist();
    }

    /** Like {@link #propose}, and then one other peer promises without reporting any accepted values. */
    PaxosScript lead(PeerId promising) {
        propose();
        PaxosMessage.Prepare prepare = last(PaxosMessage.Prepare.class);
        receive(promising, promise(prepare, Zxid.ZERO, false));
        if (host.role() != Role.LEADING) {
            throw new AssertionError("does not lead: " + host);
        }
        return this;
    }

    static PaxosMessage.Promise promise(PaxosMessage.Prepare prepare, Zxid decided, boolean more, Accepted... votes) {
        return new PaxosMessage.Promise(prepare.ballot(), prepare.from(), List.of(votes), more, decided, Ballot.NONE);
    }

    <T> T last(Class<T> kind) {
        List<T> sent = host.sent(kind);
        if (sent.isEmpty()) {
            throw new AssertionError("no " + kind.getSimpleName() + " was sent");
        }
        return sent.get(sent.size() - 1);
    }

    /** The votes submitted to the journal, in order. */
    List<Accepted> persistedVotes() {
        return host.traced(Effect.Persist.class).stream()
                .map(Effect.Persist::record)
                .filter(Accepted.class::isInstance)
                .map(Accepted.class::cast)
                .toList();
    }

    static Zxid slot(long number) {
        return Zxid.of(0, number);
    }

    static Accepted vote(Ballot ballot, long slot, String value) {
        return new Accepted(ballot.number(), slot(slot), BroadcastCluster.bytes(value));
    }

    /** Slots 1, 2, … with these values. */
    static List<ReplicatedEntry> history(String... values) {
        List<ReplicatedEntry> entries = new ArrayList<>();
        Zxid previous = Zxid.ZERO;
        long chain = 0;
        for (String value : values) {
            ReplicatedEntry entry =
                    ReplicatedEntry.after(previous, chain, previous.next(), BroadcastCluster.bytes(value));
            entries.add(entry);
            previous = entry.zxid();
            chain = entry.chain();
        }
        return entries;
    }
}
