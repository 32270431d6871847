package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import io.fluxkeeper.core.journal.DataDirectoryException;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.replica.Replica;
import io.fluxkeeper.core.replica.contract.CheckpointBounds;
import io.fluxkeeper.core.replica.contract.PeerAccess;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaView;
import io.fluxkeeper.core.replica.host.EffectExecutor;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.state.PeerRecovery.Recovered;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.state.TransactionCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Hosts one replica: performs its effects on a simulated disk and network, and can crash. */
final class SimulatedPeer implements SimulatedNetwork.Endpoint {
    /** An action that may fail with a disk error. */
    interface Action {
        void run() throws IOException;
    }

    private static final int IDLE_AFTER = 100;

    /** Small enough that resumed watches read most changes from the store. */
    private static final long CHANGE_LOG_MEMORY = 1_000;

    private final Simulation simulation;
    final PeerId id;
    private final SplittableRandom random;
    private final SimulatedDisk disk;
    private final TreeMap<PeerId, Long> links = new TreeMap<>();
    private final ArrayDeque<ReplicaInput> mailbox = new ArrayDeque<>();
    private final ReplicaConfig.Bounds bounds;
    private final EffectExecutor executor;

    /** Connections with subscriptions, which their clients may have abandoned without closing them. */
    private final SortedSet<Long> watching = new TreeSet<>();

    /** How many lock and consumer streams each open connection has subscribed. */
    private final Map<Long, Integer> recipeStreams = new TreeMap<>();

    private @Nullable Replica replica;
    private @Nullable Ensemble ensemble;
    private @Nullable SimulatedStoreThread transfers;
    private @Nullable SimulatedBlobThread values;
    private @Nullable SimulatedRepairThread repairs;
    /** The peer list that the process was started with. */
    private SortedSet<PeerId> line = new TreeSet<>();

    /** The addresses of the other peers, as reported by the replica. */
    private SortedMap<PeerId, String> places = new TreeMap<>();

    private ArrayDeque<JournalBatch> unsynced = new ArrayDeque<>();
    private boolean syncing;
    /** A trim of the journal that waits for the running fsync. */
    private @Nullable Zxid trimAfterSync;
    /** The durations of the next fsyncs; later ones are random. */
    private final ArrayDeque<Integer> syncDelays = new ArrayDeque<>();

    private boolean idleDue;
    private boolean draining;
    private boolean paused;
    private boolean damaged;
    /** The kind of damage done to the disk since the last start. */
    private DamageTally.@Nullable Kind struck;

    private boolean stopping;
    /** The newest semantics version that this peer's release supports. */
    private int knows;
    /** The number of in-flight reads of the change log from the store. */
    private int changeReads;

    private long clockOffset;
    /** The number of effects to perform before crashing; -1 for no limit. */
    private int effectsLeft = -1;

    /** Increases with each restart, so that events scheduled for a crashed process do not reach the next. */
    private int incarnation;

    SimulatedPeer(Simulation simulation, PeerId id, SplittableRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        SimulationOptions options = simulation.options();
        this.disk = new SimulatedDisk(
                id,
                simulation.algorithm(),
                options.disks().segmentBytes(),
                simulation.founding(),
                vote -> simulation.checkers().accepted(id, vote));
        int pending = options.bounds().pending();
        this.bounds = new ReplicaConfig.Bounds(
                        pending, pending, 100, 20, CHANGE_LOG_MEMORY, 20, 20, 0, 1 << 20, options.treeBytesMax())
                .withValueCache(LargeValues.cacheBytes(id));
        SimulatedPorts ports = new SimulatedPorts(simulation, this);
        this.executor = new EffectExecutor(ports, simulation.clientsOf(this), ports, ports);
    }

    @Override
    public boolean isUp() {
        return replica != null;
    }

    @Override
    public boolean isConfiguredWith(PeerId peer) {
        return line.contains(peer);
    }

    @Override
    public boolean reaches(PeerId peer) {
        return simulation.relocations().reaches(id, peer);
    }

    @Override
    public int incarnation() {
        return incarnation;
    }

    /** The peer addresses that the replica last reported; empty if it has reported none. */
    SortedMap<PeerId, String> places() {
        return places;
    }

    int knows() {
        return knows;
    }

    /** Checks the peer's entire state. */
    void audit() {
        replica.audit();
    }

    @Nullable String membershipWarning() {
        return replica.membershipWarning();
    }

    ReplicaView view() {
        return replica.view();
    }

    long undoBytes() {
        return replica.undoBytes();
    }

    Zxid applied() {
        return replica.view().applied();
    }

    SimulatedDisk disk() {
        return disk;
    }

    /** Returns null while the peer is down. */
    @Nullable SimulatedStoreThread transfers() {
        return transfers;
    }

    SimulatedBlobThread values() {
        return values;
    }

    /** Whether the disk has lost data that is not yet repaired. */
    boolean isDamaged() {
        return damaged;
    }

    /** Whether a watch cursor may be waiting for changes or blobs to be read from disk. */
    boolean waitsForChanges() {
        return changeReads > 0 || values.areUnderWay();
    }

    /**
     * Takes a checkpoint if this peer's log is durable and nothing is left to apply.
     *
     * @return whether the state file now holds everything that the peer has applied
     */
    boolean checkpointIfQuiet() {
        return unsynced.isEmpty()
                && mailbox.isEmpty()
                && view().lastLogged().equals(applied())
                && transfers().checkpoint().equals(applied())
                && !transfers().store().isRewriting(); // as after a purge, which closes the file
    }

    boolean isPaused() {
        return paused;
    }

    /** Whether the peer is shutting down; it keeps serving briefly until its process exits. */
    boolean isStopping() {
        return stopping;
    }

    void start() {
        incarnation++;
        // Without a chain hash, a peer cannot verify that its checkpoint is the end of its damaged journal.
        boolean mayLoseVote = disk.endsInTruncation() && simulation.corruption().isUnderWay();
        Recovered recovered = recover();
        damaged |= mayLoseVote && disk.voteLost();
        ensemble = simulation.ensembleOf(id);
        line = ensemble.peers();
        simulation.relocations().started(ensemble);
        places = new TreeMap<>();
        replica = new Replica(
                new ReplicaConfig(
                        ensemble,
                        simulation.nextIncarnation(),
                        Simulation.TICK,
                        bounds,
                        "simulated",
                        simulation.hasBusyStores() ? LargeValues.FOLDS : CheckpointBounds.DEFAULT,
                        new PeerAccess(false, false, true, simulation.hasRecipes())),
                new ObservedBroadcast(simulation.newBroadcast(ensemble, recovered.log()), simulation, id),
                recovered.state(),
                recovered.lastBatch(),
                recovered.versionNeeded());
        if (disk.voteLost() && !damaged) {
            throw new Violation("durable is kept", "%s has a sound disk and lost its vote: %s", id, recovered.log());
        }
        boolean noted = !recovered.log().note().isEmpty() || recovered.log().membership() == Membership.NONE;
        if (struck != null && noted) {
            simulation.faults().damageDetected(struck);
        }
        struck = null;
        transfers = new SimulatedStoreThread(simulation, this, random.split(), recovered);
        repairs = new SimulatedRepairThread(simulation, this, recovered.log().acceptsLoss(), links.keySet());
        values = new SimulatedBlobThread(simulation, this, recovered.values(), random);
        event(
                recovered.log().last().value(),
                () -> "starts at " + recovered.log().last() + " committed "
                        + recovered.log().committed() + " " + recovered.log().membership() + " "
                        + recovered.log().note());
        simulation.checkers().started(id, recovered.log());
        simulation.checkers().digest(id, applied(), view().digest());
    }

    /** Runs recovery and, as an operator would, wipes a directory on which the peer cannot start. */
    private Recovered recover() {
        try {
            knows = simulation.operator().knows(id);
            return disk.start(
                    knows,
                    simulation.ensembleOf(id).peers(),
                    simulation.acceptedLoss().isAcceptedAt(id),
                    (int) simulation.nextIncarnation());
        } catch (DataDirectoryException refused) {
            if (knows < SemanticsVersion.known()
                    && String.valueOf(refused.getMessage()).endsWith("start a newer version.")) {
                event(1, () -> "is refused: " + refused.getMessage());
                simulation.operator().startsANewerOne(id);
                return recover();
            }
            if (simulation.mistakes().isCorrected(id, refused)) {
                return recover();
            }
            if (!damaged) {
                throw new IllegalStateException("a sound directory was refused", refused);
            }
            event(1, () -> "is refused and emptied: " + refused.getMessage());
            disk.wipe();
            simulation.faults().damagedEmptied();
            return recover();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the process, losing its memory, unsynced data and some in-flight disk writes. */
    void crash(boolean power) {
        event(power ? 2 : 3, () -> power ? "loses power" : "crashes");
        if (syncing && random.nextBoolean()) {
            disk.dieWriting(List.copyOf(unsynced), random);
        }
        disk.crash(power, random);
        gone();
    }

    private void gone() {
        unsynced = new ArrayDeque<>();
        syncing = false;
        trimAfterSync = null;
        syncDelays.clear();
        paused = false;
        stopping = false;
        changeReads = 0;
        effectsLeft = -1;
        mailbox.clear();
        links.clear();
        recipeStreams.clear();
        transfers = null;
        replica = null;
        incarnation++;
        simulation.peerGone(id);
    }

    /**
     * Damages the disk; the peer must be down.
     *
     * @return null if there was nothing to damage
     */
    DamageTally.@Nullable Kind damageDisk() throws IOException {
        SimulatedDisk.Damage damage = disk.damage(simulation.hasLargeValues(), random);
        damaged = true;
        struck = damage.kind();
        event(damage.what().hashCode(), () -> "'s disk: " + damage.what());
        return damage.kind();
    }

    /** Rolls the disk back to a copy; the peer must be down. */
    void setBackDisk(SimulatedDisk.Copy copy) {
        disk.setBackTo(copy);
        damaged = true;
        event(10, () -> "'s disk is set back to start " + copy.memory().boots().newest());
    }

    /** Wipes the data directory; the peer must be down. */
    void loseDirectory() {
        disk.wipe();
        damaged = true;
    }

    /** Crashes the process after that many more effects. */
    void crashAfterEffects(int count) {
        effectsLeft = count;
    }

    void pause() {
        event(4, () -> "pauses");
        paused = true;
    }

    void goOn() {
        if (paused) {
            event(5, () -> "goes on");
            paused = false;
            drain();
        }
    }

    void jumpClock(long millis) {
        event(millis, () -> "'s clock jumps by " + millis);
        clockOffset += millis;
    }

    void stopInOrder() {
        event(6, () -> "is asked to stop");
        stopping = true;
        take(new ReplicaInput.ShutDown());
    }

    void tick() {
        if (replica == null || paused) {
            return;
        }
        Effect.Status status = view().status();
        if (damaged && status.serving() && disk.membership() == Membership.FOUNDED && values.areIntact()) {
            damaged = false;
            event(7, () -> "is healed");
        }
        input(new Input.Tick());
        if (replica != null) {
            repairs.tick();
        }
    }

    /** Marks the disk as damaged, for callers that damage it directly. */
    void markDamaged() {
        damaged = true;
    }

    void input(Input input) {
        take(new ReplicaInput.Consensus(input));
    }

    void take(ReplicaInput input) {
        if (replica == null) {
            return;
        }
        if (input instanceof ReplicaInput.Subscribed subscribed && hasClient(subscribed.connection())) {
            watching.add(subscribed.connection());
        }
        if (input instanceof ReplicaInput.ChangesRead) {
            changeReads--;
        }
        mailbox.add(input);
        wakeUp();
    }

    private boolean hasClient(long connection) {
        return simulation.clients().stream().anyMatch(client -> client.owns(connection));
    }

    /**
     * Closes abandoned connections, as a real host does on keep-alive timeout; until then their watches count against
     * the limits.
     */
    void closeSilentConnections() {
        for (long connection : List.copyOf(watching)) {
            if (!hasClient(connection)) {
                watching.remove(connection);
                take(new ReplicaInput.ConnectionClosed(connection));
            }
        }
    }

    private void wakeUp() {
        if (!draining && !paused) {
            drain();
        }
    }

    /** Processes pending inputs, but sometimes lets them accumulate so that large batches are tested too. */
    private void drain() {
        draining = true;
        int process = incarnation;
        simulation.events().in(random.nextInt(2), () -> {
            draining = false;
            if (process != incarnation) {
                if (replica != null && !mailbox.isEmpty() && !paused) {
                    drain();
                }
            } else if (replica != null && !paused) {
                drainNow();
            }
        });
    }

    private void drainNow() {
        List<ReplicaEffect> effects = new ArrayList<>();
        long now = simulation.wallClock() + clockOffset;
        while (!mailbox.isEmpty()) {
            simulation.step();
            countRecipeStreams(mailbox.element());
            replica.handle(mailbox.poll(), now, effects);
        }
        replica.endOfBatch(effects);
        simulation.drained(this);
        int process = incarnation;
        for (ReplicaEffect effect : effects) {
            if (effectsLeft == 0) {
                simulation.faults().crash(id, random.nextBoolean());
            }
            if (process != incarnation) {
                return;
            }
            effectsLeft -= effectsLeft > 0 ? 1 : 0;
            executor.perform(effect);
        }
        if (process == incarnation) {
            simulation.checkers().digest(id, applied(), view().digest());
            simulation.checkers().drained(id, view(), bounds);
            if (!replica.hasMoreToDo()) {
                simulation.effectsDone(this);
            } else {
                if (values.areUnderWay()) {
                    simulation.itemsHeld(this);
                }
                wakeUp();
            }
        }
    }

    private void countRecipeStreams(ReplicaInput input) {
        if (input instanceof ReplicaInput.Subscribed stream && stream.request() instanceof RecipeRequest) {
            recipeStreams.merge(stream.connection(), 1, Integer::sum);
        } else if (input instanceof ReplicaInput.ConnectionClosed closed) {
            recipeStreams.remove(closed.connection());
        }
    }

    /** The most lock and consumer streams that can be open here. */
    int recipeStreams() {
        return recipeStreams.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Runs the action; a disk failure crashes the process. */
    void trying(Action action) {
        try {
            action.run();
        } catch (IOException e) {
            event(8, () -> "fails: " + e.getMessage());
            simulation.faults().crash(id, random.nextBoolean());
        }
    }

    /** Queues a batch for the next fsync. */
    void append(JournalBatch batch) {
        batch.records().forEach(this::requireKnown);
        unsynced.add(batch);
        sync();
    }

    void trim(Zxid zxid) throws IOException {
        trimAfterSync = syncing ? zxid : null;
        if (!syncing) {
            disk.trim(zxid);
        }
    }

    void readChanges(ReplicaEffect.ReadChanges request) {
        changeReads++;
        transfers.readChanges(request);
    }

    void linkWith(SortedMap<PeerId, String> wanted) {
        places = wanted;
        simulation.relocations().wants(id, places);
        Set<PeerId> peers = wanted.keySet();
        event(peers.size(), () -> "links with " + peers);
        line = new TreeSet<>(peers);
        new TreeMap<>(links).forEach((peer, link) -> {
            if (!peers.contains(peer)) {
                simulation.network().disconnect(id, peer, link);
            }
        });
    }

    void stopIfAsked() throws IOException {
        if (stopping) {
            event(9, () -> "stops");
            disk.append(List.copyOf(unsynced));
            disk.close(view().applied());
            transfers.finish();
            gone();
            simulation.faults().stopped(id);
        }
    }

    /** Runs one fsync at a time, which covers all writes pending when it starts. */
    private void sync() {
        if (syncing || unsynced.isEmpty()) {
            return;
        }
        syncing = true;
        int group = unsynced.size();
        later(syncDelays.isEmpty() ? syncDelay() : syncDelays.poll(), () -> synced(group));
    }

    private int syncDelay() {
        int delay = simulation.options().disks().syncDelayMax();
        if (!simulation.isHealing()
                && random.nextInt(1000) < simulation.options().disks().slowSyncs()) {
            delay *= 15; // short of a stall, but far behind the other peers
        }
        return 1 + random.nextInt(delay);
    }

    /** Sets the durations of the next fsyncs, in time units. */
    void nextSyncsTake(List<Integer> delays) {
        syncDelays.addAll(delays);
    }

    /**
     * Cancels the fsync delays that have not started.
     *
     * @return whether an fsync is still in flight
     */
    boolean endSlowSyncs() {
        syncDelays.clear();
        return syncing;
    }

    private void synced(int group) throws IOException {
        List<JournalBatch> batches = new ArrayList<>();
        for (int i = 0; i < group; i++) {
            batches.add(unsynced.poll());
        }
        disk.append(batches);
        syncing = false;
        input(new Input.Persisted(batches.get(group - 1).number()));
        if (trimAfterSync != null) {
            trim(trimAfterSync);
        }
        sync();
        if (!idleDue) {
            idleDue = true;
            later(IDLE_AFTER, () -> {
                idleDue = false;
                if (!syncing) {
                    disk.idle(view().applied());
                }
            });
        }
    }

    /** Schedules an action, which is dropped if the process crashes first. */
    void later(long delay, Action action) {
        int process = incarnation;
        simulation.events().in(delay, () -> {
            if (process == incarnation && replica != null) {
                trying(action);
            }
        });
    }

    @Override
    public void linkUp(PeerId peer, long link) {
        Long before = links.put(peer, link);
        if (before != null) {
            input(new Input.LinkDown(peer, before));
        }
        input(new Input.LinkUp(peer, link, simulation.peer(peer).knows()));
    }

    @Override
    public @Nullable MembershipReport report() {
        return ensemble.report();
    }

    @Override
    public void rejected(PeerId by, MembershipReport report) {
        input(new Input.Excluded(by, report));
    }

    @Override
    public void linkDown(PeerId peer, long link) {
        if (links.remove(peer, link)) {
            input(new Input.LinkDown(peer, link));
        }
    }

    /**
     * Checks that this release supports the transaction; otherwise only this peer would treat it as invalid, and
     * diverge.
     */
    private void requireKnown(DurableRecord record) {
        if (record instanceof DurableRecord.Append append) {
            requireKnown(append.entry().payload());
        } else if (record instanceof DurableRecord.Accepted accepted) {
            requireKnown(accepted.payload());
        }
    }

    private void requireKnown(byte[] payload) {
        if (knows == SemanticsVersion.known() || payload.length == 0) {
            return;
        }
        if (TransactionCodec.semanticsVersionOf(payload) > knows) {
            Transaction.Body body = TransactionCodec.decode(payload).body();
            throw new Violation("nothing unknown in the log", "%s got %s and knows version %s", id, body, knows);
        }
    }

    @Override
    public void received(PeerId from, long link, PeerMessage message) {
        input(new Input.Received(from, link, message));
    }

    void event(long number, Supplier<String> what) {
        simulation.trace().event("peer " + id.value(), number, what);
    }
}
