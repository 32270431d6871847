package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.SinglePeerEnsemble.assertDenied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests which administrative actions require an operator, for each way of restricting access to an ensemble. */
@Tag("slow")
class OperatorPolicyTest {
    private static final List<Acl> READ_ONLY = List.of(new Acl(Acl.READ, Identity.ANYONE));
    private static final List<Acl> MINE = List.of(new Acl(Acl.ALL, new Identity("auth", "")));
    private static final Map<String, Long> SETTING = Map.of("ephemeralsMax", 5L);

    enum ClosedBy {
        USERS,
        ACCESS_SUPER,
        ROOT_ACL
    }

    @TempDir
    private Path data;

    private SinglePeerEnsemble peer;

    @AfterEach
    void stop() throws InterruptedException {
        peer.close();
    }

    private void start(UnaryOperator<FluxkeeperServer.Builder> settings) {
        peer = new SinglePeerEnsemble(data, settings);
    }

    private void start(ClosedBy closedBy) throws IOException {
        start(server -> closedBy == ClosedBy.ACCESS_SUPER ? server.set(ConfigKey.SUPER, "user:root") : server);
        if (closedBy == ClosedBy.USERS) {
            peer.operator().admin().users().add("root", null).block(SOON);
        } else if (closedBy == ClosedBy.ROOT_ACL) {
            peer.operator().raw().setAcl("/", READ_ONLY, -1).block(SOON);
        }
    }

    /** The data is not a valid member list, so an authorized client gets {@code BAD_ARGUMENTS} and nothing changes. */
    private static void writeMembers(FluxkeeperClient client) {
        client.raw().create(MemberList.PATH, new byte[] {'?'}).block(SOON);
    }

    private String word(String word) throws IOException {
        HostPort address = peer.server().zooKeeperAddress().orElseThrow();
        try (Socket socket = new Socket(address.host(), address.port())) {
            socket.setSoTimeout((int) SOON.toMillis());
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClosedEnsembleReservesAdministrationForOperators(ClosedBy closedBy) throws Exception {
        start(closedBy);
        FluxkeeperClient operator = peer.operator();
        operator.raw().create("/zookeeper/note", null).block(SOON);
        FluxkeeperClient stranger = peer.client("digest", "eve:secret");

        assertDenied(() -> writeMembers(stranger));
        assertDenied(() -> stranger.admin().changeSettings(SETTING).block(SOON));
        assertDenied(() -> stranger.admin().peer().handOver(null).block(SOON));
        assertDenied(() -> stranger.admin().peer().clients().blockLast(SOON));
        ZnodePath note = ZnodePath.of("/zookeeper/note");
        for (Operation write : List.of(
                new Operation.Create("/zookeeper/a", null, CreateMode.PERSISTENT, null),
                new Operation.Create("/zookeeper/", null, CreateMode.PERSISTENT_SEQUENTIAL, null),
                new Operation.Create("/zookeeper/quota", null, CreateMode.PERSISTENT_SEQUENTIAL, null),
                new Operation.Create(
                        "/zookeeper/a/b", null, CreateMode.PERSISTENT, null, null, Set.of(CreateOption.PARENTS)),
                new Operation.SetData(ZnodePath.of("/zookeeper"), null, -1),
                new Operation.SetData(note, null, -1),
                new Operation.Delete(note, -1),
                new Operation.DeleteSubtree(note, true),
                new Operation.SetAcl(ZnodePath.of("/zookeeper"), MINE, -1),
                new Operation.SetAcl(ZnodePath.of("/zookeeper/quota"), MINE, -1))) {
            assertDenied(() -> stranger.raw().multi(List.of(write)).block(SOON));
        }
        ZooKeeper zooKeeper = peer.zooKeeper(event -> {});
        zooKeeper.addAuthInfo("digest", "eve:secret".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> zooKeeper.setACL("/zookeeper", ZooDefs.Ids.CREATOR_ALL_ACL, -1))
                .isInstanceOf(KeeperException.NoAuthException.class);
        assertThat(word("cons")).contains("only operators").doesNotContain("127.0.0.1");
        assertThat(word("stat")).contains("Mode: standalone").doesNotContain("127.0.0.1");

        assertThatThrownBy(() -> writeMembers(operator)).hasMessageContaining("BAD_ARGUMENTS");
        operator.admin().changeSettings(SETTING).block(SOON);
        assertThat(operator.admin().peer().clients().collectList().block(SOON)).isNotEmpty();
        operator.raw().delete(note.value()).block(SOON);
    }

    @Test
    void anOpenEnsembleStaysOpenAndASingleAclProtectsTheMembers() throws Exception {
        start(UnaryOperator.identity());
        FluxkeeperClient stranger = peer.client();
        assertThatThrownBy(() -> writeMembers(stranger)).hasMessageContaining("BAD_ARGUMENTS");

        peer.client("digest", "anna:secret")
                .raw()
                .create(CreateSpec.of("/secret").acl(MINE))
                .block(SOON);

        assertDenied(() -> writeMembers(stranger));
        stranger.admin().changeSettings(SETTING).block(SOON);
        stranger.raw().create("/zookeeper/note", null).block(SOON);
        assertThat(stranger.admin().peer().clients().collectList().block(SOON)).isNotEmpty();
        assertThat(word("cons")).contains("127.0.0.1");
    }

    @Test
    void aTeamManagesItsOwnQuotaAndCannotObstructAnother() throws Exception {
        start(UnaryOperator.identity());
        FluxkeeperClient anna = peer.client("digest", "anna:secret");
        FluxkeeperClient eve = peer.client("digest", "eve:secret");
        anna.raw().create(CreateSpec.of("/anna").acl(MINE)).block(SOON);
        peer.operator().raw().setAcl("/", READ_ONLY, -1).block(SOON);
        String directory = "/zookeeper/quota/anna";

        assertDenied(() -> eve.raw().create(CreateSpec.of(directory).acl(MINE)).block(SOON));
        assertDenied(
                () -> eve.raw().create(directory, null, CreateMode.EPHEMERAL).block(SOON));
        anna.admin().setQuota("/anna", new QuotaLimits(null, null, 10L, null)).block(SOON);
        assertDenied(() -> eve.raw().setAcl(directory, MINE, -1).block(SOON));
        assertDenied(() -> eve.raw().delete(directory + "/zookeeper_stats").block(SOON));
        anna.admin().deleteQuota("/anna").block(SOON);

        assertThat(anna.raw().exists(directory).block(SOON)).isNull();
    }
}
