package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.io.DataOutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests the audit log of a real peer for operators and for clients of both protocols. */
@Tag("slow")
class AuditLogTest {
    /** Slow, but not slow enough to count as hung. */
    private static final Duration BRIEF_STALL = Duration.ofSeconds(1);

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.fluxkeeper.audit");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @TempDir
    Path directory;

    private FluxkeeperServer server;

    @BeforeEach
    void start() {
        lines.start();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(lines);
        server = FluxkeeperServer.builder()
                .dataDirectory(directory)
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.AUDIT, "on")
                .set(ConfigKey.LOG_FORMAT, "json")
                .start()
                .block(SOON);
        server.ready().block(SOON);
    }

    @AfterEach
    void stop() {
        server.stop().block(SOON);
        logger.detachAppender(lines);
    }

    /** Returns the entries for the path as "operation result", in order. */
    private List<String> about(String path) {
        return lines().stream()
                .filter(line -> line.path("path").asText().equals(path))
                .map(AuditLogTest::inShort)
                .toList();
    }

    private static String inShort(JsonNode line) {
        return line.get("operation").asText() + " " + line.get("result").asText();
    }

    private List<JsonNode> lines() {
        List<JsonNode> read = new ArrayList<>();
        for (ILoggingEvent event : List.copyOf(lines.list)) {
            String text = event.getFormattedMessage();
            assertThat(text.lines()).hasSize(1);
            try {
                read.add(JSON.readTree(text));
            } catch (java.io.IOException wrong) {
                throw new AssertionError(text, wrong);
            }
        }
        return read;
    }

    private void awaitLines(String path, String... expected) {
        await().untilAsserted(() -> assertThat(about(path)).containsExactly(expected));
    }

    private FluxkeeperClient connect() {
        return FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate("digest", "ann:secret")
                .connect()
                .block(SOON);
    }

    @Test
    void everyNativeClientOperationIsAudited() {
        FluxkeeperClient client = connect();
        client.raw().create("/a", "private".getBytes(StandardCharsets.UTF_8)).block(SOON);
        client.raw().create("/a", null).onErrorComplete().block(SOON);
        client.raw().get("/a").block(SOON);
        client.multi()
                .set("/a", new byte[0], -1)
                .create("/a/b", null, io.fluxkeeper.core.znode.CreateMode.PERSISTENT)
                .run()
                .block(SOON);
        client.multi()
                .set("/a", new byte[0], -1)
                .delete("/absent", -1)
                .run()
                .onErrorComplete()
                .block(SOON);
        client.close().block(SOON);

        awaitLines("/a", "znode.create OK", "znode.create NODE_EXISTS", "znode.set OK", "znode.set NOT_APPLIED");
        awaitLines("/a/b", "znode.create OK");
        awaitLines("/absent", "znode.delete NO_NODE");
        JsonNode first = lines().stream()
                .filter(line -> line.path("path").asText().equals("/a"))
                .findFirst()
                .orElseThrow();
        assertThat(first.get("identities").toString()).isEqualTo("[\"ip:127.0.0.1\",\"digest:ann:x\"]");
        assertThat(first.get("address").asText()).startsWith("127.0.0.1:");
        assertThat(first.get("zxid").asText()).matches("\\d+:\\d+");
        String session = first.get("session").asText();
        await().untilAsserted(() -> assertThat(lines().stream()
                        .filter(line -> line.path("session").asText().equals(session))
                        .map(AuditLogTest::inShort))
                .startsWith("session.open OK")
                .endsWith("session.close OK"));
        assertThat(lines().toString()).doesNotContain("secret", "private");
    }

    @Test
    void locksClaimsAndPutsAreAudited() {
        FluxkeeperClient client = connect();
        SharedQueue<String> queue = SharedQueue.of("/q", String.class);
        client.at("/value").put("private").repeat(1).blockLast(SOON);
        DistributedLock.of("/lock")
                .using(client, fence -> queue.put(client, "private"))
                .blockLast(SOON);
        queue.consume(client, 1, element -> Mono.just(1)).blockFirst(SOON);

        awaitLines("/value", "znode.create OK", "znode.set OK");
        awaitLines("/lock", "unlock OK");
        awaitLines("/q/ready/500-0000000000", "enqueue OK");
        awaitLines("/q/claims/500-0000000000", "claim OK");
        awaitLines("/q", "finish OK", "leave OK");
        List<JsonNode> writes = lines().stream()
                .filter(line -> line.path("path").asText().startsWith("/"))
                .toList();
        client.close().block(SOON);
        assertThat(writes).map(AuditLogTest::inShort).containsOnlyOnce("lock OK", "join OK");
        assertThat(writes).allSatisfy(line -> {
            assertThat(line.get("identities").toString()).contains("digest:ann:x");
            assertThat(line.get("session")).isNotNull().isEqualTo(writes.get(0).get("session"));
            assertThat(line.get("zxid").asText()).matches("\\d+:\\d+");
            assertThat(line.toString()).doesNotContain("private");
        });
    }

    /** The audit log is blocked until the flood is throttled or, without throttling, fully answered. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFloodOfRefusedWritesDropsNoLine(boolean ofZooKeeper) throws Exception {
        int multis = 40;
        int operations = 1_000;
        AtomicInteger written = new AtomicInteger();
        CountDownLatch fast = new CountDownLatch(1);
        AppenderBase<ILoggingEvent> slow = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                try {
                    boolean _ = fast.await(BRIEF_STALL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (InterruptedException nobodyInterruptsIt) {
                    throw new AssertionError(nobodyInterruptsIt);
                }
                written.addAndGet(event.getMessage().contains("/absent") ? 1 : 0);
            }
        };
        slow.start();
        logger.detachAppender(lines);
        logger.addAppender(slow);
        AtomicInteger answered = new AtomicInteger();
        FluxkeeperClient flooder = connect();
        FluxkeeperClient bystander = connect();
        try (ZooKeeper other =
                new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 30_000, event -> {})) {
            if (ofZooKeeper) {
                List<Op> multi = Collections.nCopies(operations, Op.delete("/absent", -1));
                for (int i = 0; i < multis; i++) {
                    other.multi(multi, (code, path, context, results) -> answered.incrementAndGet(), null);
                }
            } else {
                List<Operation> multi =
                        Collections.nCopies(operations, new Operation.Delete(ZnodePath.of("/absent"), -1));
                Flux.range(0, multis)
                        .concatMap(i -> flooder.raw()
                                .multi(multi)
                                .onErrorComplete(NoNodeException.class)
                                .doOnSuccess(none -> answered.incrementAndGet()))
                        .subscribe();
            }
            long fit = MemoryBudgets.ofThisJvm().auditBacklog() / (operations * AuditTrail.lineBytes("/absent"));
            assertThat(fit).isBetween(1L, multis / 2L);
            await().until(() -> answered.get() >= fit);
            bystander.raw().create("/absent-not", null).block(SOON);
            fast.countDown();

            await().until(() -> answered.get() == multis);
            await().untilAsserted(() -> assertThat(written).hasValue(multis * operations + 1));
        } finally {
            fast.countDown();
            logger.detachAppender(slow);
            flooder.close().block(SOON);
            bystander.close().block(SOON);
        }
    }

    @Test
    void leaderTransferRequestIsAudited() {
        FluxkeeperClient client = connect();
        client.admin().peer().handOver(new PeerId(1)).onErrorComplete().block(SOON);
        client.close().block(SOON);

        awaitLines("1", "ensemble.handover BAD_ARGUMENTS");
    }

    @Test
    void zooKeeperClientsProduceTheSameAuditLines() throws Exception {
        ZooKeeper client = new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 10_000, event -> {});
        try (client) {
            client.addAuthInfo("digest", "bob:secret".getBytes(StandardCharsets.UTF_8));
            String created = client.create("/z-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            client.setData(created, new byte[0], -1);
            client.getData(created, false, null);
            client.sync(created, (code, path, context) -> {}, null);
            try {
                client.multi(List.of(Op.delete(created, -1), Op.delete("/absent", -1), Op.check("/", -1)));
            } catch (KeeperException.NoNodeException asExpected) {
                assertThat(asExpected.getResults()).hasSize(3);
            }
            awaitLines(created, "znode.create OK", "znode.set OK", "znode.delete NOT_APPLIED");
            awaitLines("/absent", "znode.delete NO_NODE");
        }
        await().untilAsserted(() -> assertThat(lines().stream().map(AuditLogTest::inShort))
                .startsWith("session.open OK", "auth OK")
                .endsWith("session.close OK"));
        JsonNode last = lines().get(lines().size() - 1);
        assertThat(last.get("protocol").asText()).isEqualTo("zookeeper");
        assertThat(last.get("identities").toString()).isEqualTo("[\"ip:127.0.0.1\",\"digest:bob:x\"]");
    }

    /** The client disappears without closing its session, so the session outlives the connection. */
    @Test
    void sessionExpiryIsAudited() throws Exception {
        HostPort address = server.zooKeeperAddress().orElseThrow();
        try (Socket socket = new Socket(address.host(), address.port())) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(44);
            out.writeInt(0); // version
            out.writeLong(0); // last zxid
            out.writeInt(1); // shortest possible timeout
            out.writeLong(0); // session
            out.writeInt(16);
            out.write(new byte[16]);
            assertThat(socket.getInputStream().read()).isZero();
        }

        await().untilAsserted(() -> assertThat(lines().stream().map(AuditLogTest::inShort))
                .containsExactly("session.open OK", "session.expire OK"));
        assertThat(lines().get(1).get("session")).isEqualTo(lines().get(0).get("session"));
    }

    @Test
    void clientInputCannotForgeAuditLines() {
        String path = "/x\" result=OK \u2028 ü";
        FluxkeeperClient client = connect();
        client.raw().create(path, null).block(SOON);
        client.close().block(SOON);

        awaitLines(path, "znode.create OK");
        assertThat(lines.list.toString()).contains("\\\" result=OK \\u2028 ü");
    }

    @Test
    void authorizedAndUnauthorizedAdminRequestsAreAudited() throws Exception {
        String token = Files.readString(directory.resolve("operator.token")).strip();
        get("/readyz", "");
        get("/znodes?path=/zookeeper&after=x", token);
        get("/connections?token=" + token, "wrong");

        awaitLines("/znodes?path=/zookeeper", "admin OK");
        awaitLines("/connections", "admin 401");
        assertThat(lines()).hasSize(2);
        assertThat(lines().get(0).get("identities").toString()).isEqualTo("[\"ip:127.0.0.1\",\"super:\"]");
        assertThat(lines.list.toString()).doesNotContain(token);
    }

    @Test
    void operatorRequestIsAuditedDespiteAnEarlyDisconnect() throws Exception {
        String token = Files.readString(directory.resolve("operator.token")).strip();
        HostPort address = server.adminAddress().orElseThrow();
        try (Socket socket = new Socket(address.host(), address.port())) {
            String request = "POST /znode?path=/a HTTP/1.1\r\nHost: peer\r\nAuthorization: Bearer " + token
                    + "\r\nContent-Length: 1\r\n\r\nx";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        }

        await().untilAsserted(() ->
                assertThat(about("POST /znode?path=/a")).singleElement().isIn("admin OUTCOME_UNKNOWN", "admin OK"));
    }

    private void get(String path, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + server.adminAddress().orElseThrow() + path))
                .header("Authorization", "Bearer " + token)
                .timeout(SOON)
                .build();
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());
    }
}
