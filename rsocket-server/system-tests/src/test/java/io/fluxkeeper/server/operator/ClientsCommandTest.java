package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Tests listing connected clients and lock holders, for both protocols and their recipes. */
@Tag("slow")
class ClientsCommandTest {

    @TempDir
    private Path data;

    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private final List<CuratorFramework> curators = new ArrayList<>();
    private FluxkeeperServer server;
    private CommandLines commands;

    @BeforeEach
    void start() {
        server = FluxkeeperServer.builder()
                .dataDirectory(data)
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        commands = new CommandLines(List.of(server.clientAddress()));
    }

    @AfterEach
    void stop() {
        curators.forEach(CuratorFramework::close);
        clients.forEach(client -> client.close().block(SOON));
        server.stop().block(SOON);
    }

    private FluxkeeperClient client() {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate("digest", "ann:s3cret")
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    private CuratorFramework curator() {
        CuratorFramework curator = CuratorFrameworkFactory.newClient(
                server.zooKeeperAddress().orElseThrow().toString(), 30_000, 30_000, new RetryOneTime(100));
        curator.start();
        curators.add(curator);
        return curator;
    }

    private static List<JsonNode> json(Run run) throws Exception {
        assertThat(run.code()).as(run.err()).isZero();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : run.lines()) {
            lines.add(new ObjectMapper().readTree(line));
        }
        return lines;
    }

    /** Returns each holder as {@code STATE ADDRESS-KNOWN NAME}. */
    private List<String> holders(String path) throws Exception {
        return json(commands.run("--json", "holders", path)).stream()
                .map(line -> (line.get("holds").asBoolean() ? "holds" : "waits")
                        + (line.get("address").asText().startsWith("127.0.0.1:") ? "" : " from nowhere")
                        + (line.get("name").asText().isEmpty()
                                ? ""
                                : " " + line.get("name").asText()))
                .toList();
    }

    @Test
    void bothKindsOfClientsAreShownWithoutTheirSecrets() throws Exception {
        FluxkeeperClient client = client();
        client.raw().create("/mine", null, CreateMode.EPHEMERAL).block(SOON);
        client.watch(WatchSpec.znode("/mine")).subscribe();
        client.raw().sync().block(SOON);
        String session =
                client.raw().exists("/mine").block(SOON).ephemeralOwner().toString();
        Run run;
        try (ZooKeeper zooKeeper =
                new ZooKeeper(server.zooKeeperAddress().orElseThrow().toString(), 30_000, event -> {})) {
            zooKeeper.exists("/a", true);
            zooKeeper.exists("/b", true);
            run = commands.run("--json", "clients");
        }
        List<JsonNode> lines = json(run);

        assertThat(run.out()).doesNotContain("s3cret");
        JsonNode ours = lines.stream()
                .filter(line -> line.get("sessions").toString().equals("[\"" + session + "\"]"))
                .findFirst()
                .orElseThrow();
        assertThat(ours.get("protocol").asText()).isEqualTo("fluxkeeper");
        assertThat(ours.get("identities").toString()).isEqualTo("[\"ip:127.0.0.1\",\"digest:ann:x\"]");
        assertThat(ours.get("watches").asInt()).isEqualTo(1);
        assertThat(ours.get("requests").asInt()).isGreaterThanOrEqualTo(4);
        assertThat(ours.get("address").asText()).startsWith("127.0.0.1:");
        JsonNode theirs = lines.stream()
                .filter(line -> line.get("protocol").asText().equals("zookeeper"))
                .findFirst()
                .orElseThrow();
        assertThat(theirs.get("sessions")).hasSize(1);
        assertThat(theirs.get("watches").asInt()).isEqualTo(2);
        assertThat(commands.run("clients").lines().get(0))
                .matches("PEER +ADDRESS +PROTOCOL +SINCE +SESSION +REQUESTS +WATCHES +IDENTITIES");
    }

    @Test
    void holdersListsHoldersAndWaitersOfNativeRecipes() throws Exception {
        FluxkeeperClient holder = client();
        Lease lease = DistributedLock.of(LockSpec.exclusive("/lock").heldBy("first"))
                .acquire(holder)
                .block(SOON);
        DistributedLock.of(LockSpec.shared("/lock").heldBy("second"))
                .acquire(client())
                .subscribe();
        await().untilAsserted(() -> assertThat(holders("/lock")).containsExactly("holds first", "waits second"));
        lease.release().block(SOON);
        await().untilAsserted(() -> assertThat(holders("/lock")).containsExactly("holds second"));

        DistributedLock.of(LockSpec.permits("/pool", 2, 3).heldBy("two"))
                .acquire(holder)
                .block(SOON);
        DistributedLock.of(LockSpec.permits("/pool", 2, 3).heldBy("more"))
                .acquire(client())
                .subscribe();
        await().untilAsserted(() ->
                assertThat(holders("/pool")).containsExactly("holds two", "holds two", "waits more", "waits more"));
        assertThat(commands.run("holders", "-n", "3", "/pool").lines().get(3)).startsWith("waits");
        assertThat(commands.run("holders", "/none").err()).isEqualTo("fluxkeeper: NO_NODE: /none does not exist\n");
        assertThat(commands.run("holders", "-n", "1", "/pool"))
                .satisfies(run -> assertThat(run.lines()).hasSize(2))
                .satisfies(run -> assertThat(run.err())
                        .isEqualTo("fluxkeeper: 3 more holders or waiters are not shown; raise -n to see them\n"));
    }

    @Test
    void holdersListsHoldersAndWaitersOfCuratorRecipes() throws Exception {
        CuratorFramework first = curator();
        CuratorFramework second = curator();
        new InterProcessMutex(first, "/mutex").acquire();
        inBackground(() -> new InterProcessMutex(second, "/mutex").acquire(SOON.toSeconds(), TimeUnit.SECONDS));
        new InterProcessReadWriteLock(first, "/both").readLock().acquire();
        new InterProcessReadWriteLock(second, "/both").readLock().acquire();
        inBackground(() ->
                new InterProcessReadWriteLock(second, "/both").writeLock().acquire(SOON.toSeconds(), TimeUnit.SECONDS));
        new InterProcessSemaphoreV2(first, "/pool", 1).acquire();
        inBackground(() -> new InterProcessSemaphoreV2(second, "/pool", 1).acquire(SOON.toSeconds(), TimeUnit.SECONDS));
        try (LeaderLatch leads = new LeaderLatch(first, "/office", "a");
                LeaderLatch follows = new LeaderLatch(second, "/office", "b")) {
            leads.start();
            leads.await();
            follows.start();
            await().untilAsserted(() -> assertThat(holders("/office")).containsExactly("holds a", "waits b"));
        }
        await().untilAsserted(() -> assertThat(states("/mutex")).containsExactly("holds", "waits"));
        await().untilAsserted(() -> assertThat(states("/both")).containsExactly("holds", "holds", "waits"));
        await().untilAsserted(() -> assertThat(states("/pool")).containsExactly("holds", "waits"));
        first.create()
                .withMode(org.apache.zookeeper.CreateMode.EPHEMERAL)
                .forPath("/controller", "broker 1".getBytes(StandardCharsets.UTF_8));
        assertThat(holders("/controller")).containsExactly("holds broker 1");
    }

    /** Omits names, because Curator stores the holder's address when no name is given. */
    private List<String> states(String path) throws Exception {
        return holders(path).stream().map(line -> line.substring(0, 5)).toList();
    }

    private interface Work {
        void run() throws Exception;
    }

    private static void inBackground(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Exception stopped) {
                // The test is over.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Test
    void clientsAndHandoverRequireAnOperatorOnceUsersExist() {
        String token = data.resolve("operator.token").toString();
        assertThat(commands.run("clients").code()).isZero();
        assertThat(commands.run("--token-file", token, "users", "add", "--no-password", "anna")
                        .code())
                .isZero();

        for (List<String> command : List.of(List.of("clients"), List.of("handover"))) {
            Run refused = commands.run(command.toArray(String[]::new));
            assertThat(refused.code()).isEqualTo(1);
            assertThat(refused.err()).contains("NO_AUTH: this ensemble has users, so only an operator");
        }
        assertThat(commands.run("--token-file", token, "clients").code()).isZero();
        assertThat(commands.run("peers").code()).isZero();
    }

    @Test
    void holdersFollowsCuratorsDowngradeOfAWriteLock() throws Exception {
        InterProcessReadWriteLock lock =
                new InterProcessReadWriteLock(curator(), "/rw", "curator".getBytes(StandardCharsets.UTF_8));
        lock.writeLock().acquire();
        DistributedLock.of(LockSpec.exclusive("/rw").heldBy("next"))
                .acquire(client())
                .subscribe();
        await().until(() -> holders("/rw").size() == 2);
        lock.readLock().acquire();
        assertThat(holders("/rw")).containsExactly("holds curator", "holds curator", "waits next");
        lock.writeLock().release();
        assertThat(holders("/rw")).containsExactly("holds curator", "waits next");
    }

    @Test
    void aFreeLockHasNoHolders() throws Exception {
        FluxkeeperClient client = client();
        for (String path : List.of("/top", "/locks/a", "/locks/deep/a")) {
            DistributedLock.of(path).acquire(client).flatMap(Lease::release).block(SOON);
            await().until(() -> client.raw().exists(path).block(SOON) == null);
            assertThat(holders(path)).isEmpty();
            assertThat(commands.run("holders", path).lines())
                    .singleElement()
                    .asString()
                    .startsWith("STATE");
            assertThat(commands.run("holders", "-R", path).code()).isZero();
        }
        assertThat(commands.run("holders", "/lokcs/a").err()).contains("NO_NODE");
        assertThat(commands.run("holders", "/tpo").err()).contains("NO_NODE");

        // The change log keeps 128 MiB.
        Flux.range(0, 140)
                .concatMap(any -> client.at("/busy").put(new byte[1_000_000]))
                .blockLast(SOON);
        await().until(() -> commands.run("history", "/top").code() != 0);
        assertThat(holders("/top")).isEmpty();
        assertThat(holders("/locks/a")).isEmpty();
        assertThat(commands.run("holders", "/lokcs/a").err()).contains("NO_NODE");
    }
}
