package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;

/** What the parts of one replica share: its state, its standing in the ensemble, and the present moment. */
final class ReplicaContext {
    final ReplicaConfig config;
    final AtomicBroadcast broadcast;
    final Effects effects;
    final ReplicaOutput output;
    final AccessTrial accessTrial = new AccessTrial(this);
    final QuotaDesk quotas = new QuotaDesk(this);
    final OperatorPolicy operators;

    /** Replaced as a whole when a state transfer is installed. */
    StateMachine state;

    Effect.Status status;

    /** Ticks since this replica was made. */
    long tick;

    /** The host's clock at the present input. */
    long nowMillis;

    boolean shuttingDown;

    /** The tick at which this peer stopped serving; only meaningful while it does not serve. */
    long notServingSinceTick;

    /** Whether it has ever served: before, it has nothing to answer reads from. */
    boolean everServed;

    ReplicaContext(
            ReplicaConfig config,
            AtomicBroadcast broadcast,
            Effects effects,
            ReplicaOutput output,
            StateMachine state) {
        this.config = config;
        this.broadcast = broadcast;
        this.effects = effects;
        this.output = output;
        this.state = state;
        this.status = broadcast.status();
        this.operators = new OperatorPolicy(config.access(), () -> this.state, () -> everServed);
    }

    /** At least one. */
    int ticksOf(int millis) {
        return Math.max(1, millis / config.tickMillis());
    }

    boolean isLeading() {
        return status.role() == Role.LEADING && status.serving();
    }

    boolean isFollowing() {
        return status.role() == Role.FOLLOWING && status.serving();
    }

    /** Whether an operator has taken this peer off the list of members, and it has left: no leader will come. */
    boolean hasLeft() {
        return !status.serving() && config.ensemble().isSelfRemoved();
    }

    /** Whether waiting for an election is pointless, so that clients must go to another peer at once. */
    boolean sendsClientsAway() {
        return status.stalled() || hasLeft();
    }

    /** How long a client's request waits for a leader before the client is sent elsewhere. */
    int leaderWaitTicks() {
        return sendsClientsAway() ? 0 : config.bounds().readWaitTicks();
    }

    /** Local reads are answered while serving, and for a while after. */
    boolean mayRead() {
        return status.serving() || everServed && !sendsClientsAway() && tick - notServingSinceTick <= leaderWaitTicks();
    }

    /** Of what this peer proposes by itself, and no client waits for. */
    Transaction.Origin ownOrigin() {
        return new Transaction.Origin(config.ensemble().self(), config.incarnation(), 0);
    }

    void tellLeader(ReplicaMessage message) {
        PeerId leader = status.leader();
        if (leader != null) {
            output.tell(leader, status.link(), message);
        }
    }
}
