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
 * One run of a {@link Simulation}: peers that serve, and the processes that the scenario starts. Time stands still
 * except while the scenario waits here; a wait fails after ten minutes of virtual time, unless it has its own limit.
 * Faults take effect at once. For the scenario's thread only.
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
     * Starts a process that connects a lasting client, with a session timeout of two seconds, and subscribes to the
     * program. If the program fails, so does the run.
     */
    public SimulatedProcess start(String name, Function<FluxkeeperClient, ? extends Publisher<?>> program) {
        return start(name, UnaryOperator.identity(), program);
    }

    /** Like {@link #start(String, Function)}, with other options for the client. */
    public SimulatedProcess start(
            String name,
            UnaryOperator<FluxkeeperClientBuilder> options,
            Function<FluxkeeperClient, ? extends Publisher<?>> program) {
        Mono<FluxkeeperClient> connect = options.apply(builder()).connect();
        if (!machines.add(name)) {
            throw new IllegalArgumentException("the name \"" + name + "\" is taken: give each process its own");
        }
        SimulatedProcess process = new SimulatedProcess(world, peers, name, connect, program);
        processes.put(name, process);
        return process;
    }

    /** Connects a new lasting client for the scenario itself, which is never paused, killed or cut off. */
    public FluxkeeperClient client() {
        return Objects.requireNonNull(await(builder().connect()));
    }

    private FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder()
                .addresses(addresses())
                .sessionTimeout(SESSION_TIMEOUT)
                .lasting();
    }

    /** For code that builds its own client. They are valid inside this run only; no socket is opened. */
    public String addresses() {
        return peers.addresses();
    }

    /** In place of {@code block()}: lets time pass until it ends, and returns its value or throws its error. */
    public <T> @Nullable T await(Mono<T> result) {
        return await(result, World.PATIENCE);
    }

    /** Like {@link #await(Mono)}; fails after that much virtual time. */
    public <T> @Nullable T await(Mono<T> result, Duration patience) {
        CompletableFuture<Signal<T>> end = result.materialize().toFuture();
        try {
            world.runUntil("a result", end::isDone, patience);
        } finally {
            end.cancel(false);
        }
        Throwable failure = end.join().getThrowable();
        if (failure != null) {
            throw Exceptions.propagate(failure);
        }
        return end.join().get();
    }

    /** Lets that much time pass. */
    public void runFor(Duration length) {
        world.timeline().runUntil(() -> false, Timeline.nanosOf(length));
    }

    /** Lets time pass until the condition holds, which is asked after every event. */
    public void runUntil(BooleanSupplier condition) {
        runUntil(condition, World.PATIENCE);
    }

    /** Like {@link #runUntil(BooleanSupplier)}; fails after that much virtual time. */
    public void runUntil(BooleanSupplier condition, Duration patience) {
        world.runUntil("a condition", condition, patience);
    }

    /**
     * Lets that much time pass, with a fault every 1.5 seconds on average, chosen by the seed. All are undone at the
     * end, though peers and processes may still be recovering.
     *
     * @param faults to choose from; none for all
     */
    public void troubleFor(Duration length, Fault... faults) {
        new Trouble(world, peers, processes.values(), List.of(faults.length == 0 ? Fault.values() : faults), length)
                .plan();
        runFor(length);
    }

    /** All peers, numbered from 1. */
    public List<PeerId> peers() {
        return peers.ids();
    }

    /** The peer that leads, as soon as one does. One that is cut off leads until it notices. */
    public PeerId leader() {
        return peers.awaitLeader().id();
    }

    /** Kills the {@link #leader} and returns it, without waiting for the next. */
    public PeerId killLeader() {
        PeerId leader = leader();
        kill(leader);
        return leader;
    }

    /** The peer crashes, and loses what it has not synced. */
    public void kill(PeerId peer) {
        peers.kill(peer);
    }

    /** Starts a killed peer on its data. */
    public void restart(PeerId peer) {
        peers.restart(peer);
    }

    /** Starts all killed peers on their data. */
    public void restartKilled() {
        peers().forEach(peers::restart);
    }

    /** The peer stands still from now on for that long. */
    public void pause(PeerId peer, Duration length) {
        peers.host(peer).process().pause(length);
    }

    /** The peer reaches neither peers nor clients until {@link #heal}. Nobody is told: there is only silence. */
    public void cutOff(PeerId peer) {
        world.network().cutOff(machine(peer));
    }

    /** The two do not reach each other until {@link #heal}. Clients reach both. */
    public void cutLink(PeerId one, PeerId other) {
        if (one.equals(other)) {
            throw new IllegalArgumentException("a link is between two peers, not from peer " + one + " to itself");
        }
        world.network().cutLink(machine(one), machine(other));
    }

    private String machine(PeerId peer) {
        return peers.host(peer).process().machine();
    }

    /** All peers and processes reach each other again. */
    public void heal() {
        world.network().heal();
    }

    public long seed() {
        return seed;
    }

    /** For whatever your scenario and programs leave to chance. */
    public RandomGenerator random() {
        return random;
    }

    /** The virtual time of day, in UTC. Every run begins on 1 January 2030. */
    public Clock clock() {
        InstantSource virtual =
                () -> Timeline.BEGINNING.plusNanos(world.timeline().nanos());
        return virtual.withZone(ZoneOffset.UTC);
    }

    /** Adds a line to the {@link #history}, with the name of the process that calls this. */
    public void note(String text) {
        world.timeline().note(world.timeline().current().machine() + ": " + text);
    }

    /** The last 200 faults, leaders, sessions and notes, with their times. A failure's message shows them. */
    public List<String> history() {
        return world.timeline().history();
    }
}
