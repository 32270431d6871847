package io.fluxkeeper.testing;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.EmbeddedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * A JUnit 5 extension that runs an ensemble in the test's JVM. In a static field it provides one ensemble for the class
 * and its nested classes; otherwise each test gets a new one. Clients are closed after the test that created them, or
 * after the class if {@code @BeforeAll} created them; their znodes remain until the ensemble stops. Peers that a test
 * kills are restarted for the next test. Tests may run concurrently, but killing a peer affects all of them. All
 * methods block.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(3);
 *
 * @Test
 * void keepsWorkingWithoutItsLeader() {
 *     FluxkeeperClient client = fluxkeeper.client();
 *     fluxkeeper.killLeader();
 *     …
 * }
 * }</pre>
 */
public final class FluxkeeperExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** The timeout of every blocking call; a hang fails the test. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final int peers;

    /** The open clients, each with the test or class that created it. */
    private final Map<FluxkeeperClient, Owned> clients = new ConcurrentHashMap<>();

    /** The innermost test or test class that is running on this thread. A new thread inherits its parent's value. */
    private static final InheritableThreadLocal<@Nullable Scope> CURRENT = new InheritableThreadLocal<>();

    /** The number of test classes and tests in progress. The ensemble stops when this number drops to zero. */
    private int scopes;

    /**
     * For each killed peer, the test or test class that killed it. The extension does not restart the peer
     * automatically until that test or class has ended.
     */
    private final Map<PeerId, Scope> killers = new ConcurrentHashMap<>();

    private volatile @Nullable EmbeddedEnsemble ensemble;

    private record Owned(ClientProxy route, @Nullable Scope owner) {}

    /**
     * A test or test class in progress.
     *
     * @param outer the enclosing scope; null for the outermost class, or for a test with its own ensemble
     */
    private record Scope(String id, @Nullable Scope outer) {}

    private FluxkeeperExtension(int peers) {
        this.peers = peers;
    }

    /**
     * Creates an extension with the given number of peers.
     *
     * @param count the number of peers: 3 for an ensemble that survives the loss of its leader, 1 for the fastest
     *     startup
     */
    public static FluxkeeperExtension peers(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("an ensemble must have 1 peer or more, not " + count);
        }
        return new FluxkeeperExtension(count);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave(context);
    }

    /**
     * Prepares the ensemble for a test or test class. This method is synchronized, so that concurrent tests wait until
     * the ensemble has started.
     */
    private synchronized void enter(ExtensionContext context) {
        if (scopes == 0) {
            start();
        } else {
            restart(peer -> !killers.containsKey(peer));
        }
        scopes++;
        CURRENT.set(new Scope(context.getUniqueId(), CURRENT.get()));
    }

    private void leave(ExtensionContext context) {
        String id = context.getUniqueId();
        closeAll(owner -> owner != null && owner.id().equals(id));
        killers.values().removeIf(killer -> killer.id().equals(id));
        Scope ended = CURRENT.get();
        if (ended != null) {
            CURRENT.set(ended.outer());
        }
        synchronized (this) {
            if (scopes > 0 && --scopes == 0) { // scopes is already 0 if the ensemble failed to start
                closeAll(owner -> true);
                stop();
            }
        }
    }

    private void closeAll(Predicate<@Nullable Scope> owners) {
        List<FluxkeeperClient> toClose = clients.entrySet().stream()
                .filter(client -> owners.test(client.getValue().owner()))
                .map(Map.Entry::getKey)
                .toList();
        if (!toClose.isEmpty() && !hasMajority()) {
            restartKilled(); // restore the quorum first, or closing the sessions would time out
        }
        toClose.forEach(this::close);
    }

    private void start() {
        EmbeddedEnsemble started =
                EmbeddedEnsemble.start(peers).blockOptional(TIMEOUT).orElseThrow();
        ensemble = started;
        started.ready().block(TIMEOUT);
    }

    private void stop() {
        EmbeddedEnsemble toClose = ensemble;
        if (toClose != null) {
            ensemble = null;
            toClose.close().block(TIMEOUT);
        }
    }

    /** Returns the underlying ensemble, for operations that this extension does not offer. */
    public EmbeddedEnsemble ensemble() {
        EmbeddedEnsemble running = ensemble;
        if (running == null) {
            throw new IllegalStateException(
                    "the ensemble runs only during a test: annotate the field with @RegisterExtension");
        }
        return running;
    }

    /** Connects a new client that has a session timeout of two seconds and replaces expired sessions. */
    public FluxkeeperClient client() {
        return client(SESSION_TIMEOUT);
    }

    /** Like {@link #client()}, with a session timeout of 1 to 60 seconds. */
    public FluxkeeperClient client(Duration sessionTimeout) {
        requireMajority();
        ClientProxy route = new ClientProxy(ensemble()::addresses, TIMEOUT);
        try {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(route.addresses())
                    .givenAddressesOnly()
                    .sessionTimeout(sessionTimeout)
                    .requestTimeout(TIMEOUT)
                    .connect()
                    .blockOptional(TIMEOUT)
                    .orElseThrow();
            clients.put(client, new Owned(route, CURRENT.get()));
            return client;
        } catch (RuntimeException failed) {
            route.close();
            throw failed;
        }
    }

    /** Fails fast without a quorum, instead of letting a client time out. */
    private void requireMajority() {
        if (!hasMajority()) {
            int all = ensemble().peers().size();
            throw new IllegalStateException((all - running()) + " of " + all
                    + " peers have been killed, so the ensemble has no quorum; call restartKilled() first");
        }
    }

    private boolean hasMajority() {
        return running() > ensemble().peers().size() / 2;
    }

    private long running() {
        return ensemble().peers().stream()
                .filter(peer -> ensemble().peer(peer).isPresent())
                .count();
    }

    /** Closes a client before its test ends. */
    public void close(FluxkeeperClient client) {
        ClientProxy route = route(client);
        clients.remove(client);
        route.heal();
        client.close().block(TIMEOUT);
        route.close();
    }

    /** Kills the leader as if it had crashed. Waits for a new leader if a quorum remains. */
    public void killLeader() {
        PeerId leader = awaitLeader();
        Scope killer = CURRENT.get();
        if (killer != null) {
            killers.put(leader, killer);
        }
        ensemble().kill(leader).block(TIMEOUT);
        if (hasMajority()) {
            awaitLeader();
        }
    }

    private PeerId awaitLeader() {
        return Mono.defer(() -> Mono.justOrEmpty(ensemble().leader()))
                .repeatWhenEmpty(times -> times.delayElements(POLL_INTERVAL))
                .blockOptional(TIMEOUT)
                .orElseThrow();
    }

    /** Adds a peer and waits until it is a voter. The peer remains for the later tests of the class. */
    public PeerId addPeer() {
        requireMajority();
        return ensemble().add().blockOptional(TIMEOUT).orElseThrow();
    }

    /** Removes a peer, running or killed, from the ensemble, and waits until it is no longer a voter. */
    public void removePeer(PeerId peer) {
        requireMajority();
        ensemble().remove(peer).block(TIMEOUT);
        killers.remove(peer);
    }

    /** Restarts the killed peers with their existing data, and waits until they serve. */
    public synchronized void restartKilled() {
        restart(peer -> true);
        killers.clear();
    }

    private void restart(Predicate<PeerId> wanted) {
        List<PeerId> killed = ensemble().peers().stream()
                .filter(peer -> ensemble().peer(peer).isEmpty())
                .filter(wanted)
                .toList();
        if (!killed.isEmpty()) {
            Flux.fromIterable(killed)
                    .flatMap(peer -> ensemble().start(peer).retryWhen(Retry.fixedDelay(10, POLL_INTERVAL)))
                    .then(ensemble().ready())
                    .block(TIMEOUT);
        }
    }

    /** Partitions the client from all peers until {@link #reconnect}. */
    public void cutOff(FluxkeeperClient client) {
        route(client).cut();
    }

    /** Ends the partition that {@link #cutOff} started. */
    public void reconnect(FluxkeeperClient client) {
        route(client).heal();
    }

    /**
     * Partitions the client until its session expires, then reconnects it and waits for its new session. This takes as
     * long as the session timeout, and temporarily creates one znode under the root.
     */
    public void expireSession(FluxkeeperClient client) {
        SessionId before = session(client, null);
        String witness = "/session-" + before;
        client.inSession(before)
                .raw()
                .create(witness, null, CreateMode.EPHEMERAL)
                .block(TIMEOUT);
        FluxkeeperClient observer = client();
        cutOff(client);
        observer.observe(ObserveSpec.znode(witness))
                .takeUntil(event -> event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED)
                .blockLast(TIMEOUT);
        close(observer);
        reconnect(client);
        session(client, before);
    }

    /** Waits until the client has a session other than {@code before}, and returns it. */
    private static SessionId session(FluxkeeperClient client, @Nullable SessionId before) {
        return client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .map(SessionEvent::session)
                .filter(session -> !session.equals(before))
                .next()
                .blockOptional(TIMEOUT)
                .orElseThrow();
    }

    private ClientProxy route(FluxkeeperClient client) {
        Owned owned = clients.get(client);
        if (owned == null) {
            throw new IllegalArgumentException("the client is closed, or was not created by this extension");
        }
        return owned.route();
    }
}
