package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.TestPorts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.CustomRSocketException;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.ByteBufPayload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * One client fills a data directory until release 31d7d29 exhausts a 256 MiB heap. This version must open the directory
 * with the same heap, so that an operator can clean it up.
 *
 * <p>By default, this version with its limits removed and a larger heap stands in for the release. With
 * {@code -Dupgrade.released=JAR}, the release itself is filled until it stops responding.
 */
@Tag("long")
class OverfilledDirectoryIT {
    private static final String RELEASED = System.getProperty("upgrade.released");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    static Path compiled;

    private static List<String> unlimited;

    @TempDir
    Path directory;

    private int port;
    private ServerProcess peer;

    @BeforeAll
    static void removeTheLimits() throws IOException {
        if (RELEASED != null) {
            unlimited = List.of("-jar", RELEASED);
            return;
        }
        PatchedServer program = new PatchedServer(compiled);
        program.edit("SemanticsVersion", "return UNDO_AUTHORS;", "return VALUES_IN_JOURNAL;");
        program.edit("admission/PathLimits", "path.length() <= 2 * QUOTA_LEVELS_MAX", "true");
        program.edit("admission/UnevictedReplies", "used + bytes <= bytesMax", "true");
        // A larger heap enlarges the store's queue, which would leave a longer journal tail than the release can.
        program.edit(
                "memory/MemoryBudgets",
                "storeQueue() {\n        return Math.max(8 * MIB, base() / 32);",
                "storeQueue() {\nreturn 8 * MIB;");
        program.compile();
        unlimited = program.command();
    }

    @BeforeEach
    void startWithoutLimits() {
        port = TestPorts.take(1).get(0);
        Path data = directory.resolve("data");
        String address = "127.0.0.1:" + port;
        peer = ServerProcess.of(
                1,
                address,
                data,
                directory.resolve("output"),
                List.of("--id", "1", "--client", address, "--data", data.toString()));
        peer.runs(unlimited);
        peer.withShippedOptions();
        peer.heap(RELEASED == null ? "1g" : "256m");
        start();
    }

    @AfterEach
    void stop() {
        peer.kill();
    }

    private void start() {
        peer.start();
        await().until(() -> !peer.isAlive() || isServing());
        assertThat(peer.isAlive()).as(peer::outputSinceStart).isTrue();
    }

    private boolean isServing() {
        return peer.status().map(ServerReply.Status::serving).orElse(false);
    }

    /** @param killsTheRelease the maximum number of steps before the release stops responding */
    private void fill(int killsTheRelease, IntConsumer step) {
        if (RELEASED == null) {
            IntStream.range(0, killsTheRelease).forEach(step);
        } else {
            assertThatThrownBy(() -> IntStream.range(0, 2 * killsTheRelease).forEach(step))
                    .as("the release exits, or does nothing but collect garbage")
                    .isInstanceOf(RuntimeException.class);
        }
        peer.kill();
        peer.runs(ServerProcess.PROGRAM);
        peer.heap("256m");
        start();
    }

    private FluxkeeperClient operator() throws IOException {
        return FluxkeeperClient.builder()
                .singleSession()
                .addresses(peer.clientAddress)
                .authenticate(
                        "super",
                        Files.readString(peer.data().resolve("operator.token")).strip())
                .connect()
                .block(SOON);
    }

    private void servesAndRestarts(FluxkeeperClient client) {
        client.raw()
                .multi(IntStream.range(0, 1_000)
                        .<Operation>mapToObj(i -> new Operation.Create("/new" + i, new byte[100], null, null))
                        .toList())
                .block(SOON);
        client.close().block(SOON);
        peer.kill();
        start();
        assertThat(peer.status().orElseThrow().znodes()).isEqualTo(1_000 + 4);
    }

    @Test
    void survivesManyUnacknowledgedRejectionsOfVeryLongPaths() throws IOException {
        RSocket socket = RSocketConnector.create()
                .dataMimeType("application/json")
                .metadataMimeType("message/x.rsocket.routing.v0")
                .connect(TcpClientTransport.create("127.0.0.1", port))
                .block(SOON);
        Random random = new Random(1);
        ask(socket, "acl.set", Map.of("path", "/", "acl", List.of(new Acl(Acl.READ, Identity.ANYONE))));
        fill(35, i -> {
            String session = ask(socket, "session.open", Map.of("timeoutMillis", 60_000))
                    .get("session")
                    .asText();
            for (int cxid = 1; cxid <= 3; cxid++) {
                String path = random.ints(1_400_000, 'a', 'z' + 1)
                        .collect(() -> new StringBuilder("/"), StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString();
                JsonNode refusal = ask(
                        socket,
                        "znode.create",
                        Map.of("path", path, "stamp", Map.of("session", session, "cxid", cxid, "acked", 0)));
                assertThat(refusal.get("code").asText()).isEqualTo("NO_AUTH");
            }
        });
        socket.dispose();

        FluxkeeperClient operator = operator();
        operator.admin()
                .changeSettings(Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known()))
                .block(SOON);
        servesAndRestarts(operator);
    }

    @Test
    void survivesBeingFilledWithLongAcls() throws IOException {
        FluxkeeperClient filler = FluxkeeperClient.builder()
                .addresses(peer.clientAddress)
                .withoutSession()
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        filler.raw().create("/team", null).block(SOON);
        fill(
                170,
                step -> filler.raw()
                        .multi(IntStream.range(100 * step, 100 * step + 100)
                                .<Operation>mapToObj(i ->
                                        new Operation.Create("/team/" + i, null, CreateMode.PERSISTENT, longAcl(i)))
                                .toList())
                        .block(SOON));
        filler.close().block(SOON);

        FluxkeeperClient operator = operator();
        operator.raw()
                .setAcl("/team", List.of(new Acl(Acl.READ, Identity.ANYONE)), -1)
                .block(SOON);
        operator.raw()
                .deleteSubtree("/team", false)
                .repeat()
                .takeUntil(deleted -> !deleted.more())
                .blockLast(SOON);
        servesAndRestarts(operator);
    }

    /** Each znode gets a different ACL, so that deduplication does not help. */
    private static List<Acl> longAcl(int znode) {
        return IntStream.range(0, 80)
                .mapToObj(i ->
                        new Acl(1 + i / 10, new Identity("ip", i % 10 + ".1." + znode / 100 % 100 + "." + znode % 100)))
                .toList();
    }

    /** Returns the reply or the error. */
    private static JsonNode ask(RSocket socket, String route, Map<String, Object> body) {
        try {
            Payload request = ByteBufPayload.create(
                    Unpooled.wrappedBuffer(JSON.writeValueAsBytes(body)),
                    TaggingMetadataCodec.createTaggingContent(ByteBufAllocator.DEFAULT, List.of(route)));
            return JSON.readTree(socket.requestResponse(request)
                    .map(Payload::getDataUtf8)
                    .onErrorResume(CustomRSocketException.class, refusal -> Mono.just(refusal.getMessage()))
                    .block(SOON));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
