package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Peers, normally three, in separate local processes. They use Zab unless {@code -Dfault.consensus} names another algorithm. */
final class ProcessEnsemble implements AutoCloseable {

    static final String CONSENSUS = System.getProperty("fault.consensus", "zab");

    final List<ServerProcess> peers = new ArrayList<>();

    /** A proxied link between two peers. The peer with the higher id dials. */
    private record Link(int dialling, int dialled, FaultyProxy proxy) {}

    private final List<Link> links = new ArrayList<>();
    private final List<Integer> ports;

    /** @param more additional flags for each peer */
    ProcessEnsemble(Path directory, String... more) {
        this(false, CONSENSUS, directory, more);
        started(peer -> {});
    }

    /** @param consensus the algorithm's name, as given on the command line */
    static ProcessEnsemble of(String consensus, Path directory, String... more) {
        return new ProcessEnsemble(false, consensus, directory, more).started(peer -> {});
    }

    /** Creates the ensemble without starting it. */
    static ProcessEnsemble prepared(Path directory, String... more) {
        return new ProcessEnsemble(false, CONSENSUS, directory, more);
    }

    /** Creates an ensemble with the given algorithm without starting it. */
    static ProcessEnsemble prepared(String consensus, Path directory, String... more) {
        return new ProcessEnsemble(false, consensus, directory, more);
    }

    /**
     * Starts all peers.
     *
     * @param before applied to each peer before it starts
     */
    ProcessEnsemble started(Consumer<ServerProcess> before) {
        peers.forEach(before);
        peers.forEach(ServerProcess::start);
        return this;
    }

    private ProcessEnsemble(boolean proxies, String consensus, Path directory, String... more) {
        this(3, proxies, consensus, directory, more);
    }

    private ProcessEnsemble(int size, boolean proxies, String consensus, Path directory, String... more) {
        List<String> flags = new ArrayList<>(List.of(more));
        flags.addAll(List.of("--consensus", consensus));
        ports = TestPorts.take(2 * size);
        for (int id = 1; id <= size; id++) {
            StringBuilder ensemble = new StringBuilder();
            for (int other = 1; other <= size; other++) {
                int port = ports.get(other - 1);
                if (proxies && other < id) {
                    FaultyProxy proxy = new FaultyProxy(port);
                    links.add(new Link(id, other, proxy));
                    port = proxy.port();
                }
                ensemble.append(other == 1 ? "" : ",")
                        .append(other + "=127.0.0.1:" + port + ":" + ports.get(size + other - 1));
            }
            peers.add(new ServerProcess(
                    id, ensemble.toString(), "127.0.0.1:" + ports.get(size + id - 1), directory, flags));
        }
    }

    /** Returns a view of the peers that run on the first three machines. The machines own their processes and ports. */
    static ProcessEnsemble on(Machines machines) {
        return new ProcessEnsemble(machines);
    }

    private ProcessEnsemble(Machines machines) {
        ports = List.of();
        peers.addAll(machines.peers(1, 2, 3));
        machines.cables().forEach(cable -> links.add(new Link(cable.from().number, cable.to().number, cable.proxy())));
    }

    static ProcessEnsemble ofSize(int size, Path directory, String... more) {
        return new ProcessEnsemble(size, false, CONSENSUS, directory, more).started(peer -> {});
    }

    /** Creates an ensemble with a proxy on every link between peers. */
    static ProcessEnsemble behindProxies(Path directory, String... more) {
        return new ProcessEnsemble(true, CONSENSUS, directory, more).started(peer -> {});
    }

    static ProcessEnsemble behindProxies(int size, String consensus, Path directory, String... more) {
        return new ProcessEnsemble(size, true, consensus, directory, more).started(peer -> {});
    }

    /** The proxies on the links of that peer. */
    List<FaultyProxy> linksOf(ServerProcess peer) {
        return links.stream()
                .filter(link -> link.dialling() == peer.id || link.dialled() == peer.id)
                .map(Link::proxy)
                .toList();
    }

    /** Whether the peer is the dialling side of the proxy. */
    boolean dials(ServerProcess peer, FaultyProxy proxy) {
        return links.stream().anyMatch(link -> link.proxy() == proxy && link.dialling() == peer.id);
    }

    /** Heals all links. */
    void heal() {
        links.forEach(link -> link.proxy().heal());
    }

    String[] addresses() {
        return peers.stream().map(peer -> peer.clientAddress).toArray(String[]::new);
    }

    ServerProcess peer(int id) {
        return peers.get(id - 1);
    }

    /** Waits until all peers serve. None may exit in the meantime. */
    void awaitServing() {
        peers.forEach(peer -> awaitServing(peer, peers));
    }

    void awaitServing(ServerProcess peer) {
        awaitServing(peer, List.of(peer));
    }

    private void awaitServing(ServerProcess peer, List<ServerProcess> running) {
        await("peer " + peer.id + " serves", () -> {
            running.forEach(ProcessEnsemble::checkThatItRuns);
            return status(peer).filter(ServerReply.Status::serving).isPresent();
        });
    }

    private static void checkThatItRuns(ServerProcess peer) {
        if (!peer.isAlive()) {
            throw new AssertionError("peer " + peer.id + " ended by itself:\n" + peer.output());
        }
    }

    private void await(String what, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(SOON)
                    .pollInterval(
                            Duration.ofMillis(150)) // each poll connects a client, and competes with starting peers
                    .until(condition);
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(late.getMessage() + saidByAll(), late);
        }
    }

    private String saidByAll() {
        StringBuilder said = new StringBuilder();
        for (ServerProcess peer : peers) {
            said.append(
                    "\npeer " + peer.id + " at " + peer.clientAddress + ", " + status(peer) + ":\n" + peer.output());
        }
        return said.toString();
    }

    ServerProcess awaitLeader() {
        ServerProcess[] leader = new ServerProcess[1];
        await("a leader", () -> {
            for (ServerProcess peer : peers) {
                if (status(peer)
                        .filter(s -> s.serving() && s.role().equals("LEADING"))
                        .isPresent()) {
                    leader[0] = peer;
                    return true;
                }
            }
            return false;
        });
        return leader[0];
    }

    /** Returns the peer's status, or empty if it does not respond. */
    Optional<ServerReply.Status> status(ServerProcess peer) {
        return peer.status();
    }

    /** Connects a sessionless client to this peer only. */
    FluxkeeperClient connectTo(ServerProcess peer) {
        return peer.connect();
    }

    @Override
    public void close() {
        peers.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
        links.forEach(link -> link.proxy().close());
        TestPorts.giveBack(ports);
    }
}
