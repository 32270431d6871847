package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.PeerMessage.Lane;
import io.fluxkeeper.core.consensus.membership.MembershipReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The links between peers: at most one per pair, with delays, and ordered within each lane. When a link is cut,
 * in-flight messages are lost or arrive late under the old link id, as may duplicates of recent messages; each end
 * notices the cut at a different time. A direction can also be blocked, which queues messages as a lost route would.
 */
final class SimulatedNetwork {
    /** One end of a link. */
    interface Endpoint {
        boolean isUp();

        /** Whether that peer is in this peer's configuration; if not, there is no link between them. */
        boolean isConfiguredWith(PeerId peer);

        /** Whether this peer dials the address at which that running peer listens. */
        boolean reaches(PeerId peer);

        /** Increases with each restart, so that messages for one process do not reach the next. */
        int incarnation();

        void linkUp(PeerId peer, long link);

        void linkDown(PeerId peer, long link);

        void received(PeerId from, long link, PeerMessage message);

        /** What this peer appends to its rejections; null for nothing. */
        @Nullable MembershipReport report();

        void rejected(PeerId by, MembershipReport report);
    }

    /** One direction of a link. */
    record Direction(PeerId from, PeerId to) implements Comparable<Direction> {
        @Override
        public int compareTo(Direction other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    private static final class Link {
        final PeerId a;
        final PeerId b;
        final long number;
        final Map<PeerId, Map<Lane, ArrayDeque<List<PeerMessage>>>> underWay = new TreeMap<>();
        /** Recent deliveries by receiver, oldest first. */
        final Map<PeerId, ArrayDeque<List<PeerMessage>>> arrived = new TreeMap<>();

        boolean up = true;

        Link(PeerId a, PeerId b, long number) {
            this.a = a;
            this.b = b;
            this.number = number;
            for (PeerId to : List.of(a, b)) {
                Map<Lane, ArrayDeque<List<PeerMessage>>> lanes = new EnumMap<>(Lane.class);
                for (Lane lane : Lane.values()) {
                    lanes.put(lane, new ArrayDeque<>());
                }
                underWay.put(to, lanes);
                arrived.put(to, new ArrayDeque<>());
            }
        }

        PeerId other(PeerId end) {
            return end.equals(a) ? b : a;
        }
    }

    /** The number of deliveries that a link may duplicate after it is cut. */
    private static final int REMEMBERED = 12;

    /** The mean number of ticks between two calls that are rejected. */
    private static final int REDIAL_TICKS = 8;

    private final EventQueue events;
    private final SplittableRandom random;
    private final SimulationOptions.Network options;
    private final StaleMessages leftovers;
    private final TreeMap<PeerId, Endpoint> endpoints = new TreeMap<>();
    private final List<Link> links = new ArrayList<>();
    private final TreeSet<Direction> blocked = new TreeSet<>();
    /** Overrides of the maximum message delay, in time units, by direction. */
    private final TreeMap<Direction, Integer> slow = new TreeMap<>();

    /** The time units between two frames of a lane, for the directions that deliver one frame at a time. */
    private final TreeMap<Direction, Integer> trickling = new TreeMap<>();

    private long lastLink;
    private boolean deliversRejections;

    SimulatedNetwork(
            EventQueue events, SplittableRandom random, SimulationOptions.Network options, StaleMessages leftovers) {
        this.events = events;
        this.random = random;
        this.options = options;
        this.leftovers = leftovers;
    }

    void join(PeerId peer, Endpoint endpoint) {
        endpoints.put(peer, endpoint);
    }

    void block(PeerId from, PeerId to) {
        blocked.add(new Direction(from, to));
    }

    void slow(PeerId from, PeerId to, int delayMax) {
        slow.put(new Direction(from, to), delayMax);
    }

    /** Limits a direction's throughput, so that its receiver gets ever older frames. */
    void trickle(PeerId from, PeerId to, int frameInterval) {
        trickling.put(new Direction(from, to), frameInterval);
    }

    void heal() {
        trickling.clear();
        blocked.clear();
        slow.clear();
    }

    /** Unblocks all directions to and from that peer. */
    void unblock(PeerId peer) {
        blocked.removeIf(
                direction -> direction.from().equals(peer) || direction.to().equals(peer));
    }

    /** Cuts the links that have a blocked direction, as the peers' timeouts would. */
    void cutBlocked() {
        for (Link link : List.copyOf(links)) {
            if (isBlocked(link.a, link.b) || isBlocked(link.b, link.a)) {
                cut(link);
            }
        }
    }

    private boolean isBlocked(PeerId from, PeerId to) {
        return !blocked.isEmpty() && blocked.contains(new Direction(from, to));
    }

    /** Creates the missing links between running peers; both directions must be unblocked. */
    void tick() {
        for (PeerId a : endpoints.keySet()) {
            for (PeerId b : endpoints.tailMap(a, false).keySet()) {
                boolean possible = endpoint(a).isUp()
                        && endpoint(b).isUp()
                        && endpoint(b).reaches(a)
                        && endpoint(a).isConfiguredWith(b)
                        && endpoint(b).isConfiguredWith(a)
                        && !isBlocked(a, b)
                        && !isBlocked(b, a);
                if (possible && find(a, b) == null && random.nextInt(4) == 0) {
                    connect(a, b);
                }
                if (deliversRejections) {
                    reject(a, b);
                    reject(b, a);
                }
            }
        }
    }

    /** From now on, a rejected caller gets the other peer's report. All peers must have addresses, and belong to one ensemble. */
    void deliverRejections() {
        deliversRejections = true;
    }

    /** A peer rejects a caller that is not a member, and the probe of a member with a smaller id, which must not dial it. */
    private void reject(PeerId caller, PeerId callee) {
        Endpoint calling = endpoint(caller);
        boolean calls = calling.isUp()
                && endpoint(callee).isUp()
                && calling.isConfiguredWith(callee)
                && calling.reaches(callee)
                && find(caller, callee) == null
                && !isBlocked(caller, callee)
                && !isBlocked(callee, caller);
        boolean rejected =
                calls && (caller.compareTo(callee) < 0 || !endpoint(callee).isConfiguredWith(caller));
        MembershipReport report = rejected ? endpoint(callee).report() : null;
        if (report != null && random.nextInt(REDIAL_TICKS) == 0) {
            int process = calling.incarnation();
            events.in(1 + random.nextInt(options.delayMax()), () -> {
                if (calling.incarnation() == process) {
                    calling.rejected(callee, report);
                }
            });
        }
    }

    void cutRandomLink() {
        if (!links.isEmpty()) {
            cut(links.get(random.nextInt(links.size())));
        }
    }

    void crashed(PeerId peer) {
        List.copyOf(links).stream()
                .filter(link -> link.a.equals(peer) || link.b.equals(peer))
                .forEach(this::cut);
    }

    /** Called when a peer closes a link. */
    void disconnect(PeerId by, PeerId peer, long number) {
        Link link = find(by, peer);
        if (link != null && link.number == number) {
            cut(link);
        }
    }

    boolean isUp(PeerId a, PeerId b, long number) {
        Link link = find(a, b);
        return link != null && link.number == number;
    }

    void send(PeerId from, PeerId to, long number, Lane lane, List<PeerMessage> messages) {
        Link link = find(from, to);
        if (link == null || link.number != number) {
            return;
        }
        leftovers.meeting(new Direction(to, from), number).ifPresent(leftover -> comeAgain(leftover, to, from));
        ArrayDeque<List<PeerMessage>> queue = link.underWay.get(to).get(lane);
        queue.add(messages);
        if (queue.size() == 1) {
            deliverLater(link, from, to, lane);
        }
    }

    private void deliverLater(Link link, PeerId from, PeerId to, Lane lane) {
        int usual = options.delayMax();
        int delayMax = slow.isEmpty() ? usual : slow.getOrDefault(new Direction(from, to), usual);
        Integer interval = trickling.get(new Direction(from, to));
        events.in(interval == null ? 1 + random.nextInt(delayMax) : interval, () -> deliver(link, from, to, lane));
    }

    private void deliver(Link link, PeerId from, PeerId to, Lane lane) {
        if (!link.up) {
            return;
        }
        if (isBlocked(from, to)) {
            events.in(Simulation.TICK, () -> deliver(link, from, to, lane));
            return;
        }
        ArrayDeque<List<PeerMessage>> queue = link.underWay.get(to).get(lane);
        List<PeerMessage> messages = new ArrayList<>(queue.remove());
        if (!trickling.containsKey(new Direction(from, to))) {
            // Deliver all in-flight messages together, so that latency does not limit a lane's throughput.
            queue.forEach(messages::addAll);
            queue.clear();
        } else if (!queue.isEmpty()) {
            deliverLater(link, from, to, lane);
        }
        ArrayDeque<List<PeerMessage>> arrived = link.arrived.get(to);
        arrived.add(messages);
        if (arrived.size() > REMEMBERED) {
            arrived.poll();
        }
        for (PeerMessage message : messages) {
            if (link.up) {
                leftovers.arrived(
                        new Direction(from, to), link.number, endpoint(to).incarnation(), message);
                endpoint(to).received(from, link.number, message);
            }
        }
    }

    /** Delivers a stale message, usually before the real response, which needs a round trip. */
    private void comeAgain(StaleMessages.Leftover leftover, PeerId from, PeerId to) {
        events.in(1, () -> {
            if (endpoint(to).isUp() && endpoint(to).incarnation() == leftover.incarnation()) {
                endpoint(to).received(from, leftover.link(), leftover.message());
            }
        });
    }

    private void connect(PeerId a, PeerId b) {
        Link link = new Link(a, b, ++lastLink);
        links.add(link);
        endpoint(a).linkUp(b, link.number);
        if (link.up) {
            endpoint(b).linkUp(a, link.number);
        }
    }

    private void cut(Link link) {
        link.up = false;
        links.remove(link);
        for (PeerId end : List.of(link.a, link.b)) {
            long learns = random.nextInt(options.delayMax());
            events.in(learns, () -> endpoint(end).linkDown(link.other(end), link.number));
            if (random.nextInt(100) < options.latePercent()) {
                comeLate(link, end, learns);
            }
        }
    }

    /** After the receiver has noticed the cut, delivers duplicates of recent messages and those that were in flight. */
    private void comeLate(Link link, PeerId to, long learns) {
        List<PeerMessage> late = new ArrayList<>();
        ArrayDeque<List<PeerMessage>> arrived = link.arrived.get(to);
        arrived.stream().skip(random.nextInt(arrived.size() + 1)).forEach(late::addAll);
        link.underWay.get(to).values().forEach(lane -> lane.forEach(late::addAll));
        int process = endpoint(to).incarnation();
        events.in(learns + 1 + random.nextInt(30 * Simulation.TICK), () -> {
            if (endpoint(to).isUp() && endpoint(to).incarnation() == process) {
                late.forEach(message -> endpoint(to).received(link.other(to), link.number, message));
            }
        });
    }

    private Endpoint endpoint(PeerId peer) {
        return endpoints.get(peer);
    }

    private Link find(PeerId a, PeerId b) {
        for (Link link : links) {
            if (link.a.equals(a) && link.b.equals(b) || link.a.equals(b) && link.b.equals(a)) {
                return link;
            }
        }
        return null;
    }
}
