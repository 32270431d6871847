package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaView;

/** A peer serves only once it has applied the raise of an old log. */
public final class RaisedBeforeServing implements Checker {
    private final Model model;

    public RaisedBeforeServing(Model model) {
        this.model = model;
    }

    @Override
    public void drained(PeerId peer, ReplicaView view, ReplicaConfig.Bounds bounds) {
        Zxid raise = model.lastUnservable();
        boolean raised = model.isServable() && (raise == null || !raise.isAfter(view.applied()));
        if (view.status().serving() && !raised) {
            throw new Violation("raised before serving", "%s serves at %s", peer, view.applied());
        }
    }
}
