package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.DurableRecord.MembershipMark;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Ensemble;
import io.fluxkeeper.core.consensus.Founding;
import io.fluxkeeper.core.consensus.InitialState;
import io.fluxkeeper.core.consensus.LinkedPeer;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Position;
import io.fluxkeeper.core.consensus.RecoveredLog;
import java.util.Objects;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** What a peer keeps from one role to the next, and how every role speaks and changes places. */
final class ZabPeer extends LinkedPeer {
    /** Elections and synchronisations that may fail before a peer without a leader goes on alone, if it may. */
    private static final int RESCUE_TIMES_INIT = 10;

    private static final int EPOCHS_SKIPPED_MAX = 255;

    /** In the id for a new ensemble, which is drawn at random at each start. */
    private static final int RANDOM_BITS_AT = 40;

    /** Epochs between those of a peer that goes on alone and any that others may still be in. */
    static final int LEAP = 1_000;

    final ZabTiming timing;
    final ZabLimits limits;
    final ZabLog log;
    private @Nullable RoleChange roleChange;

    /** ZooKeeper's logicalClock: how often this ensemble has looked for a leader, as far as this peer knows. */
    long round;
    /** The highest epoch anybody told of: the next leadership goes beyond, else whoever promised it could not join. */
    long epochSeen;

    /** Numbers that the first epoch which this process begins leaves out, if all are still to come. */
    private final int epochsSkipped;

    /** Whether this process has begun an epoch. */
    private boolean hasBegunEpoch;

    /** How often in a row leaders have offered a state older than the one here. */
    int olderStates;

    private long joins;

    /** How a role ends. The caller returns at once: it is no role any more. */
    interface RoleChange {
        /** @param favour whom to vote for at first; null for oneself */
        void look(String note, @Nullable PeerId favour);

        void follow(PeerId leader);

        void lead();

        /** Told at once, before the effects that follow from it. */
        void statusChanged();
    }

    ZabPeer(
            Ensemble ensemble,
            ZabTiming timing,
            ZabLimits limits,
            RecoveredLog recovered,
            SortedSet<PeerId> founders,
            long freshEnsembleId) {
        super(
                ensemble,
                new Founding(ensemble, founders, recovered.membership(), recovered.ensembleId(), freshEnsembleId),
                recovered,
                RESCUE_TIMES_INIT * timing.initTicks());
        this.timing = timing;
        this.limits = limits;
        epochsSkipped = (int) (freshEnsembleId >>> RANDOM_BITS_AT & EPOCHS_SKIPPED_MAX);
        log = new ZabLog(recovered, limits, NO_EFFECTS);
        epochSeen = recovered.acceptedEpoch();
    }

    /** Said once, before the first role. */
    void changeRolesBy(RoleChange changes) {
        roleChange = changes;
    }

    private RoleChange roleChange() {
        return Objects.requireNonNull(roleChange);
    }

    @Override
    public ZabLog log() {
        return log;
    }

    /** By the rule: after everything emitted so far is durable. Nothing when there is no link. */
    void send(PeerId to, PeerMessage message) {
        send(to, message, Effect.When.DURABLE);
    }

    /** Only what promises nothing of this disk. */
    void sendNow(PeerId to, PeerMessage message) {
        send(to, message, Effect.When.NOW);
    }

    void sendToAll(PeerMessage message) {
        for (PeerId peer : linked()) {
            send(peer, message);
        }
    }

    /**
     * Beyond everything that anybody told of. The first one after a start leaves out some at random: a peer that was set back to
     * a copy would otherwise give the numbers that its other history had to other transactions, and whoever saw those could not
     * tell. A new ensemble begins with 1, a restored one right after the restore.
     */
    long nextEpoch() {
        long next = Math.max(epochSeen, log.acceptedEpoch()) + 1;
        Invariant.check(next <= Zxid.EPOCH_MAX, "epochs are used up: there is none after %d", Zxid.EPOCH_MAX);
        InitialState initial = InitialState.ofEnsemble(founding.ensembleId());
        if (hasBegunEpoch || next == (initial == null ? 0 : initial.epoch()) + 1) {
            return next;
        }
        hasBegunEpoch = true;
        return next + epochsSkipped * (Zxid.EPOCH_MAX - next) / Zxid.EPOCH_MAX;
    }

    @Override
    public Position position() {
        return new Position(log.currentEpoch(), log.last());
    }

    @Override
    protected long leapAhead() {
        long epoch = Math.max(epochSeen, log.acceptedEpoch()) + LEAP;
        sawEpoch(epoch);
        log.promise(epoch);
        return epoch;
    }

    long nextJoin() {
        return ++joins;
    }

    void sawEpoch(long epoch) {
        epochSeen = Math.max(epochSeen, epoch);
    }

    @Override
    public void look(String note) {
        roleChange().look(note, null);
    }

    void lookAndFavour(PeerId successor, String note) {
        roleChange().look(note, successor);
    }

    void follow(PeerId leader) {
        roleChange().follow(leader);
    }

    void lead() {
        if (!lacksInitialState()) {
            roleChange().lead();
        }
    }

    void statusChanged() {
        roleChange().statusChanged();
    }

    @Override
    protected void write(MembershipMark mark) {
        log.mark(mark);
    }
}
