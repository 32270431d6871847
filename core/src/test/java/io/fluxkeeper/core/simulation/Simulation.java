package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.consensus.AtomicBroadcast;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.host.ClientPort;
import io.fluxkeeper.core.session.EnsembleSettings;
import io.fluxkeeper.core.simulation.check.BallotRules;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.Checker;
import io.fluxkeeper.core.simulation.check.ChosenSlots;
import io.fluxkeeper.core.simulation.check.Claims;
import io.fluxkeeper.core.simulation.check.CommittedIsDurable;
import io.fluxkeeper.core.simulation.check.CommittedLog;
import io.fluxkeeper.core.simulation.check.DeposedLeaders;
import io.fluxkeeper.core.simulation.check.DurableBeforeMessage;
import io.fluxkeeper.core.simulation.check.Ephemerals;
import io.fluxkeeper.core.simulation.check.EpochQuorums;
import io.fluxkeeper.core.simulation.check.EqualDigests;
import io.fluxkeeper.core.simulation.check.JointQuorums;
import io.fluxkeeper.core.simulation.check.LeaderCompleteness;
import io.fluxkeeper.core.simulation.check.LockHolders;
import io.fluxkeeper.core.simulation.check.Model;
import io.fluxkeeper.core.simulation.check.MultiAtomic;
import io.fluxkeeper.core.simulation.check.OneLeader;
import io.fluxkeeper.core.simulation.check.OnePromise;
import io.fluxkeeper.core.simulation.check.OnlyVotersLead;
import io.fluxkeeper.core.simulation.check.ParentCounts;
import io.fluxkeeper.core.simulation.check.PastPages;
import io.fluxkeeper.core.simulation.check.QueueBounds;
import io.fluxkeeper.core.simulation.check.RaisedBeforeServing;
import io.fluxkeeper.core.simulation.check.ReadIndexCoverage;
import io.fluxkeeper.core.simulation.check.Reads;
import io.fluxkeeper.core.simulation.check.RealTimeOrder;
import io.fluxkeeper.core.simulation.check.Registers;
import io.fluxkeeper.core.simulation.check.SequentialNames;
import io.fluxkeeper.core.simulation.check.SessionOrder;
import io.fluxkeeper.core.simulation.check.Sessions;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.simulation.check.WriteOutcomes;
import io.fluxkeeper.core.watch.EventBatch;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One simulation run. It injects faults, then heals a quorum and requires all work to finish in bounded time, and
 * finally heals the remaining peers. Each concern has its own random stream, so that an extra client call does not
 * change the network's behaviour.
 */
final class Simulation {
    /** Time units per tick; the simulation treats a unit as a millisecond. */
    static final int TICK = 10;

    private static final int LIVENESS_TICKS = 3_000;

    private static final long DAY = 86_400_000;

    /** In one of this many seeds, clients arrive from an ensemble with a different history. */
    private static final int OTHER_HISTORIES = 8;

    /** The first id of ZooKeeper-style clients; above the ids of all other clients. */
    private static final int FIRST_IN_LINE = 11;

    private final long seed;
    private final long givenSeed;
    private final Scenarios scenarios;
    private final Algorithm algorithm;
    private final SimulationOptions options;
    private final EventQueue events = new EventQueue();
    private final Trace trace;
    private final SimulatedNetwork network;
    private final Faults faults;
    private final GrayFailures grayFailures;
    private final UpgradeOperator operator;
    private final OperatorMistakes mistakes;
    private final MembershipOperator writtenMembers;
    private final Relocations relocations;
    private final UnsafeRecoveries acceptedLoss;
    private final AclOperator permissions;
    private final Corruption corruption;
    private final MajorityDamage majorityDamage;
    private final RunningDamage runningDamage;
    private final StalledLinks stalledLinks;
    private final DamageWithoutQuorum damageWithoutQuorum;
    private final FillingDisks fillingDisks;
    private final TreeMap<PeerId, SimulatedPeer> peers = new TreeMap<>();
    private final TreeMap<PeerId, SimulatedDisk> disks = new TreeMap<>();
    private final List<SimulatedClient> clients = new ArrayList<>();
    private final List<FifoClient> clientsInLine = new ArrayList<>();
    private final List<ReadOnlyClient> readOnlyClients = new ArrayList<>();
    private final Model model;
    private final OneLeader oneLeader = new OneLeader();
    private final Registers registers = new Registers(OperationMix.REGISTER);
    private final StaleClients survivors = new StaleClients(this);
    private final Checkers checkers;
    private final SplittableRandom elections;
    private long tick;
    private long lastConnection;
    private long lastIncarnation;
    private long steps;
    private boolean healing;
    private long clockAhead;

    /**
     * The statistics of a run.
     *
     * @param steps inputs handled by replicas
     * @param damages disk damage
     * @param containersDeleted containers deleted by the ensemble itself
     * @param memberSets voter sets that were the sole configuration
     * @param restored backups of single peers restored by mistake
     * @param wentAlone whether a peer forced a new configuration under --accept-loss
     * @param denied reads denied by ACLs
     * @param expired TTL znodes that expired
     * @param epochs epochs with an established leader
     * @param digest digest of all events
     */
    record Result(
            long seed,
            long ticks,
            long steps,
            int crashes,
            int partitions,
            DamageTally damages,
            int containersDeleted,
            int memberSets,
            int restored,
            boolean wentAlone,
            int denied,
            int expired,
            int epochs,
            long digest) {}

    Simulation(String consensus, long seed) {
        this(consensus, seed, false, line -> {});
    }

    /** @param text whether to record a readable trace; each line is also passed to {@code reader} */
    Simulation(String consensus, long given, boolean text, Consumer<String> reader) {
        givenSeed = given;
        scenarios = Scenarios.of(given);
        seed = scenarios.baseSeed();
        algorithm = Broadcasts.algorithm(consensus);
        SplittableRandom random = new SplittableRandom(seed);
        // A separate root, so that optional features do not change the random streams of seeds that lack them.
        SplittableRandom added = new SplittableRandom(~seed);
        options = SimulationOptions.draw(scenarios, random.split());
        trace = new Trace(events, text, reader);
        trace.event("options", seed, options::toString);
        StaleMessages leftovers = new StaleMessages(options.leftovers(), added.split());
        network = new SimulatedNetwork(events, random.split(), options.network(), leftovers);
        faults = new Faults(this, random.split(), added.split());
        grayFailures = new GrayFailures(this, seed);
        operator = new UpgradeOperator(this, seed);
        permissions = new AclOperator(this, seed);
        model = new Model(operator.foundingVersion(), permissions.enforcesFromTheStart());
        mistakes = new OperatorMistakes(this, seed);
        writtenMembers = new MembershipOperator(this, seed);
        relocations = new Relocations(this, seed);
        acceptedLoss = new UnsafeRecoveries(this, seed);
        corruption = new Corruption(this, seed);
        majorityDamage = new MajorityDamage(this, seed);
        runningDamage = new RunningDamage(this, seed);
        stalledLinks = new StalledLinks(this, seed);
        damageWithoutQuorum = new DamageWithoutQuorum(this, seed);
        fillingDisks = new FillingDisks(this, seed);
        for (int i = 1; i <= options.peers(); i++) {
            PeerId id = new PeerId(i);
            SimulatedPeer peer = new SimulatedPeer(this, id, random.split());
            peers.put(id, peer);
            disks.put(id, peer.disk());
            network.join(id, peer);
        }
        for (int i = 1; i <= options.clients(); i++) {
            clients.add(new SimulatedClient(this, i, options.writesPerClient(), random.split()));
        }
        for (int i = 0; i < inLine(seed); i++) {
            clientsInLine.add(new FifoClient(this, FIRST_IN_LINE + i, added.split()));
        }
        if (hasRecipes()) {
            clockAhead = DAY; // a clock that jumps back must not give a queue element a due time before 1970
            peers.values().forEach(peer -> readOnlyClients.add(new ReadOnlyClient(this, peer, added.split())));
        }
        elections = random.split();
        List<Checker> all = new ArrayList<>(List.of(
                new CommittedLog(this::executed),
                new CommittedIsDurable(disks),
                new DurableBeforeMessage(disks),
                new EqualDigests(),
                oneLeader,
                new OnePromise(disks),
                new OnlyVotersLead(),
                new RaisedBeforeServing(model),
                new WriteOutcomes(model),
                new RealTimeOrder(),
                new ReadIndexCoverage(),
                new SessionOrder(model),
                new Reads(model),
                new Sessions(model),
                new Ephemerals(),
                new LockHolders(model),
                new Claims(model),
                new PastPages(model),
                new SequentialNames(model),
                new MultiAtomic(OperationMix.PAIR),
                new ParentCounts(),
                new QueueBounds(id -> peers.get(id).recipeStreams()),
                registers));
        if (algorithm == Algorithm.ZAB) {
            all.add(new LeaderCompleteness());
            all.add(new EpochQuorums());
            all.add(new JointQuorums(disks));
        } else {
            all.add(new BallotRules(disks));
            all.add(new ChosenSlots(disks));
            all.add(new DeposedLeaders());
        }
        if (acceptedLoss.isAtWork()) {
            all.add(acceptedLoss.histories());
        }
        checkers = new Checkers(all);
        Restores.prepare(this, seed);
    }

    /** Half of all seeds have one or two ZooKeeper-style clients. */
    private static int inLine(long seed) {
        return (int) (seed % 4 % 3);
    }

    Result run() {
        try {
            peers.values().forEach(SimulatedPeer::start);
            stalledLinks.runIdle();
            if (scenarios.areMixed()) {
                runMixed();
            } else {
                runSingle();
            }
        } catch (Invariant.Broken e) {
            throw violation("replica invariant", e);
        } catch (RuntimeException e) {
            throw violation("defect", e);
        }
        return result();
    }

    /** A scenario that needs a sound ensemble opens the run. */
    private void runSingle() {
        if (!damageWithoutQuorum.run()) {
            return;
        }
        majorityDamage.run();
        if (has(Scenario.LOST_ROW)) {
            loseRow();
            return;
        }
        injectFaults();
        if (acceptedLoss.isAtWork()) {
            acceptedLoss.partAndMeet();
        } else {
            heal();
            verify();
            if (scenarios.fillsDisks()) {
                fillingDisks.run();
            } else {
                new SteadyOverwrites(this, seed).run();
            }
        }
    }

    /** The scenarios that lose data come last, so that the checkers judge all that the others have done. */
    private void runMixed() {
        injectFaults();
        if (!acceptedLoss.isParted() && !acceptedLoss.followsTheFaults()) {
            heal();
            majorityDamage.strikeUnlessDone();
            verify();
            damageWithoutQuorum.run();
            if (has(Scenario.LOST_ROW)) {
                loseRow();
            }
        }
        if (acceptedLoss.isAtWork()) {
            acceptedLoss.partAndMeet();
        }
    }

    private void injectFaults() {
        for (int i = 0; i < options.faultTicks(); i++) {
            oneTick();
            faults.cause();
            grayFailures.cause();
            stalledLinks.cause();
            runningDamage.causeFalseAlarm();
            majorityDamage.cause();
        }
        healing = true;
        clients.forEach(client -> client.fallSilent(0));
        faults.end();
        operator.end();
        restoreMembers();
    }

    /** Makes the operators correct all flags, and ask for all peers as voters. */
    void restoreMembers() {
        mistakes.end();
        writtenMembers.end();
        relocations.end();
    }

    private void heal() {
        if (has(Scenario.LASTING_PARTITIONS)) {
            new LastingPartitions(this, seed).run();
            network.heal();
        }
        List<PeerId> broken = faults.leaveBroken();
        trace.event("phase", 2, () -> "the faults end, but for peers " + broken);
        runUntilDone("with peers " + broken + " broken", broken);
        network.heal();
        trace.event("phase", 3, () -> "all is healed");
        runUntilDone("with all healed", List.of());
        if (options.slowLeader()) {
            trace.event("phase", 4, () -> "a client writes behind a slow leader");
            faults.slowLeader();
            runUntilDone("behind a slow leader", List.of());
        }
        if (options.lateWord()) {
            trace.event("phase", 5, () -> "a client speaks while its session ends");
            faults.lateWord();
            runUntilDone("behind the end of a session", List.of());
        }
        if (grayFailures.isEnabled()) {
            trace.event("phase", 20, () -> "disks hang, and leaders are slow");
            grayFailures.runScenario();
            for (SimulatedPeer peer : peers.values()) { // otherwise a peer would stall during the final reads
                for (long end = tick + LIVENESS_TICKS; peer.endSlowSyncs() && tick < end; ) {
                    oneTick();
                }
            }
            oneTick(); // a peer judges its last fsync in the next tick
            runUntilDone("after gray failures", List.of());
        }
        if (relocations.isAtWork()) {
            relocations.afterHealing();
            runUntilDone("after the operator's mistakes", List.of());
        }
        if (seed % OTHER_HISTORIES == 0) {
            trace.event("phase", 6, () -> "clients of a service come that was emptied, or restored from a copy");
            survivors.comeFrom(otherHistory());
        }
        // The flipped bits stay in the journals, and the restarts of UnsafeRecoveries need sound disks.
        if (hasLargeValues() && !acceptedLoss.isAtWork()) {
            trace.event("phase", 8, () -> "values are damaged at several peers at once");
            corruption.run();
            runUntilDone("after damage at several peers", List.of());
        }
        runningDamage.run();
    }

    private void verify() {
        peers.values().forEach(this::readEverything);
        checkers.ended();
        peers.values().forEach(SimulatedPeer::audit);
    }

    private void loseRow() {
        majorityDamage.settle();
        new LostRow(this, seed).run();
    }

    private Result result() {
        return new Result(
                givenSeed,
                tick,
                steps,
                faults.crashes(),
                faults.partitions(),
                faults.damages(),
                model.containersDeleted(),
                mistakes.memberSets(),
                mistakes.restored(),
                acceptedLoss.isParted(),
                permissions.refusals(),
                model.expired(),
                oneLeader.epochs(),
                trace.digest());
    }

    /** Runs a second ensemble, whose history is either unrelated or forks from this one at some point. */
    private Simulation otherHistory() {
        boolean copied = seed / OTHER_HISTORIES % 2 == 0;
        Simulation other = new Simulation(algorithm.toString(), copied ? givenSeed : ~seed);
        int ticks = options.faultTicks();
        other.peers.values().forEach(SimulatedPeer::start);
        while (other.tick < ticks) {
            other.oneTick();
            other.faults.cause();
            if (copied && other.tick == ticks / 2) {
                other.clockAhead += DAY; // a backup is restored some time after it was taken
            }
        }
        return other;
    }

    private static Violation violation(String checker, RuntimeException cause) {
        Violation violation = new Violation(checker, "%s", cause);
        violation.initCause(cause);
        return violation;
    }

    /** The ensemble's initial settings. */
    EnsembleSettings founding() {
        return runningDamage.founding(permissions.founding(options.founding(
                operator.foundingVersion(),
                scenarios.fillsDisks() ? FillingDisks.UNDO_BYTES_MAX : SimulationOptions.UNDO_BYTES_MAX)));
    }

    void oneTick() {
        tick++;
        network.tick();
        peers.values().forEach(SimulatedPeer::tick);
        if (corruption.needsQuiet()
                || majorityDamage.needsQuiet()
                || fillingDisks.needsQuiet()
                || stalledLinks.needsQuiet()
                || damageWithoutQuorum.needsQuiet()) {
            events.runUntil(tick * TICK);
            return;
        }
        if (!acceptedLoss.isParted()) {
            clients.forEach(SimulatedClient::tick);
            clientsInLine.forEach(FifoClient::tick);
            readOnlyClients.forEach(ReadOnlyClient::tick);
        }
        operator.tick();
        mistakes.tick();
        writtenMembers.tick();
        relocations.tick();
        permissions.tick();
        events.runUntil(tick * TICK);
    }

    void runUntilDone(String when, List<PeerId> broken) {
        long deadline = tick + LIVENESS_TICKS;
        List<SimulatedPeer> sound = new ArrayList<>(peers.values());
        sound.removeIf(peer -> broken.contains(peer.id));
        while (!isDone(sound) || broken.isEmpty() && !(operator.isDone() && writtenMembers.isDone())) {
            if (tick > deadline) {
                throw new Violation(
                        "liveness", "not done in %s ticks %s: %s %s", LIVENESS_TICKS, when, clients, clientsInLine);
            }
            oneTick();
            faults.bringBack();
        }
    }

    private boolean isDone(List<SimulatedPeer> sound) {
        return clients.stream().allMatch(SimulatedClient::isDone)
                && clientsInLine.stream().allMatch(FifoClient::isDone)
                && sound.stream()
                        .allMatch(peer -> peer.isUp()
                                && !peer.isStopping()
                                && !peer.isDamaged()
                                && peer.view().status().serving())
                && sound.stream().map(SimulatedPeer::applied).distinct().count() == 1;
    }

    /** Reads every znode and every listing at that peer, as a client would. */
    private void readEverything(SimulatedPeer peer) {
        ReadStamp stamp = new ReadStamp(null, 0, model.last());
        TreeSet<String> paths = new TreeSet<>(List.of("/"));
        while (!paths.isEmpty()) {
            ZnodePath path = ZnodePath.of(paths.pollFirst());
            read(peer, new ClientRequest.GetData(path, stamp));
            if (read(peer, new ClientRequest.Children(path, null, null, stamp))
                    instanceof ServerReply.ChildNames listing) {
                listing.names().forEach(name -> paths.add(path.child(name).value()));
            }
        }
    }

    private ServerReply read(SimulatedPeer peer, ClientRequest.ReadRequest request) {
        Call call = new Call(0, null, request, now(), request.stamp().atLeast(), false);
        peer.take(new ReplicaInput.Requested(0, new Reading(this, call), request, new byte[0], List.of()));
        for (int i = 0; i < 100 && call.reply() == null; i++) {
            oneTick();
        }
        if (call.reply() == null) {
            throw new Violation("liveness", "no answer to %s", call);
        }
        return call.reply();
    }

    private record Reading(Simulation simulation, Call call) implements ReplyHandle {
        @Override
        public void deliver(ServerReply reply, Zxid applied) {
            call.answered(simulation.now(), reply);
            simulation.checkers.answered(call);
        }
    }

    private void executed(ReplicatedEntry entry) {
        if (entry.payload().length == 0) {
            model.noOp(entry.zxid());
            trace.event("log", entry.chain(), () -> entry + " no-op");
            return;
        }
        Model.Executed executed = model.execute(entry);
        trace.event(
                "log",
                entry.chain(),
                () -> entry + " " + executed.transaction().body() + " refused " + executed.refusal() + " took "
                        + executed.took());
        checkers.executed(executed, now());
    }

    // ---- callbacks from peer hosts

    /** Returns the port through which the peer reaches its clients. */
    ClientPort clientsOf(SimulatedPeer peer) {
        return new ClientPort() {
            @Override
            public void events(long connection, EventBatch.Selection events) {
                clientsInLine.stream().filter(c -> c.owns(connection)).forEach(c -> events.forEach(c::told));
            }

            @Override
            public void emit(long connection, long subscription, List<WatchItem> items) {
                if (items.get(0) instanceof RecipeItem) {
                    withStream(subscription, stream -> items.forEach(item -> stream.receive((RecipeItem) item)));
                } else if (!survivors.items(subscription, items)) {
                    withWatch(subscription, (client, watch) -> client.items(watch, items));
                }
            }

            @Override
            public void end(long subscription, ServerReply.Refused why) {
                if (healing && why.code() == ErrorCode.LIMIT_REACHED) {
                    peer.closeSilentConnections();
                }
                survivors.ended(subscription, why);
                withStream(subscription, stream -> stream.failed(why.code()));
                withWatch(subscription, (client, watch) -> watch.lost());
            }

            @Override
            public void close(long connection, String reason) {
                peer.take(new ReplicaInput.ConnectionClosed(connection));
                writtenMembers.closed(peer, connection);
                readOnlyClients.forEach(client -> client.closed(connection));
                clients.stream().filter(c -> c.owns(connection)).forEach(SimulatedClient::gone);
                clientsInLine.stream().filter(c -> c.owns(connection)).forEach(FifoClient::gone);
            }

            @Override
            public void endOfBatch() {}
        };
    }

    private void withStream(long subscription, Consumer<ClientRecipeStream> action) {
        clients.stream()
                .flatMap(client -> client.streams().stream())
                .filter(stream -> stream.is(subscription))
                .findFirst()
                .ifPresent(action);
    }

    private interface WatchAction {
        void accept(SimulatedClient client, ClientWatch watch);
    }

    private void withWatch(long subscription, WatchAction action) {
        for (SimulatedClient client : clients) {
            for (ClientWatch watch : client.watches()) {
                if (watch.is(subscription)) {
                    action.accept(client, watch);
                }
            }
        }
    }

    /** Called when a peer adopts a configuration. */
    void knows(PeerId peer, JointConfig members) {
        mistakes.knows(peer, members);
        writtenMembers.knows(peer, members);
        acceptedLoss.knows(peer, members);
        checkers.knows(peer, members);
    }

    /** The history may fork from now on: stops the clients and disables all checkers but this one. */
    void historiesPart(Checker histories) {
        clients.forEach(SimulatedClient::gone);
        clientsInLine.forEach(FifoClient::gone);
        checkers.tellOnly(histories);
    }

    /** Called at the end of a batch, before its effects are performed. */
    void drained(SimulatedPeer peer) {
        for (SimulatedClient client : clients) {
            if (client.isAt(peer.id)) {
                client.watches().forEach(ClientWatch::drained);
            }
        }
    }

    void itemsHeld(SimulatedPeer peer) {
        clients.stream()
                .filter(client -> client.isAt(peer.id))
                .forEach(client -> client.watches().forEach(ClientWatch::itemsHeld));
    }

    void effectsDone(SimulatedPeer peer) {
        for (SimulatedClient client : clients) {
            if (client.isAt(peer.id)) {
                client.watches()
                        .forEach(watch ->
                                watch.effectsDone(client.isCongested() || peer.waitsForChanges(), peer.applied()));
            }
        }
    }

    /** Called when the peer has installed a snapshot, and so has not seen the individual changes. */
    void stateReplaced(SimulatedPeer peer) {
        for (SimulatedClient client : clients) {
            if (client.isAt(peer.id)) {
                client.watches().forEach(ClientWatch::fellBehind);
            }
        }
    }

    /** Whether a heap has room for only the first few znodes of a second tree. */
    boolean hasSmallHeaps() {
        return seed % 3 == 0;
    }

    /** Makes that peer's clients stop sending for a while; they still receive replies and events. */
    void silence(PeerId id) {
        clients.stream().filter(client -> client.isAt(id)).forEach(SimulatedClient::fallSilent);
    }

    void peerGone(PeerId id) {
        clients.stream().filter(client -> client.isAt(id)).forEach(SimulatedClient::gone);
        clientsInLine.stream().filter(client -> client.isAt(id)).forEach(FifoClient::gone);
    }

    AtomicBroadcast newBroadcast(Ensemble ensemble, RecoveredLog log) {
        return Broadcasts.make(algorithm, ensemble, log, options.bounds(), seed, elections.split());
    }

    Algorithm algorithm() {
        return algorithm;
    }

    /** The peer list for that peer's current or next start. */
    Ensemble ensembleOf(PeerId id) {
        return relocations.isAtWork() ? relocations.flagsOf(id) : new Ensemble(id, mistakes.lineOf(id));
    }

    /** Counts one input handled by a replica. */
    void step() {
        steps++;
    }

    // ---- shared state

    List<SimulatedPeer> peersUp() {
        return peers.values().stream().filter(SimulatedPeer::isUp).toList();
    }

    List<SimulatedPeer> peers() {
        return List.copyOf(peers.values());
    }

    List<SimulatedClient> clients() {
        return clients;
    }

    List<FifoClient> clientsInLine() {
        return clientsInLine;
    }

    Collection<PeerId> ids() {
        return peers.keySet();
    }

    SimulatedPeer peer(PeerId id) {
        return peers.get(id);
    }

    EventQueue events() {
        return events;
    }

    SimulatedNetwork network() {
        return network;
    }

    Scenarios scenarios() {
        return scenarios;
    }

    boolean has(Scenario scenario) {
        return scenarios.has(scenario);
    }

    /** Whether clients use compound and conditional writes. */
    boolean isRich() {
        return has(Scenario.RICH_WRITES);
    }

    boolean hasBusyStores() {
        return hasLargeValues() && seed % 2 == 1;
    }

    boolean hasLargeValues() {
        return has(Scenario.BLOBS);
    }

    /** Whether clients also use locks, queues, reads of the past and read-only connections. */
    boolean hasRecipes() {
        return has(Scenario.RECIPES);
    }

    UpgradeOperator operator() {
        return operator;
    }

    /** Whether the other peers form a quorum without that one, now and after pending changes. */
    boolean canSpare(PeerId peer) {
        return mistakes.canSpare(peer) && writtenMembers.canSpare(peer) && relocations.canSpare(peer);
    }

    MembershipOperator writtenMembers() {
        return writtenMembers;
    }

    Relocations relocations() {
        return relocations;
    }

    FillingDisks fillingDisks() {
        return fillingDisks;
    }

    Corruption corruption() {
        return corruption;
    }

    OperatorMistakes mistakes() {
        return mistakes;
    }

    UnsafeRecoveries acceptedLoss() {
        return acceptedLoss;
    }

    Faults faults() {
        return faults;
    }

    SimulationOptions options() {
        return options;
    }

    Checkers checkers() {
        return checkers;
    }

    Model model() {
        return model;
    }

    Trace trace() {
        return trace;
    }

    /** Whether the fault phase has ended. */
    boolean isHealing() {
        return healing;
    }

    /** Whether the operators may start changes. They start none while they wait for a repair. */
    boolean allowsChanges() {
        return !healing && !majorityDamage.isUnderRepair();
    }

    long tick() {
        return tick;
    }

    long now() {
        return events.now();
    }

    /** The wall-clock time, without per-peer skew. */
    long wallClock() {
        return events.now() + clockAhead;
    }

    long nextConnection() {
        return ++lastConnection;
    }

    long nextIncarnation() {
        return ++lastIncarnation;
    }
}
