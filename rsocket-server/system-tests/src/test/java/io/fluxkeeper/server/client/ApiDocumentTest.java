package io.fluxkeeper.server.client;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ApiCodec;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.CompactCodec;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.MalformedRequestException;
import io.fluxkeeper.core.protocol.PipelineFormat;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.released.ReleasedPrograms;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.RSocketErrorException;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/**
 * Checks {@code docs/reference/rsocket.md} by sending its examples through the server, with a replica that responds as documented.
 */
@Tag("slow")
class ApiDocumentTest {
    private static final ApiCodec JSON = ApiCodec.of(ApiCodec.Format.JSON);

    @Test
    void everyRouteHasAnExampleAndEveryExampleARoute() throws Exception {
        Set<String> routes = Routes.ALL.stream().map(Routes.Route::name).collect(Collectors.toSet());
        routes.add(PipelineFormat.ROUTE);
        assertThat(ApiDocument.examples().stream().map(e -> e.request().route()).collect(Collectors.toSet()))
                .isEqualTo(routes);
    }

    @Test
    void everyErrorCodeIsInTheTableWithItsNumber() throws Exception {
        String document = Files.readString(Path.of("docs/reference/rsocket.md"));
        for (ErrorCode code : ErrorCode.values()) {
            assertThat(document).contains("| `" + code + "` | 0x" + Integer.toHexString(code.wireCode()) + " |");
        }
    }

    @Test
    void everyExampleTravelsThroughTheServerAsDocumented() throws Exception {
        try (ApiServer server = new ApiServer()) {
            replay(server.connect(), example -> answerAsDocumented(server.mailbox, example));
        }
    }

    @Test
    void everyExampleBehavesAsDocumentedOnAFreshServer() throws Exception {
        onAFreshServer(client -> replay(client, example -> {}));
    }

    /** Requests sent through the compact pipeline must get the same replies. */
    @Test
    void everyReplyIsTheSameInTheCompactPipeline() throws Exception {
        onAFreshServer(client -> replay(
                ApiDocument.examples(),
                ApiDocument::match,
                (example, learned) -> askCompactly(client, example, learned)));
    }

    /** Existing clients must keep working: documented responses may gain fields, but must not change otherwise. */
    @Test
    void everyReleasedExampleStillBehavesAsDocumented() throws Exception {
        String released = withTodaysSemantics(Files.readString(ReleasedPrograms.file("protocol.txt")));
        onAFreshServer(
                client -> replay(client, ApiDocument.examples(released), ApiDocument::matchEarlier, example -> {}));
    }

    /** Substitutes the current semantics version, which a new ensemble always has. */
    private static String withTodaysSemantics(String document) {
        return document.replaceAll(
                "(\"semanticsVersion\"(?:, \"value\")?: \"|\"knows\": )\\d+", "$1" + SemanticsVersion.known());
    }

    private interface Replay {
        void with(RSocket client) throws Exception;
    }

    private interface Comparison {
        void match(String documented, String actual, Map<String, String> learned) throws IOException;
    }

    private interface Asking {
        List<String> ask(ApiDocument.Example example, Map<String, String> learned) throws Exception;
    }

    private static void onAFreshServer(Replay replay) throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1).block(SOON);
        try {
            ensemble.ready().block(SOON);
            HostPort address = ensemble.addresses().get(0);
            RSocket client = ApiServer.connector("application/json")
                    .connect(TcpClientTransport.create(address.host(), address.port()))
                    .block(SOON);
            replay.with(client);
            client.dispose();
        } finally {
            ensemble.close().block(SOON);
        }
    }

    private static void replay(RSocket client, Consumer<ApiDocument.Example> beforeEach) throws Exception {
        replay(client, ApiDocument.examples(), ApiDocument::match, beforeEach);
    }

    private static void replay(
            RSocket client,
            List<ApiDocument.Example> examples,
            Comparison comparison,
            Consumer<ApiDocument.Example> beforeEach)
            throws Exception {
        replay(examples, comparison, (example, learned) -> {
            beforeEach.accept(example);
            return ask(client, example, learned);
        });
    }

    private static void replay(List<ApiDocument.Example> examples, Comparison comparison, Asking asking)
            throws Exception {
        Map<String, String> learned = new HashMap<>();
        for (ApiDocument.Example example : examples) {
            List<String> actual = asking.ask(example, learned);
            assertThat(actual).as(example.request().json()).hasSameSizeAs(example.answers());
            for (int i = 0; i < actual.size(); i++) {
                comparison.match(example.answers().get(i).json(), actual.get(i), learned);
            }
        }
    }

    private static List<String> ask(RSocket client, ApiDocument.Example example, Map<String, String> learned)
            throws Exception {
        if (example.request().route().equals(PipelineFormat.ROUTE)) {
            return List.of(pipeline(client, example.request().json()));
        }
        Payload request = ApiServer.request(
                example.request().route(), ApiDocument.filled(example.request().json(), learned));
        if (example.answers().get(0).kind().equals("item")) {
            return client.requestStream(request)
                    .take(example.answers().size())
                    .map(Payload::getDataUtf8)
                    .collectList()
                    .block(SOON);
        }
        return List.of(client.requestResponse(request)
                .map(Payload::getDataUtf8)
                .onErrorResume(RSocketErrorException.class, error -> Mono.just(error.getMessage()))
                .block(SOON));
    }

    private static List<String> askCompactly(RSocket client, ApiDocument.Example example, Map<String, String> learned)
            throws Exception {
        Routes.Route<?, ?> route = Routes.named(example.request().route());
        if (route == null || route.stream()) {
            return ask(client, example, learned);
        }
        byte[] json = ApiDocument.filled(example.request().json(), learned).getBytes(UTF_8);
        ClientRequest request;
        try {
            request = JSON.readRequest(route.request(), json, 0, json.length);
        } catch (MalformedRequestException documented) {
            return ask(client, example, learned);
        }
        ByteBuf entry =
                Unpooled.wrappedBuffer(PipelineClient.entry(1, route.name(), CompactCodec.INSTANCE.write(request)));
        ByteBuf answer = client.requestChannel(
                        Mono.just(DefaultPayload.create(entry, ApiServer.routing(PipelineFormat.COMPACT_ROUTE))))
                .single()
                .block(SOON)
                .sliceData();
        int length = answer.readUnsignedMedium() - PipelineFormat.NUMBER_BYTES - PipelineFormat.CODE_BYTES;
        assertThat(answer.readInt()).isEqualTo(1);
        boolean refused = answer.readInt() != PipelineFormat.ANSWERED;
        byte[] data = ByteBufUtil.getBytes(answer);
        assertThat(data).hasSize(length);
        return List.of(
                refused
                        ? new String(data, UTF_8)
                        : new String(
                                JSON.write(CompactCodec.INSTANCE.readReply(route.reply(), data, 0, length)), UTF_8));
    }

    /** Sends a JSON list of entries, and returns the responses as a JSON list ordered by entry number. */
    private static String pipeline(RSocket client, String json) throws Exception {
        ObjectMapper mapper = new ObjectMapper();
        List<byte[]> entries = new ArrayList<>();
        for (JsonNode entry : mapper.readTree(json)) {
            entries.add(PipelineClient.entry(
                    entry.get("number").intValue(),
                    entry.get("route").textValue(),
                    entry.get("data").toString()));
        }
        ArrayNode answers = mapper.createArrayNode();
        List<PipelineClient.Answer> came =
                new PipelineClient(client).send(entries.toArray(byte[][]::new)).await(entries.size());
        for (PipelineClient.Answer answer : came.stream()
                .sorted(Comparator.comparingInt(PipelineClient.Answer::number))
                .toList()) {
            answers.addObject()
                    .put("number", answer.number())
                    .put("code", answer.code())
                    .set("data", mapper.readTree(answer.json()));
        }
        return answers.toString();
    }

    /** Sends the documented responses through the codec, with plausible values for the placeholders. */
    private static void answerAsDocumented(ScriptedMailbox mailbox, ApiDocument.Example example) {
        AtomicInteger asked = new AtomicInteger();
        mailbox.script((input, out) -> {
            if (input instanceof ReplicaInput.Requested write
                    && example.answers().get(0).kind().equals("item")) {
                out.reply(write.handle(), new ServerReply.MultiDone(Zxid.ZERO, List.of()));
            } else if (input instanceof ReplicaInput.Requested relayed
                    && example.request().route().equals("peer.relay")
                    && !(relayed.request() instanceof ClientRequest.Relay)) {
                out.reply(
                        relayed.handle(),
                        read(ServerReply.Relayed.class, example.answers().get(0))
                                .measured());
            } else if (input instanceof ReplicaInput.Requested requested) {
                ApiDocument.Block answer = example.request().route().equals(PipelineFormat.ROUTE)
                        ? entry(example.answers().get(0), asked.getAndIncrement())
                        : example.answers().get(0);
                out.reply(
                        requested.handle(),
                        answer.kind().equals("error")
                                ? read(ServerReply.Refused.class, answer)
                                : (ServerReply)
                                        read(Routes.of(requested.request()).reply(), answer));
            } else if (input instanceof ReplicaInput.Demanded demanded) {
                out.emit(
                        demanded.subscription(),
                        example.answers().stream()
                                .map(block -> read(WatchItem.class, block))
                                .toList());
            }
        });
    }

    /** Extracts one pipeline response as a standalone block. */
    private static ApiDocument.Block entry(ApiDocument.Block answers, int index) {
        try {
            JsonNode entry = new ObjectMapper().readTree(answers.json()).get(index);
            String spaced = entry.get("data").toString().replace("\":", "\": ");
            return new ApiDocument.Block(entry.get("code").intValue() == 0 ? "reply" : "error", "", spaced);
        } catch (JsonProcessingException wrong) {
            throw new AssertionError(wrong);
        }
    }

    private static <R> R read(Class<R> type, ApiDocument.Block block) {
        String json = block.json()
                .replace(
                        "\"stat\": \"<*>\"",
                        "\"stat\": {\"czxid\": 1, \"mzxid\": 1, \"ephemeralOwner\": 0, \"pzxid\": 1}")
                .replace("\"code\": \"<*>\"", "\"code\": \"SESSION_EXPIRED\"")
                .replace("\"<session>\"", "\"77\"")
                .replaceAll("<node>|<next>", "/x")
                .replace("\"<password>\"", "\"AAAA\"")
                .replace("\"path\": \"<*>\"", "\"path\": \"/x\"")
                .replaceAll("\"(message|version|role|address|ensemble)\": \"<\\*>\"", "\"$1\": \"x\"")
                .replaceAll("\"<(\\w+|\\*)>\"", "3");
        byte[] bytes = json.getBytes(UTF_8);
        return JSON.readReply(type, bytes, 0, bytes.length);
    }

    @Test
    void placeholderBindsOnFirstMatchAndMustMatchAfterwards() throws Exception {
        Map<String, String> learned = new HashMap<>();
        ApiDocument.match("{\"zxid\":\"<z>\",\"path\":\"/a\"}", "{\"zxid\":\"5\",\"path\":\"/a\"}", learned);
        assertThat(ApiDocument.filled("{\"from\":\"<z>\"}", learned)).isEqualTo("{\"from\":\"5\"}");
        assertThatThrownBy(() -> ApiDocument.match("{\"zxid\":\"<z>\"}", "{\"zxid\":\"6\"}", learned))
                .hasMessageContaining("differ at .zxid");
        assertThatThrownBy(() -> ApiDocument.match("{\"a\":1}", "{\"a\":1,\"b\":2}", learned))
                .hasMessageContaining("differ at the top");
    }
}
