package io.fluxkeeper.samples.systems;

import static io.fluxkeeper.samples.systems.Story.check;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.samples.processes.ChildProcess;
import io.fluxkeeper.samples.processes.LocalEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Three Fluxkeeper peers that stand in for a system's ZooKeeper ensemble, plus a native client to inspect them. */
public final class Peers implements AutoCloseable {
    public static final int COUNT = 3;

    /**
     * The peers' JVM options. The optimising compiler is disabled, because short-lived processes start faster without
     * it.
     */
    static final List<String> JVM_OPTIONS = List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    /**
     * The time allowed for a leader election. An election delays session expiry, because the new leader restarts every
     * session's timeout.
     */
    static final Duration ELECTION_TIME = Duration.ofSeconds(5);

    private final Story story;
    private final LocalEnsemble ensemble;
    private final FluxkeeperClient client;

    private Peers(Story story, LocalEnsemble ensemble, FluxkeeperClient client) {
        this.story = story;
        this.ensemble = ensemble;
        this.client = client;
    }

    /**
     * Starts the peers.
     *
     * @param name the prefix of the temporary directory's name
     */
    public static Peers start(Story story, String name) throws IOException, InterruptedException {
        story.say("Starting three Fluxkeeper peers ...");
        LocalEnsemble ensemble = LocalEnsemble.start(name, COUNT, JVM_OPTIONS, List.of());
        FluxkeeperClient client = value(FluxkeeperClient.builder()
                .addresses(ensemble.addresses().toArray(String[]::new))
                .connect());
        Peers peers = new Peers(story, ensemble, client);
        story.say(
                "Peer %s leads. ZooKeeper clients connect to %s.",
                peers.leader().peer(), peers.connectString());
        return peers;
    }

    /** The ZooKeeper connect string to give to Kafka, HBase or whichever system the sample runs. */
    public String connectString() {
        return String.join(",", ensemble.zooKeeperAddresses());
    }

    /** Reads a subtree through the native protocol. */
    public Subtree subtree(String path) {
        return Subtree.read(client, path);
    }

    private void killLeader() throws InterruptedException {
        ServerReply.Status leader = leader();
        ChildProcess victim = ensemble.peer(leader.peer().value());
        story.say("Killing the Fluxkeeper leader, peer %s, with SIGKILL ...", leader.peer());
        victim.kill();
        story.say("Peer %s leads now.", leader().peer());
    }

    /**
     * Kills the leader and checks that the system's sessions survive. Waits long enough for a lost session to expire,
     * then verifies that all ephemeral znodes are unchanged.
     *
     * @param path the root of the subtree to check
     * @return the paths of the ephemeral znodes
     */
    public Set<String> killLeader(String path, Duration sessionTimeout) throws InterruptedException {
        Map<String, Subtree.Kept> kept = subtree(path).ephemerals();
        check(!kept.isEmpty(), "cannot check that sessions survive: there is no ephemeral znode below %s", path);
        killLeader();
        Thread.sleep(sessionTimeout.plus(ELECTION_TIME).toMillis());
        Map<String, Subtree.Kept> now = subtree(path).ephemerals();
        check(now.equals(kept), "sessions were lost: before %s, now %s", kept, now);
        return kept.keySet();
    }

    /** Polls the peers until one reports that it is the leader, and returns its status. */
    private ServerReply.Status leader() {
        return value(client.admin()
                .statusOfAllPeers()
                .mapNotNull(PeerStatus::status)
                .filter(status -> status.role().equals("LEADING"))
                .next()
                .switchIfEmpty(Mono.error(() -> new IllegalStateException("no peer is the leader")))
                .retryWhen(Retry.fixedDelay(TIMEOUT.dividedBy(POLL_INTERVAL), POLL_INTERVAL)));
    }

    static <T> T value(Mono<T> mono) {
        T value = mono.block(TIMEOUT);
        if (value == null) {
            throw new IllegalStateException("the Fluxkeeper request completed without a result");
        }
        return value;
    }

    @Override
    public void close() throws IOException, InterruptedException {
        client.close().block(TIMEOUT);
        ensemble.close();
    }
}
