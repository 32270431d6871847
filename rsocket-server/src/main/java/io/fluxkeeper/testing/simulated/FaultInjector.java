package io.fluxkeeper.testing.simulated;

import io.fluxkeeper.core.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Injects random faults for a given period. Faults may overlap, but none lasts beyond the period. */
final class FaultInjector {
    /** The maximum time between two faults. */
    private static final long GAP_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    /** The maximum duration of a peer fault: twice the peers' failure detection timeout. */
    private static final Duration PEER_FAULT_MAX = Duration.ofSeconds(3);

    private final World world;
    private final Peers peers;
    private final Collection<SimulatedProcess> processes;
    private final List<Fault> faults;
    private final RandomGenerator random;
    private final long endNanos;

    FaultInjector(
            World world, Peers peers, Collection<SimulatedProcess> processes, List<Fault> faults, Duration length) {
        this.world = world;
        this.peers = peers;
        this.processes = processes;
        this.faults = faults;
        this.random = world.random().split();
        this.endNanos = world.timeline().nanos() + Timeline.nanosOf(length);
    }

    /** Schedules the next fault, which in turn schedules the one after it. */
    void scheduleNext() {
        long gapNanos = random.nextLong(GAP_NANOS_MAX);
        if (gapNanos < nanosLeft()) {
            world.timeline().after(gapNanos, () -> {
                inject(anyOf(faults));
                scheduleNext();
            });
        }
    }

    private void inject(Fault fault) {
        Network network = world.network();
        switch (fault) {
            case KILL_PEER ->
                injectAtPeer((peer, length) -> during(length, () -> peers.kill(peer), () -> peers.restart(peer)));
            case PAUSE_PEER ->
                injectAtPeer((peer, length) -> peers.host(peer).process().pause(length));
            case CUT_OFF_PEER ->
                injectAtPeer((peer, length) -> during(
                        length,
                        () -> network.cutOff(Peers.machine(peer)),
                        () -> network.reconnect(Peers.machine(peer))));
            case CUT_LINK -> injectAtPeer(this::cutLink);
            case KILL_PROCESS -> injectAtProcess((process, length) -> during(length, process::kill, process::restart));
            case PAUSE_PROCESS -> injectAtProcess(SimulatedProcess::pause);
            case CUT_OFF_PROCESS ->
                injectAtProcess((process, length) -> during(length, process::cutOff, process::reconnect));
            case BREAK_CONNECTIONS -> injectAtProcess((process, length) -> process.breakConnections());
        }
    }

    private void cutLink(PeerId peer, Duration length) {
        String one = Peers.machine(peer);
        List<String> linked = peers.ids().stream()
                .map(Peers::machine)
                .filter(other -> !other.equals(one) && world.network().connects(one, other))
                .toList();
        if (!linked.isEmpty()) {
            String other = anyOf(linked);
            during(
                    length,
                    () -> world.network().cutLink(one, other),
                    () -> world.network().healLink(one, other));
        }
    }

    private void injectAtPeer(BiConsumer<PeerId, Duration> fault) {
        PeerId any = anyOf(peers.ids());
        PeerId peer = random.nextBoolean() ? peers.leader().map(ReplicaHost::id).orElse(any) : any;
        injectIfHealthy(peers.host(peer).process(), PEER_FAULT_MAX, length -> fault.accept(peer, length));
    }

    private void injectAtProcess(BiConsumer<SimulatedProcess, Duration> fault) {
        if (!processes.isEmpty()) {
            SimulatedProcess process = anyOf(List.copyOf(processes));
            Runnable strike = () -> injectIfHealthy(
                    process.loop(), process.sessionTimeout().multipliedBy(2), length -> fault.accept(process, length));
            if (random.nextBoolean()) {
                strike.run();
            } else {
                // Wait until the process sends, because a fault at a random time rarely hits a request in flight.
                world.network().injectOnNextSend(process.loop(), strike);
            }
        }
    }

    /**
     * Injects the fault unless the victim is already paused, killed or cut off. The scenario may have disabled the
     * victim on purpose, and undoing the random fault would wrongly restart or reconnect it.
     */
    private void injectIfHealthy(VirtualLoop victim, Duration longest, Consumer<Duration> fault) {
        if (nanosLeft() > 0 && victim.isRunning() && !world.network().isCutOff(victim.machine())) {
            fault.accept(Duration.ofNanos(Math.min(nanosLeft(), random.nextLong(longest.toNanos()))));
        }
    }

    private void during(Duration length, Runnable begin, Runnable end) {
        begin.run();
        world.timeline().after(length.toNanos(), end);
    }

    private long nanosLeft() {
        return endNanos - world.timeline().nanos();
    }

    private <T> T anyOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
