package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.PeerStatus;
import io.fluxkeeper.spring.FluxkeeperProperties;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.rsocket.SocketAcceptor;
import io.rsocket.core.RSocketConnector;
import io.rsocket.core.RSocketServer;
import io.rsocket.transport.netty.client.WebsocketClientTransport;
import io.rsocket.transport.netty.server.WebsocketServerTransport;
import io.rsocket.util.DefaultPayload;
import java.io.File;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;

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

    public static void main(String[] args) throws SSLException {
        try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, args)) {
            System.out.println(
                    "WebClient: " + byWebClient(context.getEnvironment().getProperty("local.server.port")));
            System.out.println(
                    "HTTPS: " + byHttps(new File(context.getEnvironment().getProperty("fluxkeeper.tls.certificate"))));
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

    /** @param pem a self-signed certificate and its key */
    private static String byHttps(File pem) throws SSLException {
        SslContext serverTls = SslContextBuilder.forServer(pem, pem).build();
        SslContext clientTls = SslContextBuilder.forClient().trustManager(pem).build();
        return HttpServer.create()
                .host("127.0.0.1")
                .secure(tls -> tls.sslContext(serverTls))
                .handle((request, response) -> response.sendString(Mono.just("secure")))
                .bind()
                .flatMap(server -> HttpClient.create()
                        .secure(tls -> tls.sslContext(clientTls))
                        .get()
                        .uri("https://127.0.0.1:" + server.port())
                        .responseContent()
                        .aggregate()
                        .asString()
                        .doFinally(signal -> server.dispose()))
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
