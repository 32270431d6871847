package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.spring.FluxkeeperProperties;
import io.rsocket.SocketAcceptor;
import io.rsocket.core.RSocketConnector;
import io.rsocket.core.RSocketServer;
import io.rsocket.transport.netty.client.WebsocketClientTransport;
import io.rsocket.transport.netty.server.WebsocketServerTransport;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/**
 * Checks that the starter's client works alongside WebClient and RSocket, which share dependencies with it. Prints the
 * result of each check.
 */
@SpringBootApplication
@RestController
public class Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final FluxkeeperClient client;

    Application(FluxkeeperClient client) {
        this.client = client;
    }

    @GetMapping("/identities")
    Mono<String> identities() {
        return client.whoAmI().map(Object::toString);
    }

    public static void main(String[] args) {
        try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, args)) {
            System.out.println(
                    "WebClient: " + byWebClient(context.getEnvironment().getProperty("local.server.port")));
            System.out.println("RSocket: " + byWebSocket());
            PeerStatus other = context.getBean(FluxkeeperProperties.class)
                    .clientBuilder()
                    .tlsServerName("other.example")
                    .statusOfAllPeers(TIMEOUT)
                    .blockFirst();
            System.out.println("another host name: " + (other.status() == null ? "refused " + other : "accepted"));
        }
    }

    private static String byWebClient(String port) {
        return WebClient.create("http://127.0.0.1:" + port)
                .get()
                .uri("/identities")
                .retrieve()
                .bodyToMono(String.class)
                .block(TIMEOUT);
    }

    private static String byWebSocket() {
        return RSocketServer.create(SocketAcceptor.forRequestResponse(Mono::just))
                .bind(WebsocketServerTransport.create("127.0.0.1", 0))
                .flatMap(server -> RSocketConnector.connectWith(WebsocketClientTransport.create(server.address()))
                        .flatMap(socket -> socket.requestResponse(DefaultPayload.create("echo")))
                        .doFinally(signal -> server.dispose()))
                .block(TIMEOUT)
                .getDataUtf8();
    }
}
