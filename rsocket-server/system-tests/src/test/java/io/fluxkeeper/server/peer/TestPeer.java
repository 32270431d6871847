package io.fluxkeeper.server.peer;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.state.LocalState;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.link.HostsFile;
import io.fluxkeeper.server.loop.BlobTasks;
import io.fluxkeeper.server.loop.PeerMeters;
import io.fluxkeeper.server.tls.PeerTls;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** One peer's links, with a mailbox and a store that tests can inspect. */
final class TestPeer implements AutoCloseable {

    /** Fast retries, and timeouts that are generous enough for a loaded machine. */
    static final PeerLinksConfig.Timing TIMING = timing(Duration.ofSeconds(15), Duration.ofMinutes(1));

    static PeerLinksConfig.Timing timing(Duration connectTimeout, Duration stateTransferMax) {
        return new PeerLinksConfig.Timing(
                connectTimeout,
                Duration.ofMillis(5),
                Duration.ofMillis(100),
                Duration.ofMillis(50),
                Duration.ofSeconds(1),
                Duration.ofSeconds(15),
                stateTransferMax);
    }

    static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(SOON);
    }

    final int id;
    final TestMailbox mailbox = new TestMailbox();
    final TestStores stores = new TestStores();
    final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    final Options options;
    /** The reasons given when a majority rejected this peer as a member. */
    final Queue<String> outvoted = new ConcurrentLinkedQueue<>();

    private final LoopResources loops;
    private PeerLinks links;

    /** Settings that a test can override. */
    static final class Options {
        long incarnation = 1;
        long ensembleId = 7;
        String consensus = "zab";
        int peers = 3;
        PeerLinksConfig.Timing timing = TIMING;
        PeerLinksConfig.Bounds bounds = PeerLinksConfig.Bounds.DEFAULT;
        HostsFile hosts = HostsFile.ofSystem();
        PeerTls tls = PeerTls.OFF;
    }

    TestPeer(int id, LoopResources loops, Options options) {
        this.id = id;
        this.loops = loops;
        this.options = options;
    }

    /** Starts the peer. It looks up peers with lower ids in {@code addresses}, and adds its own address. */
    TestPeer start(Map<Integer, InetSocketAddress> addresses) {
        TreeMap<PeerId, InetSocketAddress> known = new TreeMap<>();
        addresses.forEach((peer, address) -> known.put(new PeerId(peer), address));
        List<PeerId> peers =
                IntStream.rangeClosed(1, options.peers).mapToObj(PeerId::new).toList();
        PeerLinksConfig config = new PeerLinksConfig(
                new Ensemble(new PeerId(id), peers),
                options.incarnation,
                options.consensus,
                addresses.getOrDefault(id, new InetSocketAddress("127.0.0.1", 0)),
                known,
                options.timing,
                options.bounds,
                options.hosts,
                options.tls);
        links = new PeerLinks(
                config,
                new ForeignPeers(config.ensemble(), () -> options.ensembleId, outvoted::add),
                TestMessage.codec(),
                mailbox,
                stores,
                new NoValues(),
                request -> Mono.empty(),
                request -> Mono.empty(),
                local -> new TestLoader(),
                loops,
                new PeerMeters(registry, id));
        addresses.put(id, links.start().block(SOON));
        return this;
    }

    static Map<Integer, InetSocketAddress> addresses() {
        return new ConcurrentHashMap<>();
    }

    PeerLinks links() {
        return links;
    }

    /** Returns how often this peer has dialled the given peer. */
    double dials(int to) {
        return registry.get("fluxkeeper.peer.dials")
                .tag("remote", Integer.toString(to))
                .counter()
                .count();
    }

    void send(int to, PeerMessage... messages) {
        sendBy(mailbox.upLink(to), to, messages);
    }

    void sendBy(long link, int to, PeerMessage... messages) {
        links.send(new ReplicaEffect.SendFrame(new PeerId(to), link, messages[0].lane(), List.of(messages)));
    }

    void transfer(Effect.SnapshotStep step) {
        links.stateTransfer(new ReplicaEffect.StateTransfer(step, LocalState.NONE));
    }

    @Override
    public void close() {
        links.stop().block(SOON);
        options.tls.close();
        stores.close();
    }

    /** Digests the rows as the test store does, in place of a real state machine. */
    private static final class TestLoader implements StateMachine.Loader {
        private final SortedMap<String, byte[]> rows = new TreeMap<>();

        @Override
        public void accept(StateTable table, String key, byte[] value) {
            rows.put(key, value);
        }

        @Override
        public StateMachine finish(StateMeta meta) throws DamagedStateException {
            if (TestStores.digest(rows) != meta.digest()) {
                throw new DamagedStateException("the digest is another");
            }
            return new StateMachine();
        }
    }

    /** These peers have no large values. */
    private static final class NoValues implements BlobTasks {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public byte[] readForPeer(BlobRef name) {
            return null;
        }

        @Override
        public BlobWriter writer() {
            throw new UnsupportedOperationException("nothing is damaged here");
        }
    }
}
