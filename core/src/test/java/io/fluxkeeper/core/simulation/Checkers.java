package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaView;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.Checker;
import io.fluxkeeper.core.simulation.check.Model;
import java.util.List;
import java.util.function.Consumer;

/** Forwards each event to all checkers, in order. */
final class Checkers implements Checker {
    private List<Checker> all;

    Checkers(List<Checker> all) {
        this.all = List.copyOf(all);
    }

    /** From now on, forwards events to this checker only. */
    void tellOnly(Checker one) {
        all = List.of(one);
    }

    private void tell(Consumer<Checker> what) {
        for (Checker checker : all) {
            what.accept(checker);
        }
    }

    @Override
    public void started(PeerId peer, RecoveredLog log) {
        tell(checker -> checker.started(peer, log));
    }

    @Override
    public void knows(PeerId peer, JointConfig members) {
        tell(checker -> checker.knows(peer, members));
    }

    @Override
    public void proposed(PeerId leader, Zxid zxid, JointConfig members) {
        tell(checker -> checker.proposed(leader, zxid, members));
    }

    @Override
    public void installed(PeerId peer, Zxid zxid) {
        tell(checker -> checker.installed(peer, zxid));
    }

    @Override
    public void delivered(PeerId peer, ReplicatedEntry entry) {
        tell(checker -> checker.delivered(peer, entry));
    }

    @Override
    public void executed(Model.Executed executed, long now) {
        tell(checker -> checker.executed(executed, now));
    }

    @Override
    public void digest(PeerId peer, Zxid applied, long digest) {
        tell(checker -> checker.digest(peer, applied, digest));
    }

    @Override
    public void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {
        tell(checker -> checker.statusChanged(peer, status, lastLogged));
    }

    @Override
    public void readIndexRequested(PeerId peer, long token) {
        tell(checker -> checker.readIndexRequested(peer, token));
    }

    @Override
    public void readIndexConfirmed(PeerId peer, long token, Zxid index) {
        tell(checker -> checker.readIndexConfirmed(peer, token, index));
    }

    @Override
    public void accepted(PeerId peer, DurableRecord.Accepted vote) {
        tell(checker -> checker.accepted(peer, vote));
    }

    @Override
    public void sent(PeerId from, PeerId to, PeerMessage message) {
        tell(checker -> checker.sent(from, to, message));
    }

    @Override
    public void drained(PeerId peer, ReplicaView view, ReplicaConfig.Bounds bounds) {
        tell(checker -> checker.drained(peer, view, bounds));
    }

    @Override
    public void invoked(Call call) {
        tell(checker -> checker.invoked(call));
    }

    @Override
    public void answered(Call call) {
        tell(checker -> checker.answered(call));
    }

    @Override
    public void received(RecipeRequest stream, RecipeItem item) {
        tell(checker -> checker.received(stream, item));
    }

    @Override
    public void sessionOver(Call call) {
        tell(checker -> checker.sessionOver(call));
    }

    @Override
    public void ended() {
        tell(Checker::ended);
    }
}
