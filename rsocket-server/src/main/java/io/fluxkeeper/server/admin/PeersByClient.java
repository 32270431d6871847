package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.link.tls.TlsFiles;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Peers as their clients reach them, for what a page asks of others, or follows. @param tls null if they speak without */
public record PeersByClient(
        List<String> addresses, @Nullable TlsFiles tls) {
    PeersByClient only(String address) {
        return new PeersByClient(List.of(address), tls);
    }

    /** Where {@code access.required} is set, other peers answer users alone; a peer's own token is good for itself. */
    FluxkeeperClientBuilder builder(@Nullable String token) {
        return token == null ? builder() : builder().authenticate(token.indexOf(':') < 0 ? "super" : "user", token);
    }

    /** A new client of them. Connecting it reads certificates: not on an event loop. */
    FluxkeeperClientBuilder builder() {
        FluxkeeperClientBuilder client = FluxkeeperClient.builder().addresses(addresses.toArray(String[]::new));
        if (tls != null) {
            client.tls(tls.ca());
            if (tls.certificate() != null && tls.key() != null) {
                client.certificate(tls.certificate(), tls.key());
            }
        }
        return client;
    }
}
