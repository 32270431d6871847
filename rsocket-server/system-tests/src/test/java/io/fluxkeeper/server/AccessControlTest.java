package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.SinglePeerEnsemble.assertDenied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests access control through both ports, before and after ACLs are enforced. */
class AccessControlTest {
    /** Grants access only to the client that sets the ACL. */
    private static final List<Acl> MINE = List.of(new Acl(Acl.ALL, new Identity("auth", "")));

    @TempDir
    private Path data;

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private SinglePeerEnsemble peer;

    @BeforeEach
    void start() {
        peer = new SinglePeerEnsemble(
                data, server -> server.meterRegistry(meters).set(ConfigKey.ADMIN, "127.0.0.1:0"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        peer.close();
    }

    private FluxkeeperClient client(String... namesAndPasswords) {
        return peer.client(options -> {
            List.of(namesAndPasswords).forEach(proof -> options.authenticate("digest", proof));
            return options;
        });
    }

    @Test
    void onlyIdentitiesInTheAclCanReadAndWrite() {
        FluxkeeperClient anna = client("anna:secret");
        anna.raw().create(CreateSpec.of("/mine").data(new byte[] {1}).acl(MINE)).block(SOON);
        FluxkeeperClient again = client("anna:secret");
        assertThat(again.raw().get("/mine").block(SOON).data()).containsExactly(1);
        assertThat(again.whoAmI().block(SOON)).contains(new Identity("digest", "anna:x"));
        for (FluxkeeperClient other : List.of(client(), client("anna:wrong"))) {
            assertDenied(() -> other.raw().get("/mine").block(SOON));
            assertDenied(() -> other.raw().exists("/mine").block(SOON));
            assertDenied(() -> other.raw().children("/mine").block(SOON));
            assertDenied(() -> other.raw().set("/mine", null).block(SOON));
            assertDenied(() -> other.raw().setAcl("/mine", null, -1).block(SOON));
            assertDenied(() -> other.raw().acl("/mine").block(SOON));
            assertDenied(() -> other.raw().create("/mine/a", null).block(SOON));
        }
        anna.raw().setAcl("/mine", null, 0).block(SOON);
        assertThat(client().raw().get("/mine").block(SOON).data()).containsExactly(1);
    }

    @Test
    void aNewZnodeIsAsClosedAsItsParentByEveryRoute() throws Exception {
        FluxkeeperClient anna = client("anna:secret");
        anna.raw().create(CreateSpec.of("/anna").acl(MINE)).block(SOON);
        CommandLines commands = new CommandLines(peer.address());
        HttpRequest newChild = HttpRequest.newBuilder(
                        URI.create("http://" + peer.server().adminAddress().orElseThrow() + "/znode?path=/anna/http"))
                .header(
                        "Authorization",
                        "Bearer "
                                + Files.readString(data.resolve("operator.token"))
                                        .strip())
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(SOON)
                .build();

        anna.at("/anna/java/put").put("secret").block(SOON);
        anna.raw().create("/anna/raw", null).block(SOON);
        commands.run("--auth=anna:secret", "put", "/anna/db/password", "secret");
        commands.run("--auth=anna:secret", "create", "-p", "/anna/cli/create");
        commands.run("--auth=anna:secret", "create", "--acl", "world:anyone:cdrwa", "/anna/public");
        try (HttpClient http = HttpClient.newHttpClient()) {
            assertThat(http.send(newChild, HttpResponse.BodyHandlers.ofString()).statusCode())
                    .isEqualTo(200);
        }

        FluxkeeperClient stranger = client();
        for (String path : List.of("java", "java/put", "raw", "db", "db/password", "cli", "cli/create", "http")) {
            assertDenied(() -> stranger.raw().get("/anna/" + path).block(SOON));
            assertDenied(() -> stranger.raw().set("/anna/" + path, null).block(SOON));
        }
        stranger.raw().set("/anna/public", null).block(SOON);
    }

    @Test
    void aStrangerCannotDeleteAClosedZnodeBelowTheOpenRoot() throws Exception {
        FluxkeeperClient anna = client("anna:secret");
        anna.raw().create(CreateSpec.of("/app").acl(MINE)).block(SOON);
        ZooKeeper zooKeeper = peer.zooKeeper(event -> {});

        assertDenied(() -> client().raw().delete("/app").block(SOON));
        assertDenied(() -> client().raw().deleteSubtree("/app").blockLast(SOON));
        assertThatThrownBy(() -> zooKeeper.delete("/app", -1)).isInstanceOf(KeeperException.NoAuthException.class);
        anna.raw().delete("/app").block(SOON);
    }

    @Test
    void anEntryWithoutPermissionsAllowsNothing() throws Exception {
        FluxkeeperClient anna = client("anna:secret");
        ZooKeeper zooKeeper = peer.zooKeeper(event -> {});
        List<Acl> nothing = List.of(new Acl(0, Identity.ANYONE));
        anna.raw().create(CreateSpec.of("/closed").acl(nothing)).block(SOON);
        zooKeeper.create(
                "/shut",
                null,
                Collections.singletonList(new ACL(0, ZooDefs.Ids.ANYONE_ID_UNSAFE)),
                org.apache.zookeeper.CreateMode.PERSISTENT);
        for (String path : List.of("/closed", "/shut")) {
            assertDenied(() -> anna.raw().get(path).block(SOON));
            assertDenied(() -> anna.raw().setAcl(path, null, -1).block(SOON));
            assertThatThrownBy(() -> zooKeeper.getACL(path, null)).isInstanceOf(KeeperException.NoAuthException.class);
            assertThat(peer.operator().raw().acl(path).block(SOON).acl()).isEqualTo(nothing);
        }
    }

    @Test
    void multiZnodeReadsCheckEachAclSeparately() {
        FluxkeeperClient anna = client("anna:secret");
        anna.raw().create(CreateSpec.of("/mine").data(new byte[] {1}).acl(MINE)).block(SOON);
        anna.raw().create("/open", new byte[] {2}).block(SOON);
        List<ReadOperation> reads =
                List.of(new ReadOperation.Get(ZnodePath.of("/mine")), new ReadOperation.Get(ZnodePath.of("/open")));
        assertThat(anna.raw().multiRead(reads).block(SOON).results())
                .extracting(result -> ((ReadResult.Data) result).data()[0])
                .containsExactly((byte) 1, (byte) 2);
        List<ReadResult> shown = client().raw().multiRead(reads).block(SOON).results();
        assertThat(((ReadResult.Refused) shown.get(0)).code()).isEqualTo(ErrorCode.NO_AUTH);
        assertThat(((ReadResult.Data) shown.get(1)).data()).containsExactly(2);

        ChildrenSpec one = ChildrenSpec.of("/").pageSize(1); // so that there are several pages
        assertThat(client().raw().list(one, true).collectList().block(SOON))
                .extracting(child -> child.name() + " " + (child.data() == null ? "-" : child.data().length))
                .containsExactly("mine -", "open 1", "zookeeper 0");
        assertThatThrownBy(() -> client().raw().list(one.asOfOneMoment(), true).blockLast(SOON))
                .hasMessageContaining("only child names");
    }

    @Test
    void anObserverSeesEachZnodeForAsLongAsItMayReadIt() throws Exception {
        FluxkeeperClient anna = client("anna:secret");
        anna.raw().create("/a", null).block(SOON);
        anna.raw()
                .create(CreateSpec.of("/a/secret").data(new byte[] {1}).acl(MINE))
                .block(SOON);
        anna.raw().create("/a/open", null).block(SOON);
        BlockingQueue<String> seen = new LinkedTransferQueue<>();
        client().observe(ObserveSpec.subtree("/a").includingData())
                .subscribe(
                        event -> {
                            if (event instanceof TreeEvent.Present present) {
                                seen.add("present " + present.path());
                            } else if (event instanceof TreeEvent.Changed changed) {
                                seen.add(changed.type() + " " + changed.path() + " "
                                        + (changed.data() == null ? "" : "data"));
                            }
                        },
                        error -> seen.add(error.toString()));
        assertThat(next(seen)).isEqualTo("present /a");
        assertThat(next(seen)).isEqualTo("present /a/open");
        anna.raw().set("/a/secret", new byte[] {2}).block(SOON);
        anna.raw().setAcl("/a/secret", null, -1).block(SOON);
        assertThat(next(seen)).isEqualTo("CREATED /a/secret data");
        anna.raw().set("/a/secret", new byte[] {3}).block(SOON);
        assertThat(next(seen)).isEqualTo("DATA_CHANGED /a/secret data");
        anna.raw().setAcl("/a/secret", MINE, -1).block(SOON);
        assertThat(next(seen)).isEqualTo("DELETED /a/secret ");
        anna.raw().set("/a/secret", new byte[] {4}).block(SOON);
        anna.raw().delete("/a/secret").block(SOON);
        anna.raw().delete("/a/open").block(SOON);
        assertThat(next(seen)).isEqualTo("DELETED /a/open ");
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return queue.poll(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void clientsOfZooKeeperHaveTheSameIdentities() throws Exception {
        BlockingQueue<WatchedEvent> events = new LinkedTransferQueue<>();
        ZooKeeper anna = peer.zooKeeper(event -> {});
        anna.addAuthInfo("digest", "anna:secret".getBytes(StandardCharsets.UTF_8));
        anna.create("/zk", new byte[] {1}, ZooDefs.Ids.CREATOR_ALL_ACL, org.apache.zookeeper.CreateMode.PERSISTENT);
        assertThat(client("anna:secret").raw().get("/zk").block(SOON).data()).containsExactly(1);

        ZooKeeper other = peer.zooKeeper(event -> {});
        assertThatThrownBy(() -> other.getData("/zk", false, null)).isInstanceOf(KeeperException.NoAuthException.class);
        assertThatThrownBy(() -> other.setACL("/zk", ZooDefs.Ids.OPEN_ACL_UNSAFE, -1))
                .isInstanceOf(KeeperException.NoAuthException.class);
        Stat stat = anna.setACL("/zk", ZooDefs.Ids.READ_ACL_UNSAFE, 0);
        assertThat(stat.getAversion()).isEqualTo(1);
        assertThat(other.getACL("/zk", null)).isEqualTo(ZooDefs.Ids.READ_ACL_UNSAFE);
        assertThat(other.getData("/zk", events::add, null)).containsExactly(1);
        assertThatThrownBy(() -> other.setData("/zk", null, -1)).isInstanceOf(KeeperException.NoAuthException.class);

        // The client cannot read the znode when it changes, so the watch is consumed without an event.
        peer.operator().raw().setAcl("/zk", MINE_OF_ANNA, -1).block(SOON);
        anna.setData("/zk", new byte[] {2}, -1);
        peer.operator().raw().setAcl("/zk", null, -1).block(SOON);
        other.sync("/", (code, path, context) -> {}, null);
        assertThat(other.getData("/zk", false, null)).containsExactly(2);
        SinglePeerEnsemble.awaitEvents(other);
        assertThat(events).isEmpty();
    }

    private static final List<Acl> MINE_OF_ANNA =
            List.of(new Acl(Acl.ALL, new Identity("digest", digestOf("anna:secret"))));

    private static String digestOf(String userAndPassword) {
        try {
            return org.apache.zookeeper.server.auth.DigestAuthenticationProvider.generateDigest(userAndPassword);
        } catch (java.security.NoSuchAlgorithmException everyJavaHasIt) {
            throw new IllegalStateException(everyJavaHasIt);
        }
    }

    @Test
    void operatorCanRepairAnAclLockout() throws Exception {
        FluxkeeperClient anna = client("anna:secret");
        anna.raw().setAcl("/", List.of(new Acl(Acl.READ, Identity.ANYONE)), -1).block(SOON);
        assertDenied(() -> anna.raw().create("/x", null).block(SOON));
        assertDenied(() -> anna.raw().setAcl("/", null, -1).block(SOON));
        assertDenied(
                () -> anna.admin().changeSettings(Map.of("enforceAcls", 0L)).block(SOON));
        FluxkeeperClient operator = peer.operator();
        operator.admin().changeSettings(Map.of("enforceAcls", 0L)).block(SOON);
        anna.raw().create("/x", null).block(SOON);
        operator.admin().changeSettings(Map.of("enforceAcls", 1L)).block(SOON);
        assertDenied(() -> anna.raw().create("/y", null).block(SOON));
        operator.raw().setAcl("/", null, -1).block(SOON);
        anna.raw().create("/y", null).block(SOON);
    }

    @Test
    void creatorAclWithTooManyIdentitiesIsRejected() throws Exception {
        String[] proofs =
                IntStream.range(0, 60).mapToObj(i -> "user" + i + ":secret").toArray(String[]::new);
        FluxkeeperClient many = client(proofs);
        many.raw().create("/many", null).block(SOON);
        for (ThrowingCallable call : List.<ThrowingCallable>of(
                () -> many.raw().setAcl("/many", MINE, -1).block(SOON),
                () -> many.raw().create(CreateSpec.of("/mine").acl(MINE)).block(SOON))) {
            assertThatThrownBy(call)
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("INVALID_ACL")
                    .hasMessageContaining("1024 characters");
        }
        ZooKeeper zooKeeper = peer.zooKeeper(event -> {});
        for (String proof : proofs) {
            zooKeeper.addAuthInfo("digest", proof.getBytes(StandardCharsets.UTF_8));
        }
        assertThatThrownBy(() -> zooKeeper.setACL("/many", ZooDefs.Ids.CREATOR_ALL_ACL, -1))
                .isInstanceOf(KeeperException.InvalidACLException.class);
    }

    @Test
    void userNameTooLongForAnAclIsRejected() {
        assertDenied(() -> client("x".repeat(1_000) + ":secret"));
    }

    @Test
    void wrongOperatorTokenClosesTheConnectionWithAReason() {
        assertThatThrownBy(() -> peer.client("super", "guess"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("wrong operator token; each peer has its own");
    }

    @Test
    void unenforcedAclViolationsAreCounted() throws Exception {
        client("anna:secret").raw().create(CreateSpec.of("/mine").acl(MINE)).block(SOON);
        peer.operator().admin().changeSettings(Map.of("enforceAcls", 0L)).block(SOON);
        FluxkeeperClient other = client("bert:secret");
        double before = wouldRefuse();
        other.raw().get("/mine").block(SOON);
        other.raw().set("/mine", null).block(SOON);
        other.raw().create("/mine/a", null).block(SOON);
        assertThat(wouldRefuse() - before).isEqualTo(3);
        client("anna:secret").raw().get("/mine").block(SOON);
        other.raw().get("/").block(SOON);
        assertThat(wouldRefuse() - before).isEqualTo(3);
    }

    private double wouldRefuse() {
        return meters.get("fluxkeeper.access.would.refuse").functionCounter().count();
    }
}
