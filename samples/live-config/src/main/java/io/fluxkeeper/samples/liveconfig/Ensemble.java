package io.fluxkeeper.samples.liveconfig;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.EmbeddedEnsemble;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The ensemble and this application's client. The ensemble is either embedded in this process or external. */
final class Ensemble implements AutoCloseable {
    private static final int PEERS = 3;

    /** The timeout for starting and stopping. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The timeout for a change that a user makes in the browser. */
    private static final Duration REQUEST_TIME = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final @Nullable EmbeddedEnsemble own;
    private final List<String> addresses;
    private final FluxkeeperClient client;

    private Ensemble(@Nullable EmbeddedEnsemble own, List<String> addresses) {
        this.own = own;
        this.addresses = addresses;
        this.client = FluxkeeperClient.builder()
                .addresses(addresses.toArray(String[]::new))
                .requestTimeout(REQUEST_TIME)
                .connect()
                .blockOptional(TIMEOUT)
                .orElseThrow();
        Board.prepare(client).block(TIMEOUT);
    }

    /**
     * Connects to an ensemble.
     *
     * @param addresses the addresses of running peers, or empty to start an embedded ensemble
     */
    static Ensemble of(List<String> addresses) {
        return addresses.isEmpty() ? start() : new Ensemble(null, addresses);
    }

    private static Ensemble start() {
        EmbeddedEnsemble peers =
                EmbeddedEnsemble.start(PEERS).blockOptional(TIMEOUT).orElseThrow();
        try {
            peers.ready().block(TIMEOUT);
            return new Ensemble(
                    peers, peers.addresses().stream().map(Object::toString).toList());
        } catch (RuntimeException failed) {
            peers.close().block(TIMEOUT);
            throw failed;
        }
    }

    FluxkeeperClient client() {
        return client;
    }

    List<String> addresses() {
        return addresses;
    }

    /** Stops a peer abruptly, simulating a crash. */
    Mono<Void> kill(int peer) {
        return Mono.defer(() -> own().kill(checked(peer)));
    }

    /** Restarts a peer with its existing data. */
    Mono<Void> restart(int peer) {
        return Mono.defer(() -> own().start(checked(peer)).then());
    }

    private EmbeddedEnsemble own() {
        if (own == null) {
            throw new IllegalArgumentException("cannot start or stop peers that were given with --connect");
        }
        return own;
    }

    private static PeerId checked(int peer) {
        if (peer < 1 || peer > PEERS) {
            throw new IllegalArgumentException("the peer id must be 1 to " + PEERS + ", not " + peer);
        }
        return new PeerId(peer);
    }

    /** The status of the peers, polled once per second and shared by all browser pages. */
    Flux<List<State.Peer>> peers() {
        return Flux.interval(Duration.ZERO, POLL_INTERVAL)
                .onBackpressureDrop()
                .concatMap(
                        tick -> client.admin()
                                .statusOfAllPeers(POLL_INTERVAL)
                                .map(this::peer)
                                .collectList(),
                        0)
                .distinctUntilChanged();
    }

    private State.Peer peer(PeerStatus answer) {
        return new State.Peer(
                addresses.indexOf(answer.address()) + 1,
                answer.address(),
                answer.status() != null,
                role(answer.status()),
                own != null);
    }

    private static String role(ServerReply.@Nullable Status status) {
        if (status == null) {
            return "does not answer";
        }
        return switch (status.role()) {
            case "LEADING" -> "leads";
            case "FOLLOWING" -> "follows";
            case "LEARNING" -> "learns";
            default -> "looking for a leader";
        };
    }

    /** Closes the session, and stops the peers if they are embedded. */
    @Override
    public void close() {
        client.close().onErrorComplete().block(TIMEOUT);
        if (own != null) {
            own.close().block(TIMEOUT);
            System.out.println("All peers stopped, their data removed.");
        }
    }
}
