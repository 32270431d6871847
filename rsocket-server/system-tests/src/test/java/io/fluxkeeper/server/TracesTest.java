package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.config.ConfigKey;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;

/** Tests that one trace covers a request in the client, in the serving peer and in that peer's logs. */
class TracesTest {

    /** Each span as "observation name, route, trace id". */
    private final List<String> spans = new CopyOnWriteArrayList<>();

    private final AtomicInteger traces = new AtomicInteger();
    private final Logger audit = (Logger) LoggerFactory.getLogger("io.fluxkeeper.audit");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private FluxkeeperServer server;
    private FluxkeeperClient client;

    /** Starts a trace for outgoing requests and continues the trace of incoming ones, like a real tracer. */
    private final class Tracer implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            if (context instanceof SenderContext<?> sent) {
                String parent = String.format("00-%032x-%016x-01", traces.incrementAndGet(), 7);
                context.put("traceparent", parent);
                tell(sent, parent);
            } else if (context instanceof ReceiverContext<?> received) {
                context.put("traceparent", String.valueOf(told(received)));
            }
        }

        private static <C> void tell(SenderContext<C> sent, String parent) {
            sent.getSetter().set(sent.getCarrier(), "traceparent", parent);
            sent.getSetter().set(sent.getCarrier(), "baggage", "user=ann");
        }

        private static <C> String told(ReceiverContext<C> received) {
            return received.getGetter().get(received.getCarrier(), "traceparent");
        }

        @Override
        public void onStop(Observation.Context context) {
            spans.add(context.getName() + " "
                    + context.getLowCardinalityKeyValue("route").getValue() + " " + context.get("traceparent"));
        }
    }

    @BeforeEach
    void start() {
        lines.start();
        audit.setLevel(Level.INFO);
        audit.addAppender(lines);
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new Tracer());
        server = FluxkeeperServer.builder()
                .observationRegistry(registry)
                .set(ConfigKey.AUDIT, "on")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .observationRegistry(registry)
                .connect()
                .block(SOON);
    }

    @AfterEach
    void stop() {
        client.close().block(SOON);
        server.stop().block(SOON);
        audit.detachAppender(lines);
    }

    private static String parent(int trace) {
        return String.format("00-%032x-%016x-01", trace, 7);
    }

    private void awaitSpans(String route, int from, int count) {
        List<String> expected = new ArrayList<>();
        IntStream.range(from, from + count).forEach(trace -> {
            expected.add("fluxkeeper.calls " + route + " " + parent(trace));
            expected.add("fluxkeeper.requests " + route + " " + parent(trace));
        });
        await().untilAsserted(() -> assertThat(spans.stream().filter(span -> span.contains(" " + route + " ")))
                .containsExactlyInAnyOrderElementsOf(expected));
    }

    @Test
    void clientAndServerHaveASpanEachOfTheSameTrace() {
        client.raw().create("/a", null).block(SOON);
        awaitSpans("znode.create", 1, 1);

        client.raw().children("/").block(SOON); // bypasses the pipeline
        awaitSpans("znode.children", 2, 1);

        int many = 100; // more than fit in the metadata of one payload
        Flux.range(0, many).flatMap(i -> client.raw().get("/a"), many).blockLast(SOON);
        awaitSpans("znode.get", 3, many);
    }

    @Test
    void serverLogsIncludeTheTraceId() {
        client.raw().create("/a", null).block(SOON);

        await().until(() -> List.copyOf(lines.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains("operation=znode.create path=\"/a\"")
                        && line.contains(" trace=" + "0".repeat(31) + "1 ")));
    }
}
