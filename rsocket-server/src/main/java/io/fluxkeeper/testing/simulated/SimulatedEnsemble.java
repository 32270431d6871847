package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.PeerId;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;

/**
 * One run of a {@link Simulation}: the serving peers, and the processes that the scenario starts. Virtual time advances
 * only while the scenario waits in one of these methods. A wait times out after ten minutes of virtual time, unless it
 * is given another limit. Faults take effect immediately. Use this class only on the scenario's thread.
 */
public final class SimulatedEnsemble {
    static final Duration SESSION_TIMEOUT = Duration.ofSeconds(2);

    private final long seed;
    private final World world;
    private final Peers peers;
    private final RandomGenerator random;
    private final Map<String, SimulatedProcess> processes = new LinkedHashMap<>();
    private final Set<String> machines = new HashSet<>();

    SimulatedEnsemble(long seed, World world, Peers peers) {
        this.seed = seed;
        this.world = world;
        this.peers = peers;
        this.random = world.random().split();
        machines.add(world.timeline().current().machine());
        peers.ids().forEach(peer -> machines.add(Peers.machine(peer)));
    }

    /**
     * Starts a process that connects a client and subscribes to the program. The client has a session timeout of two
     * seconds and replaces expired sessions. If the program fails, the run fails.
     */
    public SimulatedProcess start(String name, Function<FluxkeeperClient, ? extends Publisher<?>> program) {
        return start(name, UnaryOperator.identity(), program);
    }

    /** Like {@link #start(String, Function)}, with custom client options. */
    public SimulatedProcess start(
            String name,
            UnaryOperator<FluxkeeperClientBuilder> options,
            Function<FluxkeeperClient, ? extends Publisher<?>> program) {
        Mono<FluxkeeperClient> connect = options.apply(builder()).connect();
        if (!machines.add(name)) {
            throw new IllegalArgumentException(
                    "the name \"" + name + "\" is already in use; process names must be unique");
        }
        SimulatedProcess process = new SimulatedProcess(world, peers, name, connect, program);
        processes.put(name, process);
        return process;
    }

    /**
     * Connects a new client for the scenario itself. The client replaces expired sessions, and is never paused, killed
     * or cut off.
     */
    public FluxkeeperClient client() {
        return Objects.requireNonNull(await(builder().connect()));
    }

    private FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().addresses(addresses()).sessionTimeout(SESSION_TIMEOUT);
    }

    /**
     * Returns the peers' addresses, for code that builds a client itself. They are valid only inside this run; no
     * socket is opened.
     */
    public String addresses() {
        return peers.addresses();
    }

    /** Replaces {@code block()}: advances time until the Mono completes, and returns its value or throws its error. */
    public <T> @Nullable T await(Mono<T> result) {
        return await(result, World.DEFAULT_TIMEOUT);
    }

    /** Like {@link #await(Mono)}, with {@code timeout} as the timeout in virtual time. */
    public <T> @Nullable T await(Mono<T> result, Duration timeout) {
        CompletableFuture<Signal<T>> end = result.materialize().toFuture();
        try {
            world.runUntil("a result", end::isDone, timeout);
        } finally {
            end.cancel(false);
        }
        Throwable failure = end.join().getThrowable();
        if (failure != null) {
            throw Exceptions.propagate(failure);
        }
        return end.join().get();
    }

    /** Advances virtual time by the given duration. */
    public void runFor(Duration length) {
        world.timeline().runUntil(() -> false, Timeline.nanosOf(length));
    }

    /** Advances time until the condition holds. The condition is checked after every event. */
    public void runUntil(BooleanSupplier condition) {
        runUntil(condition, World.DEFAULT_TIMEOUT);
    }

    /** Like {@link #runUntil(BooleanSupplier)}, with {@code timeout} as the timeout in virtual time. */
    public void runUntil(BooleanSupplier condition, Duration timeout) {
        world.runUntil("a condition", condition, timeout);
    }

    /**
     * Advances time while injecting a random fault every 1.5 seconds on average. All faults are undone at the end, but
     * peers and processes may still be recovering.
     *
     * @param faults the faults to choose from; all of them if empty
     */
    public void troubleFor(Duration length, Fault... faults) {
        new FaultInjector(
                        world, peers, processes.values(), List.of(faults.length == 0 ? Fault.values() : faults), length)
                .scheduleNext();
        runFor(length);
    }

    /** All peers, numbered from 1. */
    public List<PeerId> peers() {
        return peers.ids();
    }

    /** Waits for a leader and returns its id. The result may be a partitioned leader that has not stepped down yet. */
    public PeerId leader() {
        return peers.awaitLeader().id();
    }

    /** Kills the {@link #leader} and returns its id, without waiting for a new one. */
    public PeerId killLeader() {
        PeerId leader = leader();
        kill(leader);
        return leader;
    }

    /** Crashes the peer; it may lose any data that it has not synced. */
    public void kill(PeerId peer) {
        peers.kill(peer);
    }

    /** Restarts a killed peer with its existing data. */
    public void restart(PeerId peer) {
        peers.restart(peer);
    }

    /** Restarts all killed peers with their existing data. */
    public void restartKilled() {
        peers().forEach(peers::restart);
    }

    /** Pauses the peer for the given duration, starting now. */
    public void pause(PeerId peer, Duration length) {
        peers.host(peer).process().pause(length);
    }

    /** Partitions the peer from all peers and clients until {@link #heal}. Connections hang instead of closing. */
    public void cutOff(PeerId peer) {
        world.network().cutOff(machine(peer));
    }

    /** Partitions two peers from each other until {@link #heal}. Clients can still reach both. */
    public void cutLink(PeerId one, PeerId other) {
        if (one.equals(other)) {
            throw new IllegalArgumentException("a link must connect two peers, not peer " + one + " to itself");
        }
        world.network().cutLink(machine(one), machine(other));
    }

    private String machine(PeerId peer) {
        return peers.host(peer).process().machine();
    }

    /**
     * Delays all messages between zones.
     *
     * @param zones the zone of each peer ("peer 1") and process, by name; the other machines share one more zone
     */
    void separate(Map<String, Integer> zones, Duration oneWay) {
        world.network().separate(zones, Timeline.nanosOf(oneWay));
    }

    World world() {
        return world;
    }

    Peers hosts() {
        return peers;
    }

    /** Ends all network partitions. */
    public void heal() {
        world.network().heal();
    }

    public long seed() {
        return seed;
    }

    /** Returns the seeded generator to use for all randomness in your scenario and programs. */
    public RandomGenerator random() {
        return random;
    }

    /** Returns the virtual wall clock, in UTC. Every run begins on 1 January 2030. */
    public Clock clock() {
        InstantSource virtual =
                () -> Timeline.BEGINNING.plusNanos(world.timeline().nanos());
        return virtual.withZone(ZoneOffset.UTC);
    }

    /** Adds a line to the {@link #history}, labelled with the calling process. */
    public void note(String text) {
        world.timeline().note(world.timeline().current().machine() + ": " + text);
    }

    /**
     * Returns the run's recent history, with timestamps. It contains the last 200 events (faults, leader changes,
     * session events and notes) and the last 500 reads and writes. A failed run includes this history in its error
     * message.
     */
    public List<String> history() {
        return world.timeline().history();
    }
}
