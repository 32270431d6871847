package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.host.PeerPort;
import io.fluxkeeper.core.replica.host.ReplicaListener;
import io.fluxkeeper.core.replica.host.StoragePort;
import io.fluxkeeper.core.state.StateSlice;
import io.fluxkeeper.core.store.StateDelta;
import java.util.List;
import java.util.SortedMap;

/** Connects a replica's output to the simulated network and disk, and to the checkers. */
final class SimulatedPorts implements PeerPort, StoragePort, ReplicaListener {
    private final Simulation simulation;
    private final SimulatedPeer peer;

    SimulatedPorts(Simulation simulation, SimulatedPeer peer) {
        this.simulation = simulation;
        this.peer = peer;
    }

    @Override
    public void send(ReplicaEffect.SendFrame frame) {
        frame.messages().forEach(message -> simulation.checkers().sent(peer.id, frame.to(), message));
        simulation.network().send(peer.id, frame.to(), frame.link(), frame.lane(), frame.messages());
    }

    @Override
    public void disconnect(PeerId other, long link, String reason) {
        peer.event(link, () -> "disconnects " + other + ": " + reason);
        simulation.network().disconnect(peer.id, other, link);
    }

    @Override
    public void requireVersion(int semanticsVersion) {
        peer.event(semanticsVersion, () -> "requires version " + semanticsVersion);
    }

    @Override
    public void linkWith(SortedMap<PeerId, String> peers) {
        peer.linkWith(peers);
    }

    @Override
    public void stateTransfer(ReplicaEffect.StateTransfer transfer) {
        if (transfer.step() instanceof Effect.InstallSnapshot) {
            simulation.stateReplaced(peer);
        }
        peer.trying(() -> peer.transfers().perform(transfer));
    }

    @Override
    public void fetchValues(ReplicaEffect.FetchBlobs fetch) {
        peer.trying(() -> peer.values().fetch(fetch));
    }

    @Override
    public void append(JournalBatch batch) {
        peer.append(batch);
    }

    /** Does nothing, because the simulated journal asks the replica for this position. */
    @Override
    public void committed(Zxid zxid) {}

    @Override
    public void trim(Zxid zxid) {
        peer.trying(() -> peer.trim(zxid));
    }

    @Override
    public void distrustState(Zxid zxid) {
        throw new IllegalStateException(peer.id + " found by itself that its state diverged at " + zxid);
    }

    @Override
    public void applyDelta(StateDelta delta) {
        peer.trying(() -> peer.transfers().apply(delta));
    }

    @Override
    public void rewriteRows(StateSlice slice) {
        peer.trying(() -> peer.transfers().rewriteRows(slice));
    }

    @Override
    public void erasePurged(PurgeErasure.Request request) {
        peer.trying(() -> peer.transfers().erasePurged(request));
    }

    @Override
    public void recoverSpace() {
        peer.trying(() -> peer.transfers().recoverSpace());
    }

    @Override
    public void readChanges(ReplicaEffect.ReadChanges request) {
        peer.readChanges(request);
    }

    @Override
    public void loadState() {
        peer.transfers().loadState();
    }

    @Override
    public void serving(boolean following) {
        peer.trying(() -> peer.transfers().inService(following));
    }

    @Override
    public void readBlob(ReplicaEffect.ReadBlob request) {
        peer.trying(() -> peer.values().read(request));
    }

    @Override
    public void declareBlobsLost(ReplicaEffect.DeclareBlobsLost lost) {
        peer.trying(() -> peer.values().giveUp(lost));
    }

    @Override
    public void entriesForgotten(Zxid upTo) {
        peer.values().entriesForgotten(upTo);
    }

    @Override
    public void statusChanged(Effect.Status status) {
        peer.event(status.epoch(), status::toString);
        simulation.checkers().statusChanged(peer.id, status, peer.view().lastLogged());
    }

    @Override
    public void synchronizedWithLeader(Effect.Synchronized how) {
        peer.event(how.entryCount(), how::toString);
    }

    @Override
    public void applied(Zxid zxid) {
        simulation.checkers().digest(peer.id, zxid, peer.view().digest());
    }

    @Override
    public void statesDiffer(Zxid zxid, List<PeerId> peers) {
        throw new IllegalStateException(peer.id + " found by itself that " + peers + " differ at " + zxid);
    }

    @Override
    public void defect(Zxid zxid, RuntimeException defect) {
        throw defect;
    }

    @Override
    public void readyToStop() {
        peer.trying(peer::stopIfAsked);
    }
}
