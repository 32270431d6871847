package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.consensus.membership.VoterSet;
import io.fluxkeeper.core.value.BlobSource;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Wraps a broadcast so that the checkers see delivered entries, snapshots and read indexes before the replica does. */
final class ObservedBroadcast implements AtomicBroadcast {
    private final AtomicBroadcast observed;
    private final Simulation simulation;
    private final PeerId self;

    ObservedBroadcast(AtomicBroadcast observed, Simulation simulation, PeerId self) {
        this.observed = observed;
        this.simulation = simulation;
        this.self = self;
    }

    @Override
    public void handle(Input input, Effects effects) {
        observed.handle(input, new Tap(effects));
    }

    @Override
    public @Nullable Zxid propose(byte[] payload, Effects effects) {
        boolean old = simulation.has(Scenario.UPGRADES) && availability() == Availability.READY;
        Zxid zxid = observed.propose(
                old ? simulation.operator().oldLog().insteadOf(payload, simulation.model()) : payload,
                new Tap(effects));
        if (zxid != null && members() != null) {
            simulation.checkers().proposed(self, zxid, members());
        }
        return zxid;
    }

    @Override
    public void requestReadIndex(long token, @Nullable PeerId follower, Effects effects) {
        if (follower == null) {
            simulation.checkers().readIndexRequested(self, token);
        }
        observed.requestReadIndex(token, follower, new Tap(effects));
    }

    @Override
    public boolean hasMoreToDo() {
        return observed.hasMoreToDo();
    }

    @Override
    public Availability availability() {
        return observed.availability();
    }

    @Override
    public boolean hasDiskSpace() {
        return observed.hasDiskSpace();
    }

    @Override
    public long highestOfQuorum(ToLongFunction<PeerId> value) {
        return observed.highestOfQuorum(value);
    }

    @Override
    public boolean hasDiskReserve() {
        return observed.hasDiskReserve();
    }

    @Override
    public void storeBehind(boolean behind) {
        observed.storeBehind(behind);
    }

    @Override
    public Lineage resolve(Lineage compared) {
        return observed.resolve(compared);
    }

    @Override
    public boolean transfersAllowWrites() {
        return observed.transfersAllowWrites();
    }

    @Override
    public Effect.Status status() {
        return observed.status();
    }

    @Override
    public Zxid lastLogged() {
        return observed.lastLogged();
    }

    @Override
    public Zxid lastCommitted() {
        return observed.lastCommitted();
    }

    @Override
    public void entryLost(Zxid zxid) {
        observed.entryLost(zxid);
    }

    @Override
    public void releaseEntries(Zxid upTo) {
        observed.releaseEntries(upTo);
    }

    @Override
    public void prepareTrim() {
        observed.prepareTrim();
    }

    @Override
    public void leaveLargeEntriesIn(BlobSource journal) {
        observed.leaveLargeEntriesIn(journal);
    }

    @Override
    public Zxid lastTrimmed() {
        return observed.lastTrimmed();
    }

    @Override
    public List<VoterSet> voterSetsInUse() {
        return observed.voterSetsInUse();
    }

    @Override
    public @Nullable JointConfig members() {
        return observed.members();
    }

    @Override
    public long quorumHeardTick() {
        return observed.quorumHeardTick();
    }

    private final class Tap implements Effects {
        private final Effects effects;

        Tap(Effects effects) {
            this.effects = effects;
        }

        @Override
        public void emit(Effect effect) {
            if (effect instanceof Effect.Deliver deliver) {
                simulation.checkers().delivered(self, deliver.entry());
            } else if (effect instanceof Effect.InstallSnapshot install) {
                simulation.checkers().installed(self, install.zxid());
            } else if (effect instanceof Effect.ReadIndexReady ready) {
                simulation.checkers().readIndexConfirmed(self, ready.token(), ready.zxid());
            } else if (effect instanceof Effect.Persist persist
                    && persist.record() instanceof DurableRecord.MembershipUpdate remembered
                    && remembered.memory().members() != null) {
                simulation.knows(self, remembered.memory().members());
            }
            effects.emit(effect);
        }

        @Override
        public long openBatch() {
            return effects.openBatch();
        }
    }
}
