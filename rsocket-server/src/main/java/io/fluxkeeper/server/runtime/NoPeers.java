package io.fluxkeeper.server.runtime;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.host.PeerPort;

/** A no-op peer port, for a single-peer ensemble. */
public final class NoPeers implements PeerPort {
    @Override
    public void send(ReplicaEffect.SendFrame frame) {}

    @Override
    public void disconnect(PeerId peer, long link, String reason) {}

    @Override
    public void stateTransfer(ReplicaEffect.StateTransfer effect) {}
}
