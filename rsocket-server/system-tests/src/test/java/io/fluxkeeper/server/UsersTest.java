package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.SinglePeerEnsemble.assertDenied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.UserAccounts.User;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests users through both ports: who may add them, how they authenticate, and what revokes their access. */
@Tag("slow")
class UsersTest {
    private static final Identity ANNA = new Identity("user", "anna");
    private static final List<Acl> ANNAS = List.of(new Acl(Acl.ALL, ANNA));

    @TempDir
    private Path data;

    private SinglePeerEnsemble peer;
    private FluxkeeperClient operator;

    @BeforeEach
    void start() throws Exception {
        peer = new SinglePeerEnsemble(data);
        operator = peer.operator();
    }

    @AfterEach
    void stop() throws InterruptedException {
        peer.close();
    }

    @Test
    void userAuthenticatesByPasswordOrToken() {
        operator.admin().users().add("anna", "secret").block(SOON);
        String token = operator.admin().users().addToken("anna", "backup").block(SOON);
        FluxkeeperClient anna = peer.client("user", "anna:secret");
        assertThat(anna.whoAmI().block(SOON)).contains(ANNA);
        anna.raw()
                .create(CreateSpec.of("/mine")
                        .data(new byte[] {1})
                        .acl(List.of(new Acl(Acl.ALL, new Identity("auth", "")))))
                .block(SOON);
        assertThat(anna.raw().acl("/mine").block(SOON).acl()).isEqualTo(ANNAS);
        assertThat(peer.client("user", "anna:" + token)
                        .raw()
                        .get("/mine")
                        .block(SOON)
                        .data())
                .containsExactly(1);
        assertDenied(() -> peer.client().raw().get("/mine").block(SOON));
        for (String wrong :
                List.of("anna:wrong", "anna:", "bert:secret", "anna", "../anna:secret", "anna:" + token + "0")) {
            assertDenied(() -> peer.client("user", wrong));
        }
        assertThat(operator.admin().users().list().collectList().block(SOON))
                .containsExactly(new User("anna", true, List.of("backup")));
    }

    @Test
    void shellCredentialsAccumulateAndAWrongOneChangesNothing() {
        operator.admin().users().add("anna", "secret").block(SOON);
        operator.raw()
                .create(CreateSpec.of("/mine")
                        .data("hers".getBytes(StandardCharsets.UTF_8))
                        .acl(ANNAS))
                .block(SOON);
        String script = """
                set +e
                get /mine
                addauth user anna:secret
                addauth digest bert:secret
                create -e /held
                addauth user anna:wrong
                get /mine
                delete /held
                whoami
                """;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();

        int code = Cli.run(
                new String[] {"-c", peer.address(), "shell"},
                new ByteArrayInputStream(script.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                new AtomicBoolean());

        assertThat(code).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("hers\n", "user:anna\n", "digest:bert");
        assertThat(err.toString(StandardCharsets.UTF_8).lines().filter(line -> line.contains("NO_")))
                .hasSize(2)
                .allMatch(line -> line.contains("NO_AUTH") && !line.contains("anna:wrong"));
    }

    @Test
    void aNewPasswordEndsOnlyTheConnectionsOfTheOldOne() throws Exception {
        operator.admin().users().add("anna", "secret").block(SOON);
        String token = operator.admin().users().addToken("anna", "backup").block(SOON);
        FluxkeeperClient leaked = peer.client("user", "anna:secret");
        leaked.raw().create(CreateSpec.of("/mine").acl(ANNAS)).block(SOON);
        BlockingQueue<WatchedEvent> ended = new LinkedTransferQueue<>();
        BlockingQueue<WatchedEvent> goesOn = new LinkedTransferQueue<>();
        ZooKeeper byPassword = peer.zooKeeper(ended::add);
        byPassword.addAuthInfo("user", "anna:secret".getBytes(StandardCharsets.UTF_8));
        byPassword.getData("/mine", false, null);
        ZooKeeper byToken = peer.zooKeeper(goesOn::add);
        byToken.addAuthInfo("user", ("anna:" + token).getBytes(StandardCharsets.UTF_8));
        byToken.getData("/mine", false, null);

        operator.admin().users().setPassword("anna", "other").block(SOON);

        leaked.sessionStates().ofType(SessionState.Suspended.class).next().block(SOON);
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(leaked.connectionRefusal().orElse("")).contains("NO_AUTH", "password"));
        awaitState(ended, Watcher.Event.KeeperState.AuthFailed);
        assertDenied(() -> peer.client("user", "anna:secret"));
        peer.client("user", "anna:other").raw().get("/mine").block(SOON);
        byToken.getData("/mine", false, null);
        SinglePeerEnsemble.awaitEvents(byToken);
        assertThat(goesOn).extracting(WatchedEvent::getState).containsOnly(Watcher.Event.KeeperState.SyncConnected);
    }

    @Test
    void aClientThatSuppliesTheNewPasswordKeepsItsSession() {
        operator.admin().users().add("anna", "secret").block(SOON);
        AtomicReference<String> credential = new AtomicReference<>("anna:secret");
        FluxkeeperClient anna = peer.client(options -> options.authenticate("user", credential::get));
        anna.raw().create("/held", null, CreateMode.EPHEMERAL).block(SOON);
        CompletableFuture<?> suspended =
                anna.sessionStates().ofType(SessionState.Suspended.class).next().toFuture();

        credential.set("anna:other");
        operator.admin().users().setPassword("anna", "other").block(SOON);

        assertThat(suspended).succeedsWithin(SOON);
        await().atMost(SOON)
                .ignoreExceptionsInstanceOf(RefusedException.class)
                .until(() -> anna.at("/held").exists().block(SOON));
    }

    @Test
    void removedUserIsDisconnectedAndCannotAuthenticate() {
        operator.admin().users().add("anna", "secret").block(SOON);
        FluxkeeperClient anna = peer.client("user", "anna:secret");
        anna.raw().create(CreateSpec.of("/mine").acl(ANNAS)).block(SOON);
        operator.admin().users().remove("anna").block(SOON);
        anna.sessionStates().ofType(SessionState.Suspended.class).next().block(SOON);
        assertDenied(() -> peer.client("user", "anna:secret"));
        operator.raw().get("/mine").block(SOON);
        operator.admin().users().add("anna", "secret").block(SOON); // the client can authenticate again
        anna.raw().get("/mine").block(SOON);
    }

    @Test
    void revokingATokenClosesOnlyItsConnections() throws Exception {
        operator.admin().users().add("anna", null).block(SOON);
        String token = operator.admin().users().addToken("anna", "backup").block(SOON);
        String other = operator.admin().users().addToken("anna", "report").block(SOON);
        BlockingQueue<WatchedEvent> ended = new LinkedTransferQueue<>();
        BlockingQueue<WatchedEvent> goesOn = new LinkedTransferQueue<>();
        ZooKeeper first = peer.zooKeeper(ended::add);
        first.addAuthInfo("user", ("anna:" + token).getBytes(StandardCharsets.UTF_8));
        ZooKeeper second = peer.zooKeeper(goesOn::add);
        second.addAuthInfo("user", ("anna:" + other).getBytes(StandardCharsets.UTF_8));
        first.create("/mine", null, ZooDefs.Ids.CREATOR_ALL_ACL, org.apache.zookeeper.CreateMode.PERSISTENT);
        second.getData("/mine", false, null);
        operator.admin().users().removeToken("anna", "backup").block(SOON);
        awaitState(ended, Watcher.Event.KeeperState.AuthFailed);
        assertThatThrownBy(() -> first.getData("/mine", false, null)).isInstanceOf(KeeperException.class);
        second.getData("/mine", false, null);
        SinglePeerEnsemble.awaitEvents(second);
        assertThat(goesOn).extracting(WatchedEvent::getState).containsOnly(Watcher.Event.KeeperState.SyncConnected);
    }

    private static void awaitState(BlockingQueue<WatchedEvent> events, Watcher.Event.KeeperState wanted)
            throws InterruptedException {
        WatchedEvent event;
        do {
            event = events.poll(SOON.toSeconds(), TimeUnit.SECONDS);
            assertThat(event).as("before %s", wanted).isNotNull();
        } while (event.getState() != wanted);
    }

    @Test
    void wrongPasswordGivesAZooKeeperClientAuthFailed() throws Exception {
        operator.admin().users().add("anna", "secret").block(SOON);
        BlockingQueue<WatchedEvent> events = new LinkedTransferQueue<>();
        peer.zooKeeper(events::add).addAuthInfo("user", "anna:wrong".getBytes(StandardCharsets.UTF_8));
        awaitState(events, Watcher.Event.KeeperState.AuthFailed);
    }

    @Test
    void userRecordsAreHiddenFromNonOperators() throws Exception {
        for (long enforced : List.of(1L, 0L)) {
            operator.admin().changeSettings(Map.of("enforceAcls", enforced)).block(SOON);
            BlockingQueue<String> observed = new LinkedTransferQueue<>();
            FluxkeeperClient other = peer.client();
            for (String path : List.of("/", "/zookeeper/users", "/zookeeper/users/bert")) {
                other.observe(ObserveSpec.subtree(path).includingData())
                        .subscribe(event -> observed.add(path + " " + pathOf(event)));
            }
            BlockingQueue<WatchedEvent> events = new LinkedTransferQueue<>();
            ZooKeeper watcher = peer.zooKeeper(event -> {});
            watcher.addWatch("/zookeeper/users", events::add, org.apache.zookeeper.AddWatchMode.PERSISTENT_RECURSIVE);
            operator.admin().users().add("bert", null).block(SOON);
            operator.admin().users().addToken("bert", "backup").block(SOON);
            for (String path : List.of("/zookeeper/users", "/zookeeper/users/bert", "/zookeeper/users/nobody")) {
                assertDenied(() -> other.raw().get(path).block(SOON));
                assertDenied(() -> other.raw().exists(path).block(SOON));
                assertDenied(() -> other.raw().acl(path).block(SOON));
                assertDenied(() -> other.raw().childNames(ChildrenSpec.of(path)).blockLast(SOON));
                assertDenied(() -> other.raw().set(path, null).block(SOON));
                assertDenied(() -> other.raw().delete(path).block(SOON));
                assertDenied(() -> other.raw().setAcl(path, null, -1).block(SOON));
                assertDenied(() -> other.raw().create(path, null).block(SOON));
                assertDenied(() -> other.raw().create(path + "/x", null).block(SOON));
                assertThatThrownBy(() -> watcher.exists(path, false))
                        .isInstanceOf(KeeperException.NoAuthException.class);
                assertThatThrownBy(() -> watcher.getAllChildrenNumber(path))
                        .isInstanceOf(KeeperException.NoAuthException.class);
            }
            operator.admin().users().remove("bert").block(SOON);
            other.raw().create("/done" + enforced, null).block(SOON);
            await().until(() -> observed.contains("/ /done" + enforced));
            assertThat(observed).noneMatch(event -> event.contains(" /zookeeper/users"));
            SinglePeerEnsemble.awaitEvents(watcher);
            assertThat(events).isEmpty();
        }
    }

    private static String pathOf(TreeEvent event) {
        return event instanceof TreeEvent.OfZnode change ? change.path().value() : "";
    }

    @Test
    void onlyOperatorsChangeSettingsOnceUsersExist() {
        FluxkeeperClient other = peer.client();
        other.admin().changeSettings(Map.of("ephemeralsMax", 20_000L)).block(SOON);
        operator.admin().users().add("anna", null).block(SOON);
        assertDenied(() ->
                other.admin().changeSettings(Map.of("ephemeralsMax", 30_000L)).block(SOON));
        operator.admin().changeSettings(Map.of("ephemeralsMax", 30_000L)).block(SOON);
        operator.admin().users().remove("anna").block(SOON);
        other.admin().changeSettings(Map.of("ephemeralsMax", 10_000L)).block(SOON);
    }

    @Test
    void invalidUserIsRejectedWithAReason() {
        operator.admin().users().add("anna", "secret").block(SOON);
        assertThatThrownBy(() -> operator.admin().users().add("anna", "other").block(SOON))
                .isInstanceOf(NodeExistsException.class);
        assertThatThrownBy(() -> operator.admin().users().add("a/b", "secret").block(SOON))
                .isInstanceOf(BadRequestException.class)
                .hasMessageContaining("64 characters");
        assertThatThrownBy(() -> operator.admin().users().add("bert", "").block(SOON))
                .hasMessageContaining("empty");
        assertThatThrownBy(() -> operator.raw()
                        .set("/zookeeper/users/anna", new byte[] {1})
                        .block(SOON))
                .hasMessageContaining("password pbkdf2-sha256");
        assertThatThrownBy(() ->
                        operator.raw().setAcl("/zookeeper/users/anna", null, -1).block(SOON))
                .hasMessageContaining("the ACL of a user znode cannot be changed");
        assertThatThrownBy(() -> operator.raw()
                        .create("/zookeeper/users/e", null, CreateMode.EPHEMERAL)
                        .block(SOON))
                .hasMessageContaining("persistent");
    }
}
