package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * A minority is down, and the quorum depends on a peer that needs a snapshot. A piece of the past is damaged on every peer
 * that could send one. The current data is intact, so the majority must serve without an operator.
 */
final class DamageWithoutQuorum {
    private static final String CHECKER = "an intact majority serves";
    private static final String PATH = "/past";
    private static final int TICKS_MAX = 2_000;
    /** Enough to seal several blocks of both logs. */
    private static final int VALUES = 40;

    private static final int BLOB_EVERY = 8;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final boolean enabled;
    private final List<String> olderBlocks = new ArrayList<>();
    private boolean running;
    private byte[] deletedBlob = {};

    DamageWithoutQuorum(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 73);
        this.enabled = simulation.has(Scenario.DAMAGE_WITHOUT_QUORUM);
    }

    boolean needsQuiet() {
        return running;
    }

    /** Returns whether the run can go on with the other faults, whose checkers do not allow for a lost blob. */
    boolean run() {
        if (!enabled) {
            return true;
        }
        running = true;
        simulation.faults().resume(); // otherwise the stopped peers would restart at once
        int truncations = simulation.model().truncations();
        await("all peers serve", this::allServe);
        List<SimulatedPeer> senders = new ArrayList<>(simulation.peers());
        if (simulation.scenarios().areMixed()) { // there is a past already, and the laggard will have a copy of it
            awaitCheckpoints(senders);
            for (StateTable table : List.of(StateTable.UNDO, StateTable.CHANGES)) {
                olderBlocks.addAll(blocksOf(senders.get(0), table));
            }
        }
        SimulatedPeer laggard = stopOneOf(senders);
        await("the others serve", this::allServe);
        writePast(senders);
        awaitCheckpoints(senders);
        senders.forEach(peer -> peer.input(new Input.Checkpointed(peer.applied())));
        while (senders.size() > simulation.peers().size() / 2) {
            stopOneOf(senders);
        }
        // A lost blob leaves the journals damaged, and the scenarios that follow need sound disks.
        boolean last = !simulation.has(Scenario.LOST_ROW) && !simulation.has(Scenario.UNSAFE_RECOVERIES);
        StateTable table = anyOf(
                last
                        ? List.of(StateTable.UNDO, StateTable.CHANGES, StateTable.VALUES)
                        : List.of(StateTable.UNDO, StateTable.CHANGES));
        damage(senders, table);
        if (table != StateTable.VALUES && senders.size() == 1 && random.nextInt(3) == 0) {
            restartGracefully(senders.get(0));
        }
        simulation.faults().restart(laggard.id, random.nextInt(100));
        await("the majority serves despite damage to " + table, () -> laggard.isUp() && allServe());
        write(List.of(laggard), new byte[0]);
        await(
                "the lost undo block is dropped",
                () -> table != StateTable.UNDO || simulation.model().truncations() > truncations);
        simulation.peers().stream()
                .filter(peer -> !peer.isUp())
                .forEach(peer -> simulation.faults().restart(peer.id, 1));
        await("the minority rejoins", this::areAllRepaired);
        if (simulation.scenarios().areMixed()) { // a later restart must not find a copy that no snapshot has read
            simulation.faults().end();
            senders.forEach(peer -> peer.trying(peer.transfers()::scrub));
            await("the scrubbed peers are repaired", this::areAllRepaired);
        }
        running = false;
        return table != StateTable.VALUES;
    }

    /** A peer that is rewriting its state file, as after a purge, may already have copied the block that gets damaged. */
    private void awaitCheckpoints(List<SimulatedPeer> peers) {
        await(
                "a checkpoint",
                () -> peers.stream()
                        .allMatch(
                                peer -> peer.applied().equals(simulation.model().last()) && peer.checkpointIfQuiet()));
    }

    private static List<String> blocksOf(SimulatedPeer peer, StateTable table) {
        return peer.disk().states().keys(peer.transfers().store().fileName(), table).stream()
                .filter(key -> StateTable.ofBlock(key) == table)
                .toList();
    }

    private SimulatedPeer stopOneOf(List<SimulatedPeer> peers) {
        SimulatedPeer peer = peers.remove(random.nextInt(peers.size()));
        simulation.faults().restart(peer.id, Integer.MAX_VALUE);
        return peer;
    }

    /** The peer must complete its new state file before it stops, or it would start without a vote. */
    private void restartGracefully(SimulatedPeer peer) {
        peer.trying(peer.transfers()::scrub);
        SelfRepairingStore store = peer.transfers().store();
        await(
                "the block is missed, or rewritten from memory",
                () -> !store.missingBlocks().isEmpty() || !store.isDamaged());
        peer.stopInOrder();
        await("the isolated peer stops", () -> !peer.isStopping());
        await("it starts again", peer::isUp);
    }

    private void writePast(List<SimulatedPeer> peers) {
        long count = VALUES * simulation.operator().undoBytesMax() / SimulationOptions.UNDO_BYTES_MAX;
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[i % BLOB_EVERY == 0 ? BlobRef.LENGTH_MIN : BlobRef.LENGTH_MIN / 2];
            random.nextBytes(value);
            deletedBlob = i % BLOB_EVERY == 0 ? value : deletedBlob;
            write(peers, value);
        }
    }

    /** Replaces the znode by deleting it, which the undo log always records. */
    private void write(List<SimulatedPeer> peers, byte[] value) {
        ZnodePath path = ZnodePath.of(PATH);
        Operation create = new Operation.Create(PATH, value, CreateMode.PERSISTENT, null);
        ClientRequest request = new ClientRequest.When(
                List.of(new Condition.Exists(path)),
                List.of(new Operation.Delete(path, Operation.ANY_VERSION), create),
                List.of(create),
                null);
        List<ServerReply> replies = new ArrayList<>();
        await("a write succeeds", () -> {
            replies.clear();
            simulation.checkers().invoked(new Call(0, null, request, simulation.now(), Zxid.ZERO, false));
            anyOf(peers)
                    .take(new ReplicaInput.Requested(
                            0, (reply, applied) -> replies.add(reply), request, new byte[0], List.of()));
            await("a write is answered", () -> !replies.isEmpty());
            return !(replies.get(0) instanceof ServerReply.Refused);
        });
    }

    private void damage(List<SimulatedPeer> peers, StateTable table) {
        simulation.trace().event("phase", 22, () -> "all remaining copies of a row of " + table + " are damaged");
        if (table == StateTable.VALUES) {
            peers.forEach(peer -> simulation.corruption().damage(deletedBlob, peer));
            return;
        }
        List<String> blocks = new ArrayList<>(blocksOf(peers.get(0), table));
        blocks.removeAll(olderBlocks);
        String key = anyOf(blocks.subList(blocks.size() / 3, 2 * blocks.size() / 3));
        peers.forEach(
                peer -> peer.disk().states().flipBit(peer.transfers().store().fileName(), table, key));
    }

    private boolean areAllRepaired() {
        return simulation.peersUp().equals(simulation.peers())
                && allServe()
                && simulation.peers().stream()
                        .noneMatch(peer -> peer.transfers().store().isDamaged());
    }

    private boolean allServe() {
        return simulation.peersUp().stream()
                .allMatch(peer -> peer.view().status().serving() && peer.disk().membership() == Membership.FOUNDED);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void await(String what, BooleanSupplier condition) {
        for (long deadline = simulation.tick() + TICKS_MAX; !condition.getAsBoolean(); ) {
            if (simulation.tick() > deadline) {
                throw new Violation(CHECKER, "not within %s ticks: %s", TICKS_MAX, what);
            }
            simulation.oneTick();
            simulation.faults().bringBack();
        }
    }
}
