package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory ensemble for any algorithm, with links of two ordered lanes, disks that lose unsynced data, and snapshot
 * transfers. The test drives it: {@link #settle} delivers all in-flight messages and {@link #tick} advances time. Every
 * delivery and every new leader is checked immediately.
 */
public class BroadcastCluster {
    private static final int SETTLE_STEPS_MAX = 200_000;
    private static final List<PeerMessage.Lane> LANES = List.of(PeerMessage.Lane.values());

    private final Maker maker;
    public final List<PeerId> ids;
    private final TreeMap<PeerId, BroadcastHost> hosts = new TreeMap<>();
    private final TreeMap<Pair, Link> links = new TreeMap<>();
    private final TreeSet<Pair> cuts = new TreeSet<>();
    private final TreeMap<Long, PeerId> establishedLeaders = new TreeMap<>();
    /** All entries delivered on any peer, in order; each peer's deliveries must be a prefix of this list. */
    private final List<ReplicatedEntry> canonical = new ArrayList<>();

    private long linkNumber;
    /** The peers that bootstrap the ensemble; all by default. */
    public Set<PeerId> founders;

    /** Whether all peers must deliver one history. An unsafe recovery ends that promise. */
    public boolean hasOneHistory = true;

    private int startBits;

    /** Selects the messages to drop; none by default. */
    public BiPredicate<PeerId, PeerMessage> swallowed = (to, message) -> false;

    /** Selects the senders and receivers between which settling delays all messages; none by default. */
    public BiPredicate<PeerId, PeerId> silent = (from, to) -> false;

    /** Selects the pairs that get no new link, even after healing; none by default. */
    public Predicate<Pair> unreachable = pair -> false;

    /** Does nothing by default. */
    public Observer observer = new Observer() {};

    /** Receives the events of all peers, in order. */
    public interface Observer {
        /** A message is sent on an open link, after the state that it vouches for has become durable. */
        default void left(PeerId from, PeerId to, PeerMessage message) {}

        /** A batch became durable. */
        default void durable(PeerId peer, List<DurableRecord> records) {}

        default void emitted(PeerId peer, Effect effect) {}
    }

    /** Creates a peer's broadcast from its disk contents. */
    public interface Maker {
        AtomicBroadcast make(Ensemble ensemble, RecoveredLog recovered, SortedSet<PeerId> founders, long freshId);
    }

    /** Two peers, with the lower id first. */
    public record Pair(PeerId low, PeerId high) implements Comparable<Pair> {
        static Pair of(PeerId a, PeerId b) {
            return a.compareTo(b) < 0 ? new Pair(a, b) : new Pair(b, a);
        }

        public PeerId other(PeerId one) {
            return one.equals(low) ? high : low;
        }

        @Override
        public int compareTo(Pair other) {
            int byLow = low.compareTo(other.low);
            return byLow != 0 ? byLow : high.compareTo(other.high);
        }
    }

    /** A link and its in-flight messages, with one queue per direction and lane. */
    public final class Link {
        public final Pair pair;
        public final long number;
        private final List<ArrayDeque<PeerMessage>> queues = new ArrayList<>();
        private boolean closed;

        Link(Pair pair, long number) {
            this.pair = pair;
            this.number = number;
            for (int i = 0; i < 2 * LANES.size(); i++) {
                queues.add(new ArrayDeque<>());
            }
        }

        private ArrayDeque<PeerMessage> queue(PeerId from, PeerMessage.Lane lane) {
            return queues.get(2 * lane.ordinal() + (from.equals(pair.low) ? 0 : 1));
        }

        public void send(PeerId from, PeerMessage message) {
            queue(from, message.lane()).add(message);
        }

        private boolean deliverUnlessSilent(PeerId from, PeerMessage.Lane lane) {
            return !closed
                    && !queue(from, lane).isEmpty()
                    && !silent.test(from, pair.other(from))
                    && deliverOne(from, lane);
        }

        /** Delivers the first message of a lane; returns false if there is none. */
        public boolean deliverOne(PeerId from, PeerMessage.Lane lane) {
            PeerMessage message = loseOne(from, lane);
            if (message == null) {
                return false;
            }
            PeerId to = pair.other(from);
            if (!swallowed.test(to, message)) {
                host(to).handle(new Input.Received(from, number, message));
            }
            return true;
        }

        /** Drops and returns the first message of a lane; returns null if there is none. */
        public @Nullable PeerMessage loseOne(PeerId from, PeerMessage.Lane lane) {
            return queue(from, lane).poll();
        }
    }

    @SuppressWarnings("this-escape") // the hosts only store the reference; newer JDKs warn about it
    public BroadcastCluster(int peers, Maker maker) {
        this.maker = maker;
        ids = IntStream.rangeClosed(1, peers).mapToObj(PeerId::new).toList();
        founders = Set.copyOf(ids);
        ids.forEach(id -> hosts.put(id, new BroadcastHost(this, new Ensemble(id, ids))));
    }

    /** Runs until the ensemble is bootstrapped, has a leader and serves on all peers. */
    public void serve() {
        startAll();
        runUntil("all serve", this::allServe);
    }

    public AtomicBroadcast newBroadcast(Ensemble ensemble, RecoveredLog recovered, long freshId) {
        TreeSet<PeerId> founding = new TreeSet<>(founders);
        founding.retainAll(ensemble.peers());
        return maker.make(ensemble, recovered, founding, freshId);
    }

    int nextStartBits() {
        return ++startBits;
    }

    /** Called when a message is sent, so that a subclass can check it against the sender's disk. */
    protected void audit(BroadcastHost from, PeerMessage message) {}

    // ---- peers

    public BroadcastHost host(int id) {
        return host(new PeerId(id));
    }

    public BroadcastHost host(PeerId id) {
        return hosts.get(id);
    }

    public List<BroadcastHost> hosts() {
        return List.copyOf(hosts.values());
    }

    /** The serving leader with the highest epoch; fails if there is none. */
    public BroadcastHost leader() {
        return hosts().stream()
                .filter(host -> host.isUp() && host.isServing() && host.role() == Role.LEADING)
                .max((a, b) -> Long.compare(a.status().epoch(), b.status().epoch()))
                .orElseThrow(() -> new AssertionError("no leader: " + hosts()));
    }

    /** The non-leader with the lowest id. */
    public BroadcastHost follower() {
        return followers().get(0);
    }

    public List<BroadcastHost> followers() {
        BroadcastHost leader = leader();
        return hosts().stream().filter(host -> host != leader).toList();
    }

    public void startAll() {
        hosts().forEach(BroadcastHost::start);
        connectAll();
    }

    public void crash(BroadcastHost host) {
        for (PeerId other : ids) {
            closeLink(Pair.of(host.id(), other));
        }
        host.crash();
    }

    public void restart(BroadcastHost host) {
        host.start();
        connectAll();
    }

    public boolean allServe() {
        return hosts().stream().allMatch(host -> host.isUp() && host.isServing());
    }

    // ---- network

    public void connectAll() {
        for (PeerId a : ids) {
            for (PeerId b : ids) {
                if (a.compareTo(b) < 0) {
                    connect(Pair.of(a, b));
                }
            }
        }
    }

    private void connect(Pair pair) {
        if (cuts.contains(pair)
                || unreachable.test(pair)
                || links.containsKey(pair)
                || !host(pair.low).isUp()
                || !host(pair.high).isUp()
                || !host(pair.low).knows(pair.high)
                || !host(pair.high).knows(pair.low)) {
            return;
        }
        Link link = new Link(pair, ++linkNumber);
        links.put(pair, link);
        host(pair.low).handle(new Input.LinkUp(pair.high, link.number));
        host(pair.high).handle(new Input.LinkUp(pair.low, link.number));
    }

    public void cut(BroadcastHost a, BroadcastHost b) {
        Pair pair = Pair.of(a.id(), b.id());
        cuts.add(pair);
        closeLink(pair);
    }

    /** Cuts a peer off from all others. */
    public void isolate(BroadcastHost host) {
        isolate(host, other -> true);
    }

    /** Cuts a peer off from the selected peers. */
    public void isolate(BroadcastHost host, Predicate<PeerId> from) {
        hosts().stream().filter(other -> other != host && from.test(other.id())).forEach(other -> cut(host, other));
    }

    public void heal(BroadcastHost a, BroadcastHost b) {
        cuts.remove(Pair.of(a.id(), b.id()));
        connectAll();
    }

    public void healAll() {
        cuts.clear();
        connectAll();
    }

    /** Drops the link's in-flight messages and notifies both ends immediately. */
    public void closeLink(Pair pair) {
        Link link = links.remove(pair);
        if (link != null) {
            link.closed = true;
            host(pair.low).handle(new Input.LinkDown(pair.high, link.number));
            host(pair.high).handle(new Input.LinkDown(pair.low, link.number));
        }
    }

    /**
     * Ends a link as a power failure at one end does, without a word to the other.
     *
     * @return lets the surviving end notice
     */
    public Runnable dropLink(PeerId survivor, PeerId failed) {
        Link link = links.remove(Pair.of(survivor, failed));
        link.closed = true;
        return () -> host(survivor).handle(new Input.LinkDown(failed, link.number));
    }

    public void closeLink(PeerId a, PeerId b, long number) {
        if (isOpen(a, b, number)) {
            closeLink(Pair.of(a, b));
        }
    }

    public boolean isOpen(PeerId a, PeerId b, long number) {
        Link link = links.get(Pair.of(a, b));
        return link != null && link.number == number;
    }

    public void transmit(PeerId from, PeerId to, long number, PeerMessage message) {
        if (isOpen(from, to, number)) {
            observer.left(from, to, message);
            links.get(Pair.of(from, to)).send(from, message);
        }
    }

    /** Returns null if the peers are not connected. */
    public @Nullable Link link(PeerId a, PeerId b) {
        return links.get(Pair.of(a, b));
    }

    public List<Link> links() {
        return List.copyOf(links.values());
    }

    // ---- time

    /** Delivers all in-flight messages and completes all writes to disks that are not held. */
    public void settle() {
        for (int steps = 0; steps < SETTLE_STEPS_MAX; steps++) {
            if (!settleOnce()) {
                return;
            }
        }
        throw new AssertionError("does not settle: " + hosts());
    }

    /** Takes one step of settling, chosen at random. The step may find nothing to do. */
    public void stir(RandomGenerator random) {
        List<Link> open = links();
        if (open.isEmpty() || random.nextInt(4) == 0) {
            BroadcastHost host = host(ids.get(random.nextInt(ids.size())));
            host.persistOne();
            host.transferOne();
        } else {
            Link link = open.get(random.nextInt(open.size()));
            link.deliverUnlessSilent(
                    random.nextBoolean() ? link.pair.low : link.pair.high, LANES.get(random.nextInt(LANES.size())));
        }
    }

    private boolean settleOnce() {
        boolean moved = false;
        for (BroadcastHost host : hosts()) {
            moved |= host.persistOne();
            moved |= host.transferOne();
        }
        for (Link link : links()) {
            for (PeerMessage.Lane lane : LANES) {
                moved |= link.deliverUnlessSilent(link.pair.low, lane);
                moved |= link.deliverUnlessSilent(link.pair.high, lane);
            }
        }
        return moved;
    }

    /** Ticks every peer whose clock runs, reconnects broken links and settles. */
    public void tick() {
        tickWithoutSettling();
        settle();
    }

    public void tickWithoutSettling() {
        hosts().stream().filter(host -> !host.clockHeld).forEach(host -> host.handle(new Input.Tick()));
        connectAll();
    }

    public void ticks(int count) {
        for (int i = 0; i < count; i++) {
            tick();
        }
    }

    public void runUntil(String goal, BooleanSupplier reached) {
        settle();
        for (int ticks = 0; ticks < 400; ticks++) {
            if (reached.getAsBoolean()) {
                return;
            }
            tick();
        }
        throw new AssertionError("not within 400 ticks: " + goal + "; " + hosts());
    }

    // ---- proposals and checks

    /** Proposes at the leader without delivering any messages. */
    public Zxid propose(String payload) {
        return leader().propose(payload);
    }

    /** Proposes at the leader and runs until all peers have delivered the entry. */
    public Zxid commit(String payload) {
        Zxid zxid = propose(payload);
        settle();
        return zxid;
    }

    public List<ReplicatedEntry> canonical() {
        return canonical;
    }

    /** Checks that the n-th delivery is the same on every peer. */
    public void delivered(BroadcastHost host, int index, ReplicatedEntry entry) {
        if (!hasOneHistory) {
            return;
        }
        if (index == canonical.size()) {
            canonical.add(entry);
        }
        ReplicatedEntry elsewhere = canonical.get(index);
        if (elsewhere.chain() != entry.chain()) {
            throw new AssertionError(
                    "delivery " + index + " of peer " + host.id() + " is " + entry + ", elsewhere " + elsewhere);
        }
    }

    public void leads(BroadcastHost host, long epoch) {
        PeerId before = establishedLeaders.putIfAbsent(epoch, host.id());
        if (hasOneHistory && before != null && !before.equals(host.id())) {
            throw new AssertionError("peers " + before + " and " + host.id() + " both led epoch " + epoch);
        }
    }

    /** Whether every peer has delivered every entry that any peer has. */
    public boolean allDelivered() {
        return hosts().stream().allMatch(host -> host.isUp() && host.applied().size() == canonical.size());
    }

    public static byte[] bytes(String payload) {
        return payload.getBytes(StandardCharsets.UTF_8);
    }
}
