package io.fluxkeeper.server;

import io.fluxkeeper.client.EnsembleMembers;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.config.PeerAddress;
import io.fluxkeeper.server.front.Operators;
import io.fluxkeeper.server.runtime.PeerAssembly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * An ensemble in this process, for an application's tests: real peers on free ports of 127.0.0.1. Their temporary data
 * directories are kept while a peer is stopped, and deleted with the ensemble.
 *
 * <pre>{@code
 * EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3).block();
 * ensemble.ready().block();
 * … ensemble.addresses() … ensemble.kill(ensemble.leader().get()).block() …
 * ensemble.close().block();
 * }</pre>
 */
public final class EmbeddedEnsemble {
    private static final int START_TRIES = 5;

    /** The poll interval during a membership change. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private static final int CHANGE_POLLS_MAX = 3_000;

    private final ConcurrentSkipListMap<PeerId, PeerAddress> members = new ConcurrentSkipListMap<>();
    private final Queue<Integer> ports = new ConcurrentLinkedQueue<>();
    private final TemporaryDirectory directory;
    private final Consumer<FluxkeeperServer.Builder> settings;
    /** The running peers. Updated and read on any thread. */
    private final ConcurrentSkipListMap<PeerId, FluxkeeperServer> running = new ConcurrentSkipListMap<>();

    private EmbeddedEnsemble(int count, Consumer<FluxkeeperServer.Builder> settings) throws IOException {
        this.settings = settings;
        directory = TemporaryDirectory.create();
        for (int id = 1; id <= count; id++) {
            allocateAddress(new PeerId(id));
        }
    }

    private PeerAddress allocateAddress(PeerId peer) throws IOException {
        List<Integer> two = FreePorts.allocate(2);
        ports.addAll(two);
        PeerAddress address = new PeerAddress("127.0.0.1", two.get(0), two.get(1));
        members.put(peer, address);
        return address;
    }

    /**
     * Adds a peer to the running ensemble, and emits the peer's id once the peer is a voter. Intended for ensembles
     * that have no user accounts.
     */
    public Mono<PeerId> add() {
        return Mono.defer(() -> {
            PeerId peer = new PeerId(members.lastKey().value() + 1);
            PeerAddress address;
            try {
                address = allocateAddress(peer);
            } catch (IOException failure) {
                return Mono.error(
                        new StartException("no free port for another peer: " + failure.getMessage(), failure));
            }
            return start(peer).then(change(peer, address.toString(), true)).thenReturn(peer);
        });
    }

    /** Removes a peer from the running ensemble, then stops it. Its data directory is kept until {@link #close}. */
    public Mono<Void> remove(PeerId peer) {
        return Mono.defer(() -> members.containsKey(peer)
                        ? change(peer, EnsembleMembers.NONE, false)
                        : Mono.error(new IllegalArgumentException(
                                "unknown peer " + peer + "; the ensemble has peers " + peers())))
                .then(stop(peer))
                .then(Mono.fromRunnable(() -> members.remove(peer)));
    }

    /**
     * Submits a membership change for one peer, and waits until it is complete.
     *
     * @param votes whether the peer is a voter once the change is complete
     */
    private Mono<Void> change(PeerId peer, String wanted, boolean votes) {
        return Mono.usingWhen(
                Mono.fromCallable(() -> operatorOfAnotherPeer(peer))
                        .subscribeOn(Schedulers.boundedElastic())
                        .flatMap(FluxkeeperClientBuilder::connect),
                client -> client.admin()
                        .members()
                        .change(Map.of(peer.value(), wanted))
                        .then(client.admin()
                                .members()
                                .list()
                                .filter(list -> votes(list, peer) == votes)
                                .repeatWhenEmpty(CHANGE_POLLS_MAX, polls -> polls.delayElements(POLL_INTERVAL)))
                        .then(),
                FluxkeeperClient::close);
    }

    /**
     * Returns a builder for a client that connects to one peer as an operator. The client uses a single peer because,
     * without a secret, each peer accepts only its own operator token. This method prefers a peer that is serving and is not being added
     * or removed.
     */
    private FluxkeeperClientBuilder operatorOfAnotherPeer(PeerId changing) throws IOException {
        Map.Entry<PeerId, FluxkeeperServer> chosen = running.entrySet().stream()
                .min(Comparator.comparing((Map.Entry<PeerId, FluxkeeperServer> peer) ->
                                peer.getKey().equals(changing))
                        .thenComparing(peer -> !peer.getValue().status().serving()))
                .orElseThrow(() ->
                        new IllegalStateException("no peer is running; start a peer before changing the members"));
        FluxkeeperServer server = chosen.getValue();
        FluxkeeperClientBuilder client =
                FluxkeeperClient.builder().addresses(server.clientAddress().toString());
        Path secret = server.config().access().secret();
        return secret == null
                ? client.authenticate(
                        "super",
                        Files.readString(server.dataDirectory().resolve(Operators.TOKEN_FILE))
                                .strip())
                : client.secretFile(secret);
    }

    private static boolean votes(ServerReply.Members list, PeerId peer) {
        return list.members().stream().anyMatch(member -> member.peer().equals(peer) && member.votes());
    }

    /**
     * Starts an ensemble of {@code count} peers on subscription. Completes when all peers have opened their ports; use
     * {@link #ready} to wait until they serve requests.
     */
    public static Mono<EmbeddedEnsemble> start(int count) {
        return start(count, builder -> {});
    }

    /**
     * Like {@link #start(int)}, but lets the caller configure each peer.
     *
     * @param settings called with the builder of each peer before it starts or restarts; it must not change the
     *     addresses
     */
    public static Mono<EmbeddedEnsemble> start(int count, Consumer<FluxkeeperServer.Builder> settings) {
        return Mono.defer(() -> {
                    try {
                        EmbeddedEnsemble ensemble = new EmbeddedEnsemble(count, settings);
                        return ensemble.startAll();
                    } catch (IOException failure) {
                        return Mono.error(new StartException(
                                "cannot start the embedded ensemble: " + failure.getMessage(), failure));
                    }
                })
                .retryWhen(Retry.max(START_TRIES - 1)
                        .filter(StartException.class::isInstance) // another process took a port first
                        .onRetryExhaustedThrow((spec, signal) -> signal.failure()));
    }

    private Mono<EmbeddedEnsemble> startAll() {
        return Flux.fromIterable(members.keySet())
                .flatMap(this::start)
                .then(Mono.just(this))
                .onErrorResume(failure -> close().onErrorComplete().then(Mono.error(failure)));
    }

    /** Starts a stopped peer with its existing data. Completes when the peer has opened its ports. */
    public Mono<FluxkeeperServer> start(PeerId peer) {
        return Mono.defer(() -> {
            PeerAddress address = members.get(peer);
            if (address == null) {
                return Mono.error(new IllegalArgumentException(
                        "unknown peer " + peer + "; the ensemble has peers " + members.keySet()));
            }
            if (running.containsKey(peer)) {
                return Mono.error(new IllegalStateException("peer " + peer + " is already running"));
            }
            FluxkeeperServer.Builder builder = FluxkeeperServer.builder()
                    .set(ConfigKey.ID, peer.toString())
                    .set(ConfigKey.ENSEMBLE, ensembleText())
                    .client(address.host(), address.clientPort())
                    .dataDirectory(dataDirectory(peer))
                    .parts(PeerAssembly::onFreshPorts);
            settings.accept(builder);
            return builder.start().doOnNext(server -> running.put(peer, server));
        });
    }

    /** Stops the peer gracefully; has no effect if it is not running. */
    public Mono<Void> stop(PeerId peer) {
        return Mono.defer(() -> end(running.remove(peer), false));
    }

    /** Stops the peer as if it had crashed; has no effect if it is not running. */
    public Mono<Void> kill(PeerId peer) {
        return Mono.defer(() -> end(running.remove(peer), true));
    }

    /** Stops the peer gracefully, if it is running, and starts it again with its data. */
    public Mono<FluxkeeperServer> restart(PeerId peer) {
        return stop(peer).then(start(peer));
    }

    private static Mono<Void> end(@Nullable FluxkeeperServer server, boolean crash) {
        if (server == null) {
            return Mono.empty();
        }
        return crash ? server.kill() : server.stop();
    }

    /** Stops all peers and deletes their data. */
    public Mono<Void> close() {
        return Flux.fromIterable(members.keySet()).flatMap(this::kill).then(Mono.fromRunnable(() -> {
            FreePorts.release(List.copyOf(ports));
            directory.delete();
        }));
    }

    /** Completes when all running peers serve requests. */
    public Mono<Void> ready() {
        return Flux.defer(() -> Flux.fromIterable(List.copyOf(running.values())))
                .flatMap(FluxkeeperServer::ready)
                .then();
    }

    /** The client addresses of all peers, running or not, in id order. */
    public List<HostPort> addresses() {
        List<HostPort> addresses = new ArrayList<>();
        members.values().forEach(address -> addresses.add(address.forClients()));
        return addresses;
    }

    /** The ids of all peers, running or not, in order. */
    public List<PeerId> peers() {
        return List.copyOf(members.keySet());
    }

    /** Returns the server with this peer id, or empty if that peer is not running. */
    public Optional<FluxkeeperServer> peer(PeerId peer) {
        return Optional.ofNullable(running.get(peer));
    }

    /** The current leader, or empty if there is none. If two peers claim to lead, the higher epoch wins. */
    public Optional<PeerId> leader() {
        return running.values().stream()
                .map(FluxkeeperServer::status)
                .filter(status -> status.role() == Role.LEADING && status.serving())
                .max(Comparator.comparingLong(PeerStatus::epoch))
                .map(PeerStatus::peer);
    }

    /** The peer's data directory, which exists until {@link #close}. */
    public Path dataDirectory(PeerId peer) {
        return directory.path().resolve("peer-" + peer);
    }

    private String ensembleText() {
        return members.entrySet().stream()
                .map(member -> member.getKey() + "=" + member.getValue())
                .collect(Collectors.joining(","));
    }
}
