package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.link.tls.ClientTls;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Connects to the peers' client ports on behalf of an endpoint, and decides which credentials may be forwarded. A
 * peer's own operator token is never sent to another peer, and a secret's only over TLS. A user's token is sent to another peer only over TLS or loopback, or if
 * {@code access.plain} is set.
 *
 * @param own the address of this peer
 * @param tls the TLS setup for connecting to other peers; null if this peer has no TLS for clients
 * @param ownTls the TLS setup for connecting to this peer; null if this peer has no TLS for clients
 * @param tlsRequired false during a migration to TLS, when other peers may not support it yet
 * @param plain whether {@code access.plain} lets users' tokens cross the network unencrypted
 * @param hasSecret whether operator tokens are valid at every peer
 */
public record PeersByClient(
        SortedMap<PeerId, String> addresses,
        String own,
        @Nullable ClientTls tls,
        @Nullable ClientTls ownTls,
        boolean tlsRequired,
        boolean plain,
        boolean hasSecret) {
    /**
     * Sends a request without credentials. If that fails, retries with the caller's token, provided that the token may
     * be sent to this address. Any failure triggers the retry, because a peer that requires authentication may close
     * the connection before its rejection arrives.
     *
     * @param request sends the request with the given builder; it must signal an error if the peer rejects the request
     */
    <T> Mono<T> query(String address, @Nullable String token, Function<FluxkeeperClientBuilder, Mono<T>> request) {
        return Mono.defer(() -> request.apply(builder(address, tlsRequired)))
                .subscribeOn(Schedulers.boundedElastic()) // creating a client may block
                .onErrorResume(refused -> Mono.defer(() -> {
                            FluxkeeperClientBuilder client = token == null ? null : authenticated(address, token);
                            return client == null ? Mono.<T>error(refused) : request.apply(client);
                        })
                        .subscribeOn(Schedulers.boundedElastic()));
    }

    /** Returns a builder that authenticates with the token, or null if the token must not be sent to that address. */
    private @Nullable FluxkeeperClientBuilder authenticated(String address, String token) {
        boolean ofUser = token.indexOf(':') >= 0;
        if (address.equals(own)) {
            return localClient().authenticate(ofUser ? "user" : "super", token);
        }
        boolean safe = ofUser ? tls != null || plain || isLoopback(address) : tls != null && hasSecret;
        return safe ? builder(address, true).authenticate(ofUser ? "user" : "super", token) : null;
    }

    /** Connects to this peer, and to no other, with its operator token. */
    Mono<FluxkeeperClient> connectAsOperator(String token) {
        return Mono.defer(() -> localClient()
                        .givenAddressesOnly()
                        .authenticate("super", token)
                        .withoutSession()
                        .connect())
                .subscribeOn(Schedulers.boundedElastic());
    }

    private static boolean isLoopback(String address) {
        String host = address.substring(0, address.lastIndexOf(':'));
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? host.equals("localhost") : literal.isLoopbackAddress();
    }

    /**
     * Returns a builder for a client of this peer. Creating a client may block, so do not connect on an event loop.
     */
    FluxkeeperClientBuilder localClient() {
        return builder(own, tlsRequired || hasSecret);
    }

    private FluxkeeperClientBuilder builder(String address, boolean preferTls) {
        FluxkeeperClientBuilder client =
                FluxkeeperClient.builder().addresses(address).givenAddressesOnly();
        ClientTls loaded = address.equals(own) ? ownTls : tls;
        return preferTls && loaded != null ? client.loadedTls(loaded) : client;
    }
}
