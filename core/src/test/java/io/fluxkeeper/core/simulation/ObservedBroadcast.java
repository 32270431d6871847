package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Effects;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Lineage;
import io.fluxkeeper.core.value.BlobSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Wraps a broadcast so that an observer sees delivered entries and snapshots before the replica does. */
final class ObservedBroadcast implements AtomicBroadcast {
    private final AtomicBroadcast observed;
    private final Consumer<ReplicatedEntry> deliveries;
    private final Consumer<Zxid> installations;
    private final Consumer<JointConfig> members;

    /**
     * @param installations receives the last zxid of each installed snapshot
     * @param members receives each configuration that the broadcast adopts
     */
    ObservedBroadcast(
            AtomicBroadcast observed,
            Consumer<ReplicatedEntry> deliveries,
            Consumer<Zxid> installations,
            Consumer<JointConfig> members) {
        this.observed = observed;
        this.deliveries = deliveries;
        this.installations = installations;
        this.members = members;
    }

    @Override
    public void handle(Input input, Effects effects) {
        observed.handle(input, new Tap(effects));
    }

    @Override
    public @Nullable Zxid propose(byte[] payload, Effects effects) {
        return observed.propose(payload, new Tap(effects));
    }

    @Override
    public void requestReadIndex(long token, @Nullable PeerId follower, Effects effects) {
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
    public void leaveLargeEntriesIn(BlobSource journal) {
        observed.leaveLargeEntriesIn(journal);
    }

    @Override
    public Zxid lastTrimmed() {
        return observed.lastTrimmed();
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
                deliveries.accept(deliver.entry());
            } else if (effect instanceof Effect.InstallSnapshot install) {
                installations.accept(install.zxid());
            } else if (effect instanceof Effect.Persist persist
                    && persist.record() instanceof DurableRecord.MembershipUpdate remembered
                    && remembered.memory().members() != null) {
                members.accept(remembered.memory().members());
            }
            effects.emit(effect);
        }

        @Override
        public long openBatch() {
            return effects.openBatch();
        }
    }
}
