package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.OtherHistoryException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.EventType;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;

/** Serves the subtree /config as server-sent events. Arguments: ADDRESSES PORT */
public final class ConfigEvents {
    private ConfigEvents() {}

    public static void main(String[] args) throws IOException {
        FluxkeeperClient client =
                FluxkeeperClient.builder().addresses(args[0]).closeOnExit().start();
        HttpServer server = serve(client, Integer.parseInt(args[1]), Executors.newCachedThreadPool());
        System.out.println("Listening on port " + server.getAddress().getPort());
    }

    static HttpServer serve(FluxkeeperClient client, int port, Executor threads) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/events", exchange -> respond(client, exchange));
        server.setExecutor(threads); // each open response occupies one thread
        server.start();
        return server;
    }

    private static void respond(FluxkeeperClient client, HttpExchange exchange) throws IOException {
        Flux<String> events = events(client, lastEventId(exchange)).map(ConfigEvents::format);
        // Only a failed write reveals that the browser has gone, so write a comment now and then.
        Flux<String> comments =
                Flux.interval(Duration.ofSeconds(10)).onBackpressureDrop().map(tick -> ":\n\n");
        exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        exchange.sendResponseHeaders(200, 0);
        // The stream requests one message at a time, and closing it cancels the watch.
        try (exchange;
                Stream<String> messages = Flux.merge(1, events, comments).toStream(1)) {
            OutputStream body = exchange.getResponseBody();
            for (Iterator<String> each = messages.iterator(); each.hasNext(); ) {
                body.write(each.next().getBytes(UTF_8));
                body.flush();
            }
        }
    }

    /** The changes after the position. Without a usable position, the current state and then its changes. */
    private static Flux<TreeEvent> events(FluxkeeperClient client, Optional<ChangePosition> last) {
        Flux<TreeEvent> fromScratch =
                client.observe(ObserveSpec.subtree("/config").includingData());
        if (last.isEmpty()) {
            return fromScratch;
        }
        return client.watch(WatchSpec.subtree("/config").includingData().from(last.get()))
                .onErrorResume(OtherHistoryException.class, restoredFromBackup -> fromScratch);
    }

    private static Optional<ChangePosition> lastEventId(HttpExchange exchange) {
        try {
            return Optional.ofNullable(exchange.getRequestHeaders().getFirst("Last-Event-ID"))
                    .map(ChangePosition::parse);
        } catch (IllegalArgumentException notAPosition) {
            return Optional.empty();
        }
    }

    private static String format(TreeEvent event) {
        ObjectNode data = JsonNodeFactory.instance.objectNode();
        String name;
        if (event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED) {
            name = "delete";
            data.put("path", changed.path().value());
        } else if (event instanceof TreeEvent.OfZnode znode) {
            name = "put";
            data.put("path", znode.path().value()).put("text", znode.text());
        } else {
            name = event instanceof TreeEvent.Reset ? "reset" : "ready";
        }
        // An empty id makes the browser forget its position, so an interrupted reset starts over.
        String id = Objects.toString(event.position(), "");
        return "id: " + id + "\nevent: " + name + "\ndata: " + data + "\n\n";
    }
}
