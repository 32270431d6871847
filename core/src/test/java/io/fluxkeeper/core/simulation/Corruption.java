package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Corrupts the blobs of a healed ensemble on all peers at once, leaving one intact copy of each. Every peer must serve
 * every value again and keep its vote, without an operator.
 */
final class Corruption {
    private static final String CHECKER = "damage heals";
    private static final int TICKS_MAX = 3_000;
    private static final int VALUES_MAX = 12;

    /** How long clients keep reading damaged values; a longer history would overwhelm the linearizability checker. */
    private static final int CLIENT_TICKS = 100;

    /** Far above the connection ids of simulated clients. */
    private static final long FIRST_CONNECTION = 1L << 40;

    private final Simulation simulation;
    private final SplittableRandom random;
    private final Map<String, byte[]> values = new TreeMap<>();
    private long connection = FIRST_CONNECTION;
    private boolean underWay;
    /** From this tick on, clients and operators pause. */
    private long quietFrom = Long.MAX_VALUE;

    Corruption(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 53);
    }

    boolean isUnderWay() {
        return underWay;
    }

    /**
     * Whether clients and operators must pause: their checkers do not allow for lost values, and a clean shutdown needs
     * a checkpoint.
     */
    boolean needsQuiet() {
        return simulation.tick() >= quietFrom;
    }

    void run() {
        if (simulation.peers().stream().anyMatch(peer -> peer.disk().membership() != Membership.FOUNDED)) {
            return;
        }
        quietFrom = 0;
        awaitCheckpoints();
        findValues();
        int scenario = random.nextInt(4);
        quietFrom = scenario >= 2 ? 0 : simulation.tick() + CLIENT_TICKS;
        underWay = true;
        try {
            switch (scenario) {
                case 0 -> damageAllButOneCopy(); // client reads detect the damage
                case 1 -> scrubbed();
                case 2 -> whileStopped();
                default -> whileTheLastCopyIsDown();
            }
            requireHealed();
            quietFrom = Long.MAX_VALUE;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitCheckpoints() {
        await(
                "a quiet moment",
                () -> simulation.peers().stream()
                        .allMatch(
                                peer -> peer.applied().equals(simulation.model().last())
                                        && peer.checkpointIfQuiet()
                                        && !peer.transfers().store().isDamaged()));
    }

    /**
     * Finds the values stored as blob references. A value written before blobs were enabled also has a copy in its row.
     */
    private void findValues() {
        List<BlobRef> names = simulation.peers().get(0).transfers().namesOfZnodes();
        Model model = simulation.model();
        for (String path : model.paths()) {
            Model.Node node = model.node(path, model.last());
            if (node != null && node.data() != null && names.stream().anyMatch(name -> name.matches(node.data()))) {
                values.put(path, node.data());
            }
            if (values.size() == VALUES_MAX) {
                return;
            }
        }
    }

    /** Scenario: the scrubber repairs all copies before any client reads them. */
    private void scrubbed() throws IOException {
        damageAllButOneCopy();
        for (SimulatedPeer peer : simulation.peers()) {
            // A pass finds no blobs during a rewrite, so the worker repeats it afterwards.
            await(
                    peer.id + " finishes its rewrite",
                    () -> !peer.transfers().store().isRewriting());
            peer.transfers().scrub();
        }
        requireRepairedUnread();
    }

    private void requireRepairedUnread() {
        await(
                "the values that were found damaged are repaired",
                () -> simulation.peers().stream().allMatch(peer -> peer.values().areIntact()));
        for (SimulatedPeer peer : simulation.peers()) {
            String all = String.join("", filesOf(peer).values());
            values.forEach((path, value) -> {
                if (isCurrent(path) && !all.contains(text(value))) {
                    throw new Violation(CHECKER, "%s has not noticed that it lacks %s", peer.id, path);
                }
            });
        }
    }

    /**
     * Scenario: damage while peers are stopped. The checkpoint of a clean shutdown covers damage to values that are
     * still in the journal.
     */
    private void whileStopped() {

        simulation.peers().forEach(peer -> simulation.faults().crash(peer.id, false));
        // No checkpoint covers a deposed leader's votes beyond the end of the log, so their journal must stay intact.
        damageAllButOneCopy(peer -> !peer.disk().hasVoteAfter(simulation.model().last()));
        simulation.faults().bringBack(); // losing the vote is a violation, except after a truncation
        await("all peers vote again", () -> {
            simulation.faults().bringBack(); // a peer restarts after its repair
            return simulation.peers().stream().allMatch(peer -> peer.isUp() && !peer.isDamaged());
        });
        requireRepairedUnread();
    }

    /**
     * Scenario: the peer with the only intact copy is down. All others must fail to read the value, and serve it again
     * once that peer returns.
     */
    private void whileTheLastCopyIsDown() {
        SimulatedPeer absent = anyPeer();
        if (values.isEmpty() || !simulation.canSpare(absent.id)) {
            return;
        }
        String path = new ArrayList<>(values.keySet()).get(random.nextInt(values.size()));
        simulation.faults().crash(absent.id, false);
        simulation.peersUp().forEach(peer -> damage(values.get(path), peer, filesOf(peer)));
        for (SimulatedPeer peer : simulation.peersUp()) {
            await(peer.id + " answers for " + path, () -> {
                ServerReply reply = get(peer, path); // the value may still be in its cache
                return isRight(path, reply)
                        || reply instanceof ServerReply.Refused refused && refused.code() == ErrorCode.SYSTEM_ERROR;
            });
        }
        simulation.faults().bringBack();
    }

    private void damageAllButOneCopy() {
        damageAllButOneCopy(peer -> true);
    }

    private void damageAllButOneCopy(Predicate<SimulatedPeer> affected) {
        List<SimulatedPeer> peers = simulation.peers();
        for (SimulatedPeer peer : peers.stream().filter(affected).toList()) {
            Map<String, String> files = filesOf(peer);
            for (byte[] value : values.values()) {
                if (peer != peers.get(Math.floorMod(Arrays.hashCode(value), peers.size())) && random.nextInt(4) > 0) {
                    damage(value, peer, files);
                }
            }
        }
    }

    /** Damages the peer's copies of a blob for another scenario. */
    void damage(byte[] value, SimulatedPeer peer) {
        underWay = true;
        damage(value, peer, filesOf(peer));
    }

    private void damage(byte[] value, SimulatedPeer peer, Map<String, String> files) {
        String wanted = text(value);
        files.forEach((file, content) -> {
            for (int at = content.indexOf(wanted); at >= 0; at = content.indexOf(wanted, at + 1)) {
                long position = at + random.nextLong(value.length);
                peer.event(position, () -> "'s disk: " + file + " has a bit flipped at " + position);
                peer.disk().files().flipBit(file, position, random.nextInt(8));
            }
        });
    }

    private static Map<String, String> filesOf(SimulatedPeer peer) {
        FaultyFiles files = peer.disk().files();
        Map<String, String> contents = new TreeMap<>();
        files.list().forEach(file -> contents.put(file, text(files.bytes(file))));
        return contents;
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private void requireHealed() {
        for (SimulatedPeer peer : simulation.peers()) {
            values.keySet().forEach(path -> await(peer.id + " serves " + path, () -> isRight(path, get(peer, path))));
            if (peer.disk().membership() != Membership.FOUNDED) {
                throw new Violation(CHECKER, "%s has lost its vote", peer.id);
            }
        }
    }

    /** Whether the znode still has that value; it may have changed or expired. */
    private boolean isCurrent(String path) {
        Model.Node node = simulation.model().node(path, simulation.model().last());
        return node != null && Arrays.equals(node.data(), values.get(path));
    }

    /** Serving wrong data is a violation, however briefly. */
    private boolean isRight(String path, ServerReply reply) {
        if (reply instanceof ServerReply.Data data
                && !Arrays.equals(
                        data.data(), simulation.model().node(path, data.zxid()).data())) {
            throw new Violation(CHECKER, "%s was served with damaged data", path);
        }
        return reply instanceof ServerReply.Data || !isCurrent(path);
    }

    /** @return null if the peer closes the connection or does not respond */
    private ServerReply get(SimulatedPeer peer, String path) {
        ServerReply[] reply = new ServerReply[1];
        ClientRequest request = new ClientRequest.GetData(
                ZnodePath.of(path), new ReadStamp(null, 0, simulation.model().last()));
        peer.take(new ReplicaInput.Requested(
                ++connection, (answer, applied) -> reply[0] = answer, request, new byte[0], List.of(Identity.SUPER)));

        for (int i = 0; i < 20 && reply[0] == null; i++) {
            simulation.oneTick();
        }
        return reply[0];
    }

    private void await(String what, BooleanSupplier condition) {
        long deadline = simulation.tick() + TICKS_MAX;
        while (!condition.getAsBoolean()) {
            if (simulation.tick() > deadline) {
                throw new Violation(CHECKER, "not within %s ticks: %s", TICKS_MAX, what);
            }
            simulation.oneTick();
        }
    }

    private SimulatedPeer anyPeer() {
        return simulation.peers().get(random.nextInt(simulation.peers().size()));
    }
}
