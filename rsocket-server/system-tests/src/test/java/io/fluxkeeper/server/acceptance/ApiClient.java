package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.RSocketErrorException;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.ClientTransport;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.tcp.TcpClient;

/**
 * Plain RSocket with JSON, as in the API manual. Unlike the Java client it never retries, so tests see every rejection.
 */
record ApiClient(RSocket socket) implements AutoCloseable {
    /** @param from a loopback address */
    static ApiClient connect(String from, int port) {
        return connect(TcpClientTransport.create(
                TcpClient.create().host("127.0.0.1").port(port).bindAddress(() -> new InetSocketAddress(from, 0))));
    }

    static ApiClient connect(ClientTransport transport) {
        return new ApiClient(RSocketConnector.create()
                .dataMimeType("application/json")
                .metadataMimeType("message/x.rsocket.routing.v0")
                .connect(transport)
                .block(SOON));
    }

    /** The reply or the error, as JSON. In the request, single quotes stand for double quotes. */
    Mono<String> send(String route, String request) {
        return socket.requestResponse(payload(route, request))
                .map(Payload::getDataUtf8)
                .onErrorResume(RSocketErrorException.class, refused -> Mono.just(refused.getMessage()));
    }

    String call(String route, String request) {
        return send(route, request).block(SOON);
    }

    /** Sends a request many times without waiting for replies. */
    Flux<String> sendMany(int count, String route, String request) {
        return Flux.range(0, count).flatMap(i -> send(route, request), count);
    }

    /** The items, followed by the error if there is one. */
    Flux<String> watch(String request) {
        return socket.requestStream(payload("watch", request))
                .map(Payload::getDataUtf8)
                .onErrorResume(RSocketErrorException.class, refused -> Mono.just(refused.getMessage()));
    }

    String tryCreate(String path, int dataBytes) {
        return call("znode.create", write(path, dataBytes));
    }

    void create(String path, int dataBytes) {
        assertThat(tryCreate(path, dataBytes)).doesNotContain("\"code\"");
    }

    void set(String path, int dataBytes) {
        assertThat(call("znode.set", write(path, dataBytes))).doesNotContain("\"code\"");
    }

    /** A request for {@code znode.multi} that creates sequential znodes. */
    static String creates(int count, String prefix) {
        return IntStream.range(0, count)
                .mapToObj(i -> "{'op':'create','path':'" + prefix + "','mode':'PERSISTENT_SEQUENTIAL'}")
                .collect(Collectors.joining(",", "{'operations':[", "]}"));
    }

    @Override
    public void close() {
        socket.dispose();
    }

    private static String write(String path, int dataBytes) {
        byte[] data = new byte[dataBytes];
        new Random(path.hashCode()).nextBytes(data);
        return "{'path':'" + path + "','data':'" + Base64.getEncoder().encodeToString(data) + "'}";
    }

    static Payload payload(String route, String request) {
        return DefaultPayload.create(
                request.replace('\'', '"').getBytes(UTF_8), ((char) route.length() + route).getBytes(UTF_8));
    }
}
