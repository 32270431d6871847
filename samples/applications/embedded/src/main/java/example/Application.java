package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/** Stores an object at an embedded peer, and fetches pages from the peer's admin port. */
public final class Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    public record Lease(String owner, Duration length) {}

    private Application() {}

    public static void main(String[] args) throws IOException {
        FluxkeeperServer peer = FluxkeeperServer.builder()
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .start()
                .block(TIMEOUT);
        try (FluxkeeperConnection connection = FluxkeeperClient.builder()
                .addresses("localhost:" + peer.clientAddress().port())
                .open()) {
            ZnodeHandle lease = connection.client().at("/lease");
            lease.create(new Lease("anna", TIMEOUT)).block(TIMEOUT);
            System.out.println("read " + lease.text().block(TIMEOUT));
            for (String page : List.of("/metrics", "/console")) {
                try (InputStream body = URI.create(
                                "http://" + peer.adminAddress().orElseThrow() + page)
                        .toURL()
                        .openStream()) {
                    System.out.println(page + " has " + body.readAllBytes().length + " bytes");
                }
            }
        } finally {
            peer.stop().block(TIMEOUT);
        }
        System.out.println("done");
    }
}
