package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Gives a healed ensemble a state of many journal segments, and then overwrites one blob until several times that size
 * has been written. No peer's journal and blob files may grow by more than
 * {@code rsocket-server/docs/sizing.md} tells operators to provide.
 */
final class SteadyOverwrites {
    static final String CHECKER = "files stay bounded";

    private static final String PREFIX = "/steady-";
    private static final int SEGMENT_BYTES = 4 << 10;
    private static final int HISTORY_ENTRIES = 5;
    private static final int CHANGES_KEPT = 30;

    /** With values that stay in their rows, these make a state of about 40 segments. */
    private static final int ZNODES = 250;

    private static final int VALUE_BYTES = 1_000;
    private static final int OVERWRITES = 1_100;

    /** An upper bound on a write's size in the journal. There is at most one write in a tick. */
    private static final int ENTRY_BYTES = VALUE_BYTES + 200;

    /** The longest time from a write to its checkpoint: the replica's wait before a flush, and the store's before a commit. */
    private static final int CHECKPOINT_TICKS = 500 / Simulation.TICK + SimulatedStoreThread.BLOB_COMMIT_SECONDS_MAX;

    /** The manual allows 128 MiB for garbage that is not collected yet. */
    private static final int SLACK_SEGMENTS = 8;

    private static final int CHECK_WRITES = 50;
    private static final int TICKS_MAX = 20_000;

    private final Simulation simulation;
    private final SplittableRandom random;
    private int sent;
    private int acknowledged;

    SteadyOverwrites(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 101);
    }

    /** Whether the run's logs are so short that an overwritten blob soon becomes garbage, and its tree may grow. */
    static boolean fits(Simulation simulation) {
        SimulationOptions options = simulation.options();
        return simulation.hasLargeValues()
                && options.disks().segmentBytes() == SEGMENT_BYTES
                && options.bounds().historyCount() == HISTORY_ENTRIES
                && options.bounds().changeLogCount() == CHANGES_KEPT
                && options.treeBytesMax() == 0;
    }

    void run() {
        if (!fits(simulation)) {
            return;
        }
        simulation.trace().event("phase", 30, () -> "a blob is overwritten steadily beside a large state");
        long deadline = simulation.tick() + TICKS_MAX;
        while (acknowledged < ZNODES) {
            // The first znode is the one to overwrite, so its creation is repeated until it has succeeded.
            String path = PREFIX + (acknowledged == 0 ? 0 : sent);
            write(new Operation.Create(path, value(BlobRef.LENGTH_MIN - 1), CreateMode.PERSISTENT, null), deadline);
        }
        Map<PeerId, Long> before = new TreeMap<>();
        simulation.peers().forEach(peer -> before.put(peer.id, fileBytes(peer)));
        while (acknowledged < ZNODES + OVERWRITES) {
            write(new Operation.SetData(ZnodePath.of(PREFIX + 0), value(VALUE_BYTES), Operation.ANY_VERSION), deadline);
            if (sent % CHECK_WRITES == 0) {
                simulation.peersUp().forEach(peer -> requireBounded(peer, before.get(peer.id)));
            }
        }
    }

    private byte[] value(int length) {
        byte[] value = new byte[length];
        random.nextBytes(value);
        return value;
    }

    /** Sends a write to any peer. It lets all peers keep up, because a snapshot transfer needs space of its own. */
    private void write(Operation operation, long deadline) {
        ClientRequest request = new ClientRequest.Multi(List.of(operation), null);
        simulation.checkers().invoked(new Call(0, null, request, simulation.now(), Zxid.ZERO, false));
        List<SimulatedPeer> peers = simulation.peers();
        peers.get(random.nextInt(peers.size()))
                .take(new ReplicaInput.Requested(
                        0,
                        (reply, applied) -> acknowledged += reply instanceof ServerReply.Refused ? 0 : 1,
                        request,
                        new byte[0],
                        List.of(Identity.SUPER)));
        sent++;
        do {
            if (simulation.tick() > deadline) {
                throw new Violation("liveness", "only %s steady writes succeeded in %s ticks", acknowledged, TICKS_MAX);
            }
            simulation.oneTick();
            simulation.faults().bringBack();
        } while (sent % (HISTORY_ENTRIES - 1) == 0 && !haveAllCaughtUp());
    }

    private boolean haveAllCaughtUp() {
        Zxid last = simulation.model().last();
        return simulation.peersUp().stream()
                .allMatch(peer ->
                        peer.applied().equals(last) && peer.view().lastLogged().equals(last));
    }

    private void requireBounded(SimulatedPeer peer, long bytesBefore) {
        if (peer.transfers().store().isRewriting()) {
            return; // it has no checkpoint to read
        }
        BlobRefCollector state = new BlobRefCollector();
        try {
            peer.transfers().store().load(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long liveBytes = new TreeSet<>(state.sortedSoFar())
                .stream().mapToLong(BlobRef::length).sum();
        // The journal reaches back to the checkpoint before the newest.
        long journalBytes = (2L * CHECKPOINT_TICKS + HISTORY_ENTRIES) * ENTRY_BYTES;
        long growthMax = 3 * liveBytes + SLACK_SEGMENTS * SEGMENT_BYTES + 2 * state.rowBytes() + journalBytes;
        long growth = fileBytes(peer) - bytesBefore;
        if (growth > growthMax) {
            throw new Violation(
                    CHECKER,
                    "the files of %s have grown by %s bytes, but %s bytes of rows and %s of blobs justify only %s",
                    peer.id,
                    growth,
                    state.rowBytes(),
                    liveBytes,
                    growthMax);
        }
    }

    private static long fileBytes(SimulatedPeer peer) {
        FaultyFiles files = peer.disk().files();
        return files.list().stream().mapToLong(name -> files.bytes(name).length).sum();
    }
}
