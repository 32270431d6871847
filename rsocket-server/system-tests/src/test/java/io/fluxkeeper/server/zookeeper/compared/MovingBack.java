package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.importing;
import static io.fluxkeeper.server.zookeeper.compared.ImportTest.tool;
import static io.fluxkeeper.server.zookeeper.compared.TreePopulator.OPEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.tool.Tools;
import io.fluxkeeper.server.zookeeper.compared.SecureClients.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * Follows the manual's instructions in both directions. Three ZooKeeper servers that require SASL and client
 * certificates are replaced by three peers, and then return. One Kafka broker runs throughout, and the clients that
 * ZooKeeper refused keep trying.
 */
class MovingBack {
    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final List<String> JVM = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    private static final Credentials KAFKA = new Credentials(true, "kafka", "Client");
    private static final Credentials GUEST = new Credentials(true, "guest", "Guest");
    private static final String SECRET = "/secret";
    private static final List<Attempt> REFUSED = List.of(
            new Attempt(Port.SECURE, new Credentials(false, null, "Client"), "/"),
            new Attempt(Port.SECURE, new Credentials(true, null, "Client"), "/"),
            new Attempt(Port.SECURE, new Credentials(true, "foreign", "Client"), "/"),
            new Attempt(Port.SECURE, new Credentials(true, "kafka", null), "/"),
            new Attempt(Port.SECURE, new Credentials(true, "kafka", "WrongPassword"), "/"),
            new Attempt(Port.PLAIN, new Credentials(false, null, null), "/"),
            new Attempt(Port.SECURE, GUEST, SECRET));

    private enum Port {
        PLAIN,
        SECURE,
        QUORUM,
        ELECTION,
        NATIVE,
        ADMIN,
        BROKER
    }

    private record Attempt(Port port, Credentials credentials, String path) {}

    private final Map<Port, List<Integer>> ports = new EnumMap<>(Port.class);
    private final List<ChildProcess> servers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean finished;
    private SecureClients clients;
    private int stages;
    private long lastZxid;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @BeforeEach
    void configure() throws Exception {
        for (Port kind : Port.values()) {
            ports.put(kind, TestPorts.take(IDS.size()));
        }
        clients = new SecureClients(directory);
        for (int id : IDS) {
            writeZooCfg(id);
        }
    }

    @AfterEach
    void stop() {
        finished = true;
        threads.shutdownNow();
        servers.forEach(ChildProcess::close);
        ports.values().forEach(TestPorts::giveBack);
        clients.close();
    }

    @Test
    void kafkaKeepsItsTopicsAndRefusedClientsStayOut() throws Exception {
        startZooKeeper();
        try (ZooKeeper client = clients.connect(port(Port.SECURE, 1), KAFKA)) {
            client.create(SECRET, null, Arrays.asList(new ACL(31, new Id("sasl", "kafka"))), CreateMode.PERSISTENT);
        }
        String connectString = joined(id -> address(Port.SECURE, id));
        try (RealKafka kafka = new RealKafka(
                directory, port(Port.BROKER, 1), connectString, clients.kafkaSettings(), clients.jvmOptions())) {
            Future<Integer> attempts = threads.submit(this::keepTrying);
            checkStage("ZooKeeper");
            assertThat(kafka.use("old")).containsExactly("old has [old]");

            moveToFluxkeeper();
            checkStage("Fluxkeeper");
            checkNativePort();
            assertThat(kafka.use("new")).containsExactlyInAnyOrder("old has [old, new]", "new has [new]");
            TreeContents topics = topics();

            moveToZooKeeper();
            checkStage("ZooKeeper again");
            topics().assertSameAs(topics);
            assertThat(kafka.use("back"))
                    .containsExactlyInAnyOrder("old has [old, new, back]", "new has [new, back]", "back has [back]");

            finished = true;
            System.out.println(attempts.get() + " attempts in the background were refused");
        }
    }

    private void writeZooCfg(int id) throws IOException {
        Files.writeString(Files.createDirectories(file(id, "data")).resolve("myid"), id + "\n");
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=30",
                "syncLimit=15",
                "dataDir=" + file(id, "data"),
                "dataLogDir=" + file(id, "logs"),
                "clientPort=" + port(Port.PLAIN, id),
                "clientPortAddress=127.0.0.1",
                "secureClientPort=" + port(Port.SECURE, id),
                "secureClientPortAddress=127.0.0.1",
                "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                "ssl.clientAuth=need",
                "sslQuorum=true",
                "authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
                "sessionRequireClientSASLAuth=true",
                "admin.enableServer=false"));
        for (String prefix : List.of("ssl.", "ssl.quorum.")) {
            clients.stores(prefix, "server").forEach((key, value) -> lines.add(key + "=" + value));
        }
        IDS.forEach(each ->
                lines.add("server." + each + "=" + address(Port.QUORUM, each) + ":" + port(Port.ELECTION, each)));
        Files.write(file(id, "zoo.cfg"), lines);
        Files.writeString(file(id, "java.env"), "SERVER_JVMFLAGS=\"" + String.join(" ", clients.jvmOptions()) + "\"\n");
    }

    private void moveToFluxkeeper() throws Exception {
        int leader = 0;
        for (int id : IDS) {
            Files.writeString(file(id, "peer.yaml"), importing(file(id, "zoo.cfg")));
            leader = srvr(id).contains("Mode: leader") ? id : leader;
        }
        stopServers();
        Path backup = directory.resolve("imported");
        System.out.print(importing(file(leader, "data"), "--logs", file(leader, "logs"), "--out", backup));
        ChildProcess.Result restore =
                peer(1, "restore", backup, "--clients-stopped").run(SOON);
        assertThat(restore.code()).as(restore.output()).isZero();
        IDS.forEach(id -> servers.add(peer(id).start()));
        awaitServing();
    }

    private void moveToZooKeeper() throws Exception {
        stopServers();
        for (int id : IDS) {
            Path config = file(id, "peer.yaml");
            Files.writeString(
                    config, Files.readString(config).replaceAll("(clientPort|secureClientPort): \\d+", "$1: off"));
            servers.add(peer(id, "--admin", address(Port.ADMIN, id)).start());
        }
        Path backup = directory.resolve("backup");
        await().pollInterval(Duration.ofSeconds(1))
                .ignoreException(Tools.FailedException.class)
                .untilAsserted(() -> tool(
                        "backup",
                        backup,
                        "--admin=" + address(Port.ADMIN, 2),
                        "--token-file=" + file(2, "peer/operator.token"),
                        "--ca=" + clients.pem("ca"),
                        "--cert=" + clients.pem("server")));
        stopServers();
        Path exported = directory.resolve("exported");
        System.out.print(tool("export-zookeeper", backup, "--out", exported));
        for (int id : IDS) {
            Files.move(file(id, "data/version-2"), file(id, "old-data"));
            Files.move(file(id, "logs/version-2"), file(id, "old-logs"));
            assertThat(Launcher.command("cp", "-r", exported.resolve("version-2"), file(id, "data"))
                            .run()
                            .code())
                    .isZero();
        }
        startZooKeeper();
    }

    /** Overrides only the converted file's data directory and native ports, which must be free on this machine. */
    private Launcher peer(int id, Object... arguments) {
        return Launcher.java(JVM)
                .main(Main.class, arguments)
                .arguments("--config", file(id, "peer.yaml"), "--data", file(id, "peer"))
                .arguments(
                        "--ensemble",
                        joined(each -> each + "=" + address(Port.QUORUM, each) + ":" + port(Port.NATIVE, each)))
                .arguments("--client", address(Port.NATIVE, id))
                .arguments("--consensus", System.getProperty("fault.consensus", "zab"))
                .appendOutputTo(file(id, "peer.log"));
    }

    private void startZooKeeper() {
        IDS.forEach(id -> servers.add(Launcher.java(JVM, clients.jvmOptions())
                .main(QuorumPeerMain.class, file(id, "zoo.cfg"))
                .appendOutputTo(file(id, "zookeeper.log"))
                .start()));
        awaitServing();
    }

    private void awaitServing() {
        IDS.forEach(id -> await("server " + id + " serves; the logs are in " + directory)
                .failFast(() -> !servers.stream().allMatch(ChildProcess::isAlive))
                .ignoreExceptions()
                .until(() -> srvr(id).contains("Mode: ")));
    }

    private String srvr(int id) throws Exception {
        return FourLetterWordMain.send4LetterWord("127.0.0.1", port(Port.PLAIN, id), "srvr");
    }

    private void stopServers() {
        servers.forEach(ChildProcess::terminate);
        servers.forEach(server -> server.awaitExit(SOON));
        servers.clear();
    }

    /** Checks access at every server, and that versions, sequence numbers and zxids continue from the last stage. */
    private void checkStage(String name) throws Exception {
        await("the broker registers")
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> clients.read(port(Port.SECURE, 1), KAFKA, "/kafka/brokers/ids/1") == Code.OK);
        for (int id : IDS) {
            List<Future<Code>> refusals = threads.invokeAll(REFUSED.stream()
                    .<Callable<Code>>map(attempt -> () -> assertRefused(attempt, id))
                    .toList());
            List<Code> codes = new ArrayList<>();
            for (Future<Code> refusal : refusals) {
                codes.add(refusal.get());
            }
            System.out.println(name + ", server " + id + ": " + codes);
            assertThat(clients.read(port(Port.SECURE, id), GUEST, "/")).isEqualTo(Code.OK);
            assertThat(clients.read(port(Port.PLAIN, id), new Credentials(false, null, "Client"), SECRET))
                    .isEqualTo(Code.OK);
        }
        try (ZooKeeper guest = clients.connect(port(Port.SECURE, 2), GUEST);
                ZooKeeper owner = clients.connect(port(Port.SECURE, 3), KAFKA)) {
            assertThatThrownBy(() -> guest.setData("/kafka/brokers/topics", null, -1))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            assertThat(owner.create(SECRET + "/", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
                    .endsWith("/%010d".formatted(stages));
            Stat written = owner.setData(SECRET, null, stages++);
            assertThat(written.getMzxid()).isGreaterThan(lastZxid);
            lastZxid = written.getMzxid();
        }
    }

    /** The port that ZooKeeper did not have must not admit a client with a certificate but no SASL. */
    private void checkNativePort() {
        Mono<FluxkeeperClient> certified = FluxkeeperClient.builder()
                .addresses(address(Port.NATIVE, 1))
                .tls(clients.pem("ca"))
                .certificate(clients.pem("guest"), clients.pem("guest"))
                .connect();
        assertThatThrownBy(
                        () -> Mono.usingWhen(certified, client -> client.raw().get("/"), FluxkeeperClient::close)
                                .block(SOON))
                .hasMessageContaining("NO_AUTH");
    }

    /** Covers the times at which servers start and stop. Returns the number of attempts. */
    private int keepTrying() throws Exception {
        int count = 0;
        for (; !finished; count++) {
            assertRefused(REFUSED.get(count % REFUSED.size()), IDS.get(count % IDS.size()));
        }
        return count;
    }

    private Code assertRefused(Attempt attempt, int id) throws Exception {
        Code result = clients.read(port(attempt.port, id), attempt.credentials, attempt.path);
        assertThat(result).as("%s at server %d", attempt, id).isNotEqualTo(Code.OK);
        return result;
    }

    /** Reads the topics' configurations, which the broker does not rewrite when it reconnects. */
    private TreeContents topics() throws Exception {
        try (ZooKeeper client = clients.connect(port(Port.SECURE, 1), KAFKA)) {
            assertThat(client.getChildren("/kafka/brokers/topics", false)).containsExactlyInAnyOrder("old", "new");
            return TreeContents.read(client, "/kafka/config");
        }
    }

    private Path file(int id, String name) {
        return directory.resolve("server-" + id).resolve(name);
    }

    private int port(Port kind, int id) {
        return ports.get(kind).get(id - 1);
    }

    private String address(Port kind, int id) {
        return "127.0.0.1:" + port(kind, id);
    }

    private static String joined(IntFunction<String> ofServer) {
        return IDS.stream().map(ofServer::apply).collect(Collectors.joining(","));
    }
}
