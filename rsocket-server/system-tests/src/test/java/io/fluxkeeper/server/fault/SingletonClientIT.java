package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.EmbeddedEnsemble;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerResponse;

/**
 * A web application that shares one client is cut off from the service until its session expires. Nothing is mocked:
 * the test uses HTTP, a peer with a real disk, and a proxy between application and peer.
 */
@Tag("slow")
class SingletonClientIT {

    /** The shortest timeout that the service grants. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(1);

    private static final String MEMBER = "/members/application";

    private final HttpClient browser = HttpClient.newHttpClient();
    private EmbeddedEnsemble service;
    private FaultyProxy cable;
    private FluxkeeperClient elsewhere;

    @BeforeEach
    void start() {
        service = EmbeddedEnsemble.start(1).block(SOON);
        service.ready().block(SOON);
        cable = new FaultyProxy(service.addresses().get(0).port());
        elsewhere = FluxkeeperClient.builder()
                .addresses(service.addresses().get(0).toString())
                .connect()
                .block(SOON);
        for (String path : List.of("/settings", "/settings/size", "/settings/name", "/members")) {
            elsewhere.raw().create(path, null).block(SOON);
        }
    }

    @AfterEach
    void end() {
        elsewhere.close().block(SOON);
        cable.close();
        service.close().block(SOON);
    }

    @Test
    void renewingClientSurvivesSessionExpiryAndMissesNoChange() throws IOException, InterruptedException {
        try (Application application = new Application(client())) {
            resize(1, 5);
            cutUntilTheSessionIsOver();
            resize(6, 10);
            CompletableFuture<HttpResponse<String>> during =
                    browser.sendAsync(application.naming("between"), HttpResponse.BodyHandlers.ofString());
            cable.heal();

            assertThat(during.join().statusCode()).isEqualTo(204);
            assertThat(textAt("/settings/name")).isEqualTo("between");
            assertThat(answer(application.naming("after")).statusCode()).isEqualTo(204);
            assertThat(answer(application.asking("name")).body()).isEqualTo("after");
            resize(11, 15);
            await().untilAsserted(() -> assertThat(application.sizes)
                    .isEqualTo(IntStream.rangeClosed(1, 15)
                            .mapToObj(Integer::toString)
                            .toList()));
            await().untilAsserted(() -> assertThat(
                            text(application.settings.get("/settings/size").data()))
                    .isEqualTo("15"));
            await("a member again")
                    .until(() ->
                            elsewhere.raw().exists(MEMBER).blockOptional(SOON).isPresent());
        }
    }

    @Test
    void aSingleSessionClientFailsAfterSessionExpiry() throws IOException, InterruptedException {
        try (Application application = new Application(client().singleSession())) {
            cutUntilTheSessionIsOver();
            cable.heal();
            await().until(() -> application.client.sessionStates().blockLast(SOON) != null);
            HttpResponse<String> answer = answer(application.naming("after"));
            assertThat(answer.statusCode()).isEqualTo(503);
            assertThat(answer.body()).matches("session s\\S+ has expired or was closed");
        }
    }

    private FluxkeeperClientBuilder client() {
        return FluxkeeperClient.builder()
                .addresses("127.0.0.1:" + cable.port())
                .sessionTimeout(SESSION_TIMEOUT)
                .requestTimeout(SOON);
    }

    /** Detects the expiry by the deletion of the application's ephemeral znode. */
    private void cutUntilTheSessionIsOver() {
        await("a member")
                .until(() -> elsewhere.raw().exists(MEMBER).blockOptional(SOON).isPresent());
        cable.cut();
        await("the end of the session")
                .until(() -> elsewhere.raw().exists(MEMBER).blockOptional(SOON).isEmpty());
    }

    private void resize(int first, int last) {
        for (int size = first; size <= last; size++) {
            elsewhere
                    .raw()
                    .set("/settings/size", Integer.toString(size).getBytes(UTF_8))
                    .block(SOON);
        }
    }

    private String textAt(String path) {
        return text(elsewhere.raw().get(path).block(SOON).data());
    }

    private HttpResponse<String> answer(HttpRequest request) throws IOException, InterruptedException {
        return browser.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, UTF_8);
    }

    /** Serves settings over HTTP, watches them for changes, and is a group member while it runs. */
    private static final class Application implements AutoCloseable {
        final FluxkeeperClient client;
        final ZnodeCache settings;
        final List<String> sizes = new CopyOnWriteArrayList<>();
        private final DisposableServer http;

        Application(FluxkeeperClientBuilder builder) {
            client = builder.connect().block(SOON);
            settings = client.cache(ObserveSpec.subtree("/settings").includingData())
                    .ready()
                    .block(SOON);
            client.watch(WatchSpec.znode("/settings/size")
                            .after(settings.zxid())
                            .includingData())
                    .ofType(TreeEvent.Changed.class)
                    .subscribe(changed -> sizes.add(text(changed.data())), over -> {});
            member().subscribe(created -> {}, over -> {});
            http = HttpServer.create()
                    .host("127.0.0.1")
                    .route(routes -> routes.get(
                                    "/{name}",
                                    (request, response) -> answer(
                                            response,
                                            client.raw()
                                                    .get("/settings/" + request.param("name"))
                                                    .flatMap(found -> response.sendString(Mono.just(text(found.data())))
                                                            .then())))
                            .put(
                                    "/{name}",
                                    (request, response) -> answer(
                                            response,
                                            request.receive()
                                                    .aggregate()
                                                    .asByteArray()
                                                    .flatMap(data -> client.raw()
                                                            .set("/settings/" + request.param("name"), data))
                                                    .then(response.status(204).send()))))
                    .bindNow(SOON);
        }

        private Flux<?> member() {
            return client.sessionEvents()
                    .ofType(SessionEvent.Opened.class)
                    .concatMap(opened -> client.raw().create(MEMBER, null, CreateMode.EPHEMERAL));
        }

        private static Mono<Void> answer(HttpServerResponse response, Mono<Void> work) {
            return work.onErrorResume(
                    FluxkeeperException.class,
                    failed -> response.status(503)
                            .sendString(Mono.just(String.valueOf(failed.getMessage())))
                            .then());
        }

        HttpRequest naming(String name) {
            return HttpRequest.newBuilder(at("name"))
                    .PUT(HttpRequest.BodyPublishers.ofString(name))
                    .build();
        }

        HttpRequest asking(String setting) {
            return HttpRequest.newBuilder(at(setting)).build();
        }

        private URI at(String setting) {
            return URI.create("http://127.0.0.1:" + http.port() + "/" + setting);
        }

        @Override
        public void close() {
            http.disposeNow(SOON);
            client.close().block(SOON);
        }
    }
}
