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
 * An ensemble for tests, in their own process: as a static field one for all tests of the class and of those nested in it, else a
 * new one for each test. Clients are closed after the test that made them, or after the class if {@code @BeforeAll} did; their znodes
 * stay as long as the ensemble. Peers that a test has killed run again in the next one. Tests may run at the same time, though those
 * that kill peers do so to all. Its methods block.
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
    /** Nothing here is waited for longer: what hangs is a failure. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(20);

    private final int peers;

    /** Each with the class or test that made it. */
    private final Map<FluxkeeperClient, Owned> clients = new ConcurrentHashMap<>();

    /** The innermost class or test that is executed on a thread, or on the one that has started it. */
    private static final InheritableThreadLocal<@Nullable Scope> CURRENT = new InheritableThreadLocal<>();

    /** Classes and tests under way; the ensemble is there as long as any of them. */
    private int scopes;

    /** Who has killed which peer, and may want it dead until it is over. */
    private final Map<PeerId, Scope> killers = new ConcurrentHashMap<>();

    private volatile @Nullable EmbeddedEnsemble ensemble;

    private record Owned(Route route, @Nullable Scope owner) {}

    /** @param outer which goes on when this one is over; null for the outermost class, or for a test with an ensemble of its own */
    private record Scope(String id, @Nullable Scope outer) {}

    private FluxkeeperExtension(int peers) {
        this.peers = peers;
    }

    /** @param count 3 for an ensemble that survives the death of its leader, 1 for one that starts quickest */
    public static FluxkeeperExtension peers(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("an ensemble has 1 peer or more, not " + count);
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

    /** Those that come at the same time wait for the one that starts the ensemble. */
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
        Scope over = CURRENT.get();
        if (over != null) {
            CURRENT.set(over.outer());
        }
        synchronized (this) {
            if (scopes > 0 && --scopes == 0) { // it is 0 before if the ensemble did not start
                closeAll(owner -> true);
                stop();
            }
        }
    }

    private void closeAll(Predicate<@Nullable Scope> owners) {
        List<FluxkeeperClient> over = clients.entrySet().stream()
                .filter(client -> owners.test(client.getValue().owner()))
                .map(Map.Entry::getKey)
                .toList();
        if (!over.isEmpty() && !hasMajority()) {
            restartKilled(); // or their sessions could not end, and each would wait for that in vain
        }
        over.forEach(this::close);
    }

    private void start() {
        EmbeddedEnsemble started =
                EmbeddedEnsemble.start(peers).blockOptional(PATIENCE).orElseThrow();
        ensemble = started;
        started.ready().block(PATIENCE);
    }

    private void stop() {
        EmbeddedEnsemble over = ensemble;
        if (over != null) {
            ensemble = null;
            over.close().block(PATIENCE);
        }
    }

    /** For everything that has no method here. */
    public EmbeddedEnsemble ensemble() {
        EmbeddedEnsemble running = ensemble;
        if (running == null) {
            throw new IllegalStateException(
                    "no ensemble runs outside a test: annotate the field with @RegisterExtension");
        }
        return running;
    }

    /** A new lasting client, with a session that ends two seconds after it was last heard. */
    public FluxkeeperClient client() {
        return client(SESSION_TIMEOUT);
    }

    /** A new lasting client, with a session timeout of 1 to 60 seconds. */
    public FluxkeeperClient client(Duration sessionTimeout) {
        requireMajority();
        Route route = new Route(ensemble()::addresses, PATIENCE);
        try {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(route.addresses())
                    .givenAddressesOnly()
                    .sessionTimeout(sessionTimeout)
                    .requestTimeout(PATIENCE)
                    .lasting()
                    .connect()
                    .blockOptional(PATIENCE)
                    .orElseThrow();
            clients.put(client, new Owned(route, CURRENT.get()));
            return client;
        } catch (RuntimeException failed) {
            route.close();
            throw failed;
        }
    }

    /** Without it a client would wait in vain. */
    private void requireMajority() {
        if (!hasMajority()) {
            int all = ensemble().peers().size();
            throw new IllegalStateException((all - running()) + " of " + all
                    + " peers are killed, and without a majority no client can connect: call restartKilled() first");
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
        Route route = route(client);
        clients.remove(client);
        route.heal();
        client.close().block(PATIENCE);
        route.close();
    }

    /** Kills the leader as a crash would, and returns when another peer leads, if enough are left. */
    public void killLeader() {
        PeerId leader = awaitLeader();
        Scope killer = CURRENT.get();
        if (killer != null) {
            killers.put(leader, killer);
        }
        ensemble().kill(leader).block(PATIENCE);
        if (hasMajority()) {
            awaitLeader();
        }
    }

    private PeerId awaitLeader() {
        return Mono.defer(() -> Mono.justOrEmpty(ensemble().leader()))
                .repeatWhenEmpty(times -> times.delayElements(LOOK))
                .blockOptional(PATIENCE)
                .orElseThrow();
    }

    /** Adds a peer, which stays for the later tests of the class, and returns when it votes. */
    public PeerId addPeer() {
        requireMajority();
        return ensemble().add().blockOptional(PATIENCE).orElseThrow();
    }

    /** Removes a peer for good, whether it runs or was killed, and returns when the others decide without it. */
    public void removePeer(PeerId peer) {
        requireMajority();
        ensemble().remove(peer).block(PATIENCE);
        killers.remove(peer);
    }

    /** Starts the peers that were killed, with the data they had, and returns when they serve. */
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
                    .flatMap(peer -> ensemble().start(peer).retryWhen(Retry.fixedDelay(10, LOOK)))
                    .then(ensemble().ready())
                    .block(PATIENCE);
        }
    }

    /** Breaks the client's connection; until {@link #reconnect} it reaches no peer. */
    public void cutOff(FluxkeeperClient client) {
        route(client).cut();
    }

    /** Lets a client that was cut off through again. */
    public void reconnect(FluxkeeperClient client) {
        route(client).heal();
    }

    /**
     * Cuts the client off until the service has ended its session, and lets it through again. Returns when the client has its
     * next session; takes as long as its session timeout. Meanwhile there is one more znode below the root.
     */
    public void expireSession(FluxkeeperClient client) {
        SessionId before = session(client, null);
        String witness = "/session-" + before;
        client.inSession(before).create(witness, null, CreateMode.EPHEMERAL).block(PATIENCE);
        FluxkeeperClient observer = client();
        cutOff(client);
        observer.observe(ObserveSpec.znode(witness))
                .takeUntil(event -> event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED)
                .blockLast(PATIENCE);
        close(observer);
        reconnect(client);
        session(client, before);
    }

    /** The client's session, as soon as it is another one than that. */
    private static SessionId session(FluxkeeperClient client, @Nullable SessionId before) {
        return client.sessionEvents()
                .ofType(SessionEvent.Opened.class)
                .map(SessionEvent::session)
                .filter(session -> !session.equals(before))
                .next()
                .blockOptional(PATIENCE)
                .orElseThrow();
    }

    private Route route(FluxkeeperClient client) {
        Owned owned = clients.get(client);
        if (owned == null) {
            throw new IllegalArgumentException("not a client of this extension, or closed already");
        }
        return owned.route();
    }
}
