package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.journal.FaultyFiles;
import io.fluxkeeper.core.journal.FileSystemPort;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.PastGivesWay;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Gives a healed ensemble a large undo log, and then lets its disks fill up while leaders come and go. The free space follows the real
 * size of the journal and the blob files. {@link PastGivesWay} judges the refusals.
 */
final class FillingDisks {
    static final long UNDO_BYTES_MAX = 2 << 20;
    private static final String KEEPS_THE_REST = "the past gives way in steps";
    private static final String MINORITY_COSTS_NOTHING = "a minority costs no past";
    private static final String MINORITY_STOPS_GROWTH = "a minority stops the growth";
    private static final String NEEDED_DISK_COUNTS = "a needed disk counts in full";

    /** Enough for a restarted peer to catch up without a snapshot, for which a full disk has no room. */
    static final int HISTORY_ENTRIES = 80;

    private static final long FREE_BYTES_MIN = 256 << 10;

    /** With a log of at least {@link #FREE_BYTES_MIN}, nothing is dropped at this much free space. */
    private static final long AMPLE_BYTES = 3 * FREE_BYTES_MIN;

    private static final long PAST_BYTES = 4 * FREE_BYTES_MIN;
    private static final int VALUE_BYTES = 3_000;
    private static final int LEADER_CHANGE_ONE_IN = 150;

    /** The time to drop blocks and to collect their blobs, several times over. */
    private static final int RECOVERY_TICKS = 300;

    private static final int TICKS_MAX = 20_000;

    private enum Cause {
        /** The clients' data grows. */
        GROWING_TREE,
        /** The same, but only one voter has a small disk. */
        ONE_SMALL_DISK,
        /** The same, but all voters except the first leader have one. */
        SMALL_FOLLOWERS,
        /** Another program takes much of one follower's disk in one step. */
        ONE_SHORT_FOLLOWER,
        /** Another program takes more and more. */
        NEIGHBOUR,
        /** Another program takes so much in one step that writes stop, and in some runs deletes too. */
        SUDDEN_NEIGHBOUR
    }

    /** A disk whose size is limited. */
    private static final class Volume {
        long capacity;

        /** If positive, another program keeps the free space at this amount. */
        long freeBytes;

        int incarnation;
        DiskSpaceLevel level = DiskSpaceLevel.PLENTY;
    }

    private final Simulation simulation;
    private final SplittableRandom random;
    private final PastGivesWay checker = new PastGivesWay(UNDO_BYTES_MAX, 4 * VALUE_BYTES);
    private final Map<PeerId, Volume> volumes = new TreeMap<>();
    private long deadline;
    private int znodes;
    private int acknowledged;
    private boolean exhausted;
    private boolean running;

    FillingDisks(Simulation simulation, long seed) {
        this.simulation = simulation;
        this.random = new SplittableRandom(~seed * 103);
    }

    /** In the other runs, large segments or a long change log may keep the blobs that the undo log releases. */
    static boolean hasShortLogs(Scenarios scenarios) {
        return scenarios.fillsDisks() && scenarios.baseSeed() % 4 != 0;
    }

    /** The minimum of free space at that peer; 0 until its disk is limited. */
    long freeBytesMin(PeerId peer) {
        return volumes.containsKey(peer) ? FREE_BYTES_MIN : 0;
    }

    /** The ordinary clients would only read, which makes a run several times as long. */
    boolean needsQuiet() {
        return running;
    }

    void run() {
        Cause cause = Cause.values()[random.nextInt(Cause.values().length)];
        simulation.trace().event("phase", 31, () -> "the disks fill up: " + cause);
        running = true;
        deadline = simulation.tick() + TICKS_MAX;
        runUntil(() -> undoBytes() >= PAST_BYTES, this::churn);
        List<SimulatedPeer> peers = simulation.peers();
        runUntil(this::isSettled, this::tick);
        List<SimulatedPeer> followers =
                peers.stream().filter(peer -> !leads(peer)).toList();
        List<SimulatedPeer> limited = switch (cause) {
            case ONE_SMALL_DISK -> List.of(anyPeer());
            case SMALL_FOLLOWERS -> followers.isEmpty() ? peers : followers;
            case ONE_SHORT_FOLLOWER -> List.of();
            case GROWING_TREE, NEIGHBOUR, SUDDEN_NEIGHBOUR -> peers;
        };
        limited.forEach(peer -> limit(peer, AMPLE_BYTES));
        switch (cause) {
            case GROWING_TREE, ONE_SMALL_DISK, SMALL_FOLLOWERS -> runUntil(() -> exhausted, () -> disturb(this::grow));
            case ONE_SHORT_FOLLOWER -> {
                if (followers.size() > 1) {
                    fillOnly(followers.get(random.nextInt(followers.size())));
                }
            }
            case NEIGHBOUR -> runUntil(() -> exhausted, () -> disturb(this::churnBesideANeighbour));
            case SUDDEN_NEIGHBOUR -> fillAtOnce();
        }
        volumes.clear();
        running = false;
        simulation.peersUp().forEach(Faults::haveRoom);
        simulation.runUntilDone("after the disks were full", List.of());
        simulation.peers().forEach(SimulatedPeer::audit);
    }

    private void fillAtOnce() {
        long left = random.nextLong(FREE_BYTES_MIN / 3, FREE_BYTES_MIN);
        simulation.peers().forEach(peer -> limit(peer, left));
        long recovered = simulation.tick() + RECOVERY_TICKS;
        checker.filledAtOnce(recovered);
        runUntil(() -> simulation.tick() >= recovered, this::tick);
        if (hasShortLogs(simulation.scenarios()) && undoBytes() < FREE_BYTES_MIN / 2) {
            throw new Violation(KEEPS_THE_REST, "only %s of %s bytes are left", undoBytes(), PAST_BYTES);
        }
        int before = acknowledged;
        runUntil(() -> exhausted || acknowledged > before + 20, this::churn);
    }

    /** The other peers form a quorum at first. */
    private void fillOnly(SimulatedPeer follower) {
        long before = undoBytes();
        limit(follower, 0);
        volumes.get(follower.id).freeBytes = FREE_BYTES_MIN * 3 / 2;
        long later = simulation.tick() + RECOVERY_TICKS;
        runUntil(() -> simulation.tick() >= later, this::tick);
        if (undoBytes() < before) {
            throw new Violation(MINORITY_COSTS_NOTHING, "only %s of %s bytes are left", undoBytes(), before);
        }
        for (int i = 0; i < FREE_BYTES_MIN / VALUE_BYTES && !exhausted; i++) {
            churn();
        }
        if (undoBytes() > before + FREE_BYTES_MIN / 2) {
            throw new Violation(MINORITY_STOPS_GROWTH, "the log grew from %s to %s bytes", before, undoBytes());
        }
        makeEveryQuorumNeed(follower);
    }

    /** Keeps the leader down, and as many other peers as a quorum can spare. */
    private void makeEveryQuorumNeed(SimulatedPeer follower) {
        runUntil(this::haveAllCaughtUp, this::tick);
        long before = undoBytes();
        simulation.peers().stream()
                .filter(peer -> peer != follower)
                .sorted(Comparator.comparing(FillingDisks::leads).reversed())
                .limit(simulation.peers().size() / 2)
                .forEach(peer -> simulation.faults().crash(peer.id, false));
        long recovered = simulation.tick() + RECOVERY_TICKS;
        runUntil(() -> simulation.tick() >= recovered, this::tickWithoutRestarts);
        if (undoBytes() > before - FREE_BYTES_MIN / 2) {
            throw new Violation(NEEDED_DISK_COUNTS, "%s of %s bytes are still there", undoBytes(), before);
        }
    }

    private static boolean leads(SimulatedPeer peer) {
        return peer.view().status().role() == Role.LEADING;
    }

    /** Whether writes need a disk that is short of space, because it is the leader's or the others form no quorum. */
    private boolean writesDependOn(SimulatedPeer shortPeer) {
        long ample = simulation.peersUp().stream()
                .map(peer -> volumes.get(peer.id))
                .filter(volume -> volume == null || volume.level == DiskSpaceLevel.PLENTY)
                .count();
        return leads(shortPeer) || ample <= simulation.peers().size() / 2;
    }

    private void runUntil(BooleanSupplier done, Runnable step) {
        while (!done.getAsBoolean()) {
            step.run();
        }
    }

    private void limit(SimulatedPeer peer, long freeBytes) {
        volumes.computeIfAbsent(peer.id, id -> new Volume()).capacity = fileBytes(peer) + freeBytes;
    }

    private void disturb(Runnable step) {
        if (random.nextInt(LEADER_CHANGE_ONE_IN) == 0 && isSettled()) {
            if (simulation.peers().stream().anyMatch(this::wasOverruled)) {
                checker.filledAtOnce(simulation.tick() + RECOVERY_TICKS);
            }
            simulation.peers().stream()
                    .filter(FillingDisks::leads)
                    .forEach(leader -> simulation.faults().crash(leader.id, false));
        }
        step.run();
    }

    /** Whether the past has been kept despite this peer's disk, which is short or the only small one, because no write depends on it. */
    private boolean wasOverruled(SimulatedPeer peer) {
        Volume volume = volumes.get(peer.id);
        return volume != null
                && (volumes.size() == 1 || volume.level != DiskSpaceLevel.PLENTY)
                && !writesDependOn(peer);
    }

    private boolean isSettled() {
        return simulation.peers().stream()
                .allMatch(peer -> peer.isUp() && peer.view().status().serving());
    }

    private void grow() {
        create();
        churn();
    }

    private void churnBesideANeighbour() {
        volumes.values().forEach(volume -> volume.capacity -= VALUE_BYTES);
        churn();
    }

    /** Moves one or two values into the undo log. */
    private void churn() {
        ZnodePath path = create();
        if (random.nextInt(4) == 0) {
            write(new Operation.SetData(path, value(), Operation.ANY_VERSION));
        }
        write(new Operation.Delete(path, Operation.ANY_VERSION));
    }

    private ZnodePath create() {
        String path = "/filling-" + znodes++;
        write(new Operation.Create(path, value(), CreateMode.PERSISTENT, null));
        return ZnodePath.of(path);
    }

    private byte[] value() {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return value;
    }

    private SimulatedPeer anyPeer() {
        List<SimulatedPeer> peers = simulation.peersUp();
        return peers.get(random.nextInt(peers.size()));
    }

    /** Sends a write to any peer. It then lets all peers catch up, because a snapshot transfer needs space of its own. */
    private void write(Operation operation) {
        ClientRequest request = new ClientRequest.Multi(List.of(operation), null);
        simulation.checkers().invoked(new Call(0, null, request, simulation.now(), Zxid.ZERO, false));
        anyPeer()
                .take(new ReplicaInput.Requested(
                        0, (reply, applied) -> answered(reply), request, new byte[0], List.of(Identity.SUPER)));
        do {
            tick();
            // Such a peer accepts no more entries, so it would never catch up.
            exhausted |= volumes.values().stream().anyMatch(volume -> volume.level == DiskSpaceLevel.NONE);
        } while (!exhausted && !haveAllCaughtUp());
    }

    private boolean haveAllCaughtUp() {
        Zxid last = simulation.model().last();
        return isSettled()
                && simulation.peers().stream().allMatch(peer -> peer.applied().equals(last));
    }

    private void answered(ServerReply reply) {
        if (!(reply instanceof ServerReply.Refused refused)) {
            acknowledged++;
        } else if (refused.code() == ErrorCode.DISK_FULL && !volumes.isEmpty()) {
            checker.refused(undoBytes(), simulation.tick());
            exhausted = true;
        }
    }

    private void tick() {
        tickWithoutRestarts();
        simulation.faults().bringBack();
    }

    private void tickWithoutRestarts() {
        if (simulation.tick() > deadline) {
            throw new Violation("liveness", "the disks are not full after %s ticks", TICKS_MAX);
        }
        simulation.peersUp().stream()
                .filter(peer -> volumes.containsKey(peer.id))
                .forEach(this::measure);
        simulation.oneTick();
    }

    /** Does what a server's journal thread does. */
    private void measure(SimulatedPeer peer) {
        Volume volume = volumes.get(peer.id);
        if (volume.incarnation != peer.incarnation()) {
            volume.incarnation = peer.incarnation();
            volume.level = DiskSpaceLevel.PLENTY;
        }
        long free = volume.freeBytes > 0 ? volume.freeBytes : Math.max(0, volume.capacity - fileBytes(peer));
        peer.disk().files().setFreeBytes(free);
        peer.event(free, () -> "has " + free + " bytes free, and " + peer.undoBytes() + " in its undo log");
        peer.take(new ReplicaInput.FreeSpace(free, FREE_BYTES_MIN));
        DiskSpaceLevel level = volume.level.next(free, FREE_BYTES_MIN);
        if (level != volume.level) {
            volume.level = level;
            peer.take(new ReplicaInput.DiskSpace(level));
        }
        if (level != DiskSpaceLevel.PLENTY) {
            if (writesDependOn(peer)) {
                checker.shortOfSpace(peer.id, undoBytes(), simulation.tick());
            }
            // The others still form a quorum, so no write will be refused.
            exhausted |= volumes.size() == 1;
        }
    }

    /** The size of the log at the peer that has applied the most. */
    private long undoBytes() {
        return simulation.peersUp().stream()
                .max((first, second) -> first.applied().compareTo(second.applied()))
                .orElseThrow()
                .undoBytes();
    }

    private static long fileBytes(SimulatedPeer peer) {
        FaultyFiles files = peer.disk().files();
        long bytes = 0;
        for (String name : files.list()) {
            try (FileSystemPort.OpenFile file = files.open(name)) {
                bytes += file.size();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return bytes;
    }
}
