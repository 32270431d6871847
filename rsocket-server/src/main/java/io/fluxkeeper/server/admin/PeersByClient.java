package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.link.tls.TlsFiles;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Connects to the client ports of the peers for a page, and decides which credentials may go there: an operator token never
 * goes to another peer, and a user's token only where that user could send it too.
 *
 * @param own the address of this peer
 * @param tls null if this peer has no TLS for clients
 * @param tlsRequired false while clients change over to TLS, when other peers may not have it yet
 * @param plain whether {@code access.plain} lets users' tokens cross the network unencrypted
 */
public record PeersByClient(
        List<String> addresses, String own, @Nullable TlsFiles tls, boolean tlsRequired, boolean plain) {
    /**
     * Asks a peer without credentials, and after a failure again with the caller's token, provided that is safe. Any failure
     * counts, because a peer that requires authentication may close the connection before its refusal arrives.
     *
     * @param request must fail if the peer refuses it
     */
    <T> Mono<T> ask(String address, @Nullable String token, Function<FluxkeeperClientBuilder, Mono<T>> request) {
        return Mono.defer(() -> request.apply(builder(address, tlsRequired)))
                .subscribeOn(Schedulers.boundedElastic()) // connecting reads certificates
                .onErrorResume(refused -> Mono.defer(() -> {
                            FluxkeeperClientBuilder client = token == null ? null : authenticated(address, token);
                            return client == null ? Mono.<T>error(refused) : request.apply(client);
                        })
                        .subscribeOn(Schedulers.boundedElastic()));
    }

    /** Null if the token must not go to that address. */
    private @Nullable FluxkeeperClientBuilder authenticated(String address, String token) {
        boolean ofUser = token.indexOf(':') >= 0;
        if (address.equals(own)) {
            return toItself().authenticate(ofUser ? "user" : "super", token);
        }
        boolean safe = tls != null || plain || isLoopback(address);
        return ofUser && safe ? builder(address, true).authenticate("user", token) : null;
    }

    private static boolean isLoopback(String address) {
        String host = address.substring(0, address.lastIndexOf(':'));
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? host.equals("localhost") : literal.isLoopbackAddress();
    }

    /** A new client of this peer. Connecting it reads certificates: not on an event loop. */
    FluxkeeperClientBuilder toItself() {
        return builder(own, tlsRequired);
    }

    private FluxkeeperClientBuilder builder(String address, boolean preferTls) {
        FluxkeeperClientBuilder client = FluxkeeperClient.builder().addresses(address);
        if (preferTls && tls != null) {
            client.tls(tls.ca());
            if (tls.certificate() != null && tls.key() != null) {
                client.certificate(tls.certificate(), tls.key());
            }
        }
        return client;
    }
}
