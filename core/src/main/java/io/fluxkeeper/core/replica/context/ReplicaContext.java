package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaMessage;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.state.Transaction;
import org.jspecify.annotations.Nullable;

/** The context that all components of a replica share: the state, the peer's role, and the current time. */
public final class ReplicaContext {
    public final ReplicaConfig config;
    public final AtomicBroadcast broadcast;
    public final Effects effects;
    public final ReplicaOutput output;
    public final AclDryRun aclDryRun = new AclDryRun(this);
    public final QuotaMonitor quotas = new QuotaMonitor(this);
    public final ReadOnlyMode readOnly = new ReadOnlyMode(this);
    public final LimitWarnings limits = new LimitWarnings(this);
    public final OperatorPolicy operators;

    /** The replicated state machine. The object is replaced when a snapshot is installed. */
    public StateMachine state;

    /** This peer's role in consensus, in which it takes part whatever the version of its state. */
    public Effect.Status consensusStatus;

    /** The status that processors, the host and clients see. It is serving only if the state is {@link StateMachine#isServable servable}. */
    public Effect.Status status;

    /** Ticks since this replica was created. */
    public long tick;

    /** The host's clock time, in milliseconds, for the input that is being handled. */
    public long nowMillis;

    public boolean shuttingDown;

    /**
     * Whether a snapshot is being loaded. The old tree has then been dropped to free memory, so no request may read the
     * tree.
     */
    public boolean loadingSnapshot;

    /** The tick at which this peer stopped serving; meaningless while it is serving. */
    public long notServingSinceTick;

    /** Whether this peer has served since it started. Until it has, its state is not fit to answer reads. */
    public boolean everServed;

    /** The weight of the largest delete whose past this peer's disk can afford; null if it affords any. */
    public @Nullable Long affordableDeleteBytes;

    public ReplicaContext(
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
        this.consensusStatus = broadcast.status();
        this.status = consensusStatus;
        this.operators = new OperatorPolicy(config.access(), () -> this.state, () -> everServed && !loadingSnapshot);
    }

    /**
     * Adopts the status that consensus reports. A peer with an old state reports that it does not serve, so that every port treats it like
     * a peer without a quorum.
     *
     * @param advice the note to show in that case
     */
    public void setStatus(Effect.Status reported, @Nullable String advice) {
        consensusStatus = reported;
        status = !reported.serving() || state.isServable()
                ? reported
                : new Effect.Status(
                        reported.role(),
                        reported.membership(),
                        reported.epoch(),
                        reported.leader(),
                        reported.link(),
                        false,
                        advice == null ? reported.note() : advice);
    }

    /** Whether this peer leads a quorum in that epoch. A follower can apply the raise of the version first, and then sends requests. */
    public boolean leadsEpoch(long epoch) {
        return consensusStatus.role() == Role.LEADING && consensusStatus.serving() && consensusStatus.epoch() == epoch;
    }

    /** Converts milliseconds to ticks; returns at least 1. */
    public int ticksOf(int millis) {
        return Math.max(1, millis / config.tickMillis());
    }

    public boolean isLeading() {
        return status.role() == Role.LEADING && status.serving();
    }

    public boolean isFollowing() {
        return status.role() == Role.FOLLOWING && status.serving();
    }

    /** Whether this peer has been removed from the ensemble, and so will never have a leader again. */
    public boolean hasLeft() {
        return !consensusStatus.serving() && config.ensemble().isSelfRemoved();
    }

    /**
     * Whether clients must be sent to another peer at once instead of waiting for a leader. This is the case if this
     * peer is stalled or has been removed from the ensemble.
     */
    public boolean shouldRedirectClients() {
        return status.stalled() || hasLeft();
    }

    /** How long a client's request waits for a leader before the client is sent elsewhere. */
    public int leaderWaitTicks() {
        return shouldRedirectClients() ? 0 : config.bounds().readWaitTicks();
    }

    /**
     * Whether this peer may answer reads from its local state. It may do so while it is serving, and for a grace period
     * after it stops serving.
     */
    public boolean mayRead() {
        return status.serving()
                || everServed
                        && state.isServable()
                        && !shouldRedirectClients()
                        && tick - notServingSinceTick <= leaderWaitTicks();
    }

    /** Like {@link #mayRead()}, but allows for read-only connections. */
    public boolean mayRead(long connection) {
        return readOnly.includes(connection) ? !readOnly.isClosing(connection) : mayRead();
    }

    /** Returns the origin to record in transactions that this peer proposes on its own, without a client request. */
    public Transaction.Origin ownOrigin() {
        return new Transaction.Origin(config.ensemble().self(), config.incarnation(), 0);
    }

    public void sendToLeader(ReplicaMessage message) {
        PeerId leader = status.leader();
        if (leader != null) {
            output.send(leader, status.link(), message);
        }
    }
}
