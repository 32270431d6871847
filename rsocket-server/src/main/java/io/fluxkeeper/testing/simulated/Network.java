package io.fluxkeeper.testing.simulated;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The simulated network: partitions, latencies, and the connections between processes. */
final class Network {
    private static final long LATENCY_NANOS_MIN = 100_000;
    private static final long LATENCY_NANOS_MAX = 5_000_000;

    /**
     * On average, one in this many messages is slow. The random part of a slow message's delay can be {@code
     * LATE_TIMES} times as long as usual.
     */
    private static final int LATE_ONE_IN = 50;

    private static final int LATE_TIMES = 10;

    /** The network hops of a write: client to follower, two round trips to the leader, and back to the client. */
    private static final int WRITE_HOPS = 6;

    private final Timeline timeline;
    private final RandomGenerator random;

    /**
     * The upper bound of the random delay that is added to a normal message. It varies with the seed, because some
     * races need a fast network and others a slow one.
     */
    private final long spreadNanos;

    private final Set<String> cutOff = new HashSet<>();
    private final Set<Set<String>> cutLinks = new HashSet<>();
    private final Set<Direction> stalled = new HashSet<>();

    /** The time between two messages, for each direction that trickles. */
    private final Map<Direction, Long> trickling = new HashMap<>();

    private final Set<Wire> wires = new LinkedHashSet<>();
    private final Map<VirtualLoop, Runnable> pendingFaults = new HashMap<>();

    /** The zone of each machine that has one, and the extra delay between two zones. */
    private Map<String, Integer> zones = Map.of();

    private long zoneDelayNanos;

    private record Direction(String from, String to) {}

    Network(Timeline timeline, RandomGenerator random) {
        this.timeline = timeline;
        this.random = random;
        this.spreadNanos = random.nextLong(LATENCY_NANOS_MIN, LATENCY_NANOS_MAX);
    }

    long latencyNanos() {
        return LATENCY_NANOS_MIN
                + random.nextLong(random.nextInt(LATE_ONE_IN) == 0 ? LATE_TIMES * spreadNanos : spreadNanos);
    }

    void separate(Map<String, Integer> zoneByMachine, long delayNanos) {
        zones = Map.copyOf(zoneByMachine);
        zoneDelayNanos = delayNanos;
    }

    /** The fixed part of a message's delay, which is zero within a zone. */
    long distanceNanos(String one, String other) {
        return Objects.equals(zones.get(one), zones.get(other)) ? 0 : zoneDelayNanos;
    }

    boolean isCutOff(String machine) {
        return cutOff.contains(machine);
    }

    /** Whether messages pass in both directions, however slowly. */
    boolean connects(String one, String other) {
        return delivers(one, other) && (stalled.isEmpty() || delivers(other, one));
    }

    boolean delivers(String from, String to) {
        return !cutOff.contains(from)
                && !cutOff.contains(to)
                && (cutLinks.isEmpty() || !cutLinks.contains(Set.of(from, to)))
                && (stalled.isEmpty() || !stalled.contains(new Direction(from, to)));
    }

    /** The time between two messages of a connection in this direction; zero unless the direction trickles. */
    long trickleNanos(String from, String to) {
        return trickling.isEmpty() ? 0 : trickling.getOrDefault(new Direction(from, to), 0L);
    }

    /** Holds all messages in one direction until {@link #heal}. */
    void stall(String from, String to) {
        timeline.note("the link from " + from + " to " + to + " stalls");
        stalled.add(new Direction(from, to));
    }

    /** Lets each connection deliver only one message per interval in one direction, until {@link #heal}. */
    void trickle(String from, String to, Duration interval) {
        timeline.note(
                "the link from " + from + " to " + to + " delivers a message every " + interval.toMillis() + " ms");
        trickling.put(new Direction(from, to), interval.toNanos());
    }

    /**
     * Creates one direction of a connection.
     *
     * @param ended runs in the receiving process when the wire closes, after the last message has been delivered
     */
    Wire wire(VirtualLoop from, VirtualLoop to, Runnable ended) {
        Wire wire = new Wire(timeline, this, from, to, ended);
        wires.add(wire);
        return wire;
    }

    /**
     * Injects the fault shortly after the process sends its next message. At that moment, the message or the response
     * to it is probably still in flight.
     */
    void injectOnNextSend(VirtualLoop process, Runnable fault) {
        pendingFaults.put(process, fault);
    }

    void sent(VirtualLoop process) {
        Runnable fault = pendingFaults.remove(process);
        if (fault != null) {
            timeline.after(random.nextLong(WRITE_HOPS * latencyNanos()), fault);
        }
    }

    void forget(Wire wire) {
        wires.remove(wire);
    }

    void cutOff(String machine) {
        timeline.note(machine + " is cut off");
        cutOff.add(machine);
    }

    void reconnect(String machine) {
        if (cutOff.remove(machine)) {
            timeline.note(machine + " is reachable again");
            wires.forEach(Wire::scheduleDelivery);
        }
    }

    void cutLink(String one, String other) {
        timeline.note("the link between " + one + " and " + other + " is cut");
        cutLinks.add(Set.of(one, other));
    }

    void healLink(String one, String other) {
        timeline.note("the link between " + one + " and " + other + " is back");
        cutLinks.remove(Set.of(one, other));
        wires.forEach(Wire::scheduleDelivery);
    }

    void heal() {
        timeline.note("the network is healed");
        cutOff.clear();
        cutLinks.clear();
        stalled.clear();
        trickling.clear();
        wires.forEach(Wire::scheduleDelivery);
    }

    /** Resets all connections of the process. */
    void reset(VirtualLoop process) {
        wires.stream().filter(wire -> wire.touches(process)).forEach(wire -> wire.reset(random));
    }

    /** Kills the process and resets its connections. */
    void kill(VirtualLoop process) {
        if (!process.isTerminated()) {
            timeline.note(process.machine() + " is killed");
            process.kill();
            reset(process);
        }
    }
}
