package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.front.Operators;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java client reads from the last of three peers, with {@link Freshness#allowStale}. */
@Tag("slow")
class StaleReadsTest {
    private static final PeerId SURVIVOR = new PeerId(1);

    private final Queue<Zxid> staleAt = new ConcurrentLinkedQueue<>();
    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private EmbeddedEnsemble ensemble;

    private FluxkeeperClient startEnsemble(boolean readOnlyMode) throws IOException {
        ensemble = EmbeddedEnsemble.start(
                        3,
                        peer -> peer.set(ConfigKey.READ_ONLY_MODE, String.valueOf(readOnlyMode))
                                .set(ConfigKey.READ_WAIT, "1s")
                                .set(ConfigKey.REPLY_BYTES_MAX, "64KiB"))
                .block(SOON);
        ensemble.ready().block(SOON);
        String token = Files.readString(ensemble.dataDirectory(SURVIVOR).resolve(Operators.TOKEN_FILE))
                .strip();
        FluxkeeperClient operator = client(builder -> builder.authenticate("super", token));
        operator.at("/config/color").put("blue").block(SOON);
        return operator;
    }

    private FluxkeeperClient client(UnaryOperator<FluxkeeperClientBuilder> options) {
        FluxkeeperClient client = options.apply(FluxkeeperClient.builder()
                        .addresses(ensemble.addresses().get(0).toString())
                        .connectTimeout(Duration.ofSeconds(10)))
                .start();
        clients.add(client);
        return client;
    }

    private void loseQuorum() {
        FluxkeeperClient probe = client(FluxkeeperClientBuilder::withoutSession);
        probe.at("/")
                .exists()
                .block(SOON); // after this first read, the peer answers it for as long as it answers anybody
        ensemble.kill(new PeerId(2)).then(ensemble.kill(new PeerId(3))).block(SOON);
        await().until(() -> probe.at("/")
                        .exists()
                        .timeout(Duration.ofMillis(500))
                        .onErrorReturn(false)
                        .map(read -> !read)
                        .block(SOON)
                && !ensemble.peer(SURVIVOR).orElseThrow().status().serving());
    }

    private ZnodeHandle stale(FluxkeeperClient client, String path) {
        return client.at(path).freshness(Freshness.allowStale(staleAt::add));
    }

    @AfterEach
    void stop() {
        clients.forEach(client -> client.close().subscribe());
        ensemble.close().block(SOON);
    }

    @Test
    void everyKindOfReadFallsBackDuringAnOutageAndSaysSo() throws IOException {
        FluxkeeperClient client = startEnsemble(true);
        client.at("/large").put(new byte[700_000]).block(SOON);
        client.at("/config/size").put("9").block(SOON);
        Zxid written = client.lastSeen();
        assertThat(stale(client, "/config/color").text().block(SOON)).isEqualTo("blue");
        assertThat(staleAt).isEmpty();

        loseQuorum();

        assertThat(stale(client, "/config/color").text().block(SOON)).isEqualTo("blue");
        assertThat(staleAt).singleElement().matches(zxid -> !written.isAfter(zxid));
        assertThat(stale(client, "/missing").get().block(SOON)).isNull();
        assertThat(staleAt).hasSize(2);
        assertThat(stale(client, "/large").get().block(SOON).data()).hasSize(700_000);
        assertThat(stale(client, "/config")
                        .childNames(spec -> spec.pageSize(1))
                        .collectList()
                        .block(SOON))
                .containsExactly("color", "size");
        assertThat(stale(client, "/config")
                        .children()
                        .map(Znode::text)
                        .collectList()
                        .block(SOON))
                .containsExactly("blue", "9");
        assertThat(stale(client, "/config").acl().block(SOON).entries()).containsExactly(Acl.OPEN);
        assertThat(stale(client, "/config/size").history().block(SOON).revisions())
                .hasSize(1);
        await().until(() -> {
            stale(client, "/config").exists().block(SOON);
            return client.leaseLeft().isZero();
        });

        ensemble.start(new PeerId(2)).then(ensemble.ready()).block(SOON);
        FluxkeeperClient next = client(builder -> builder);
        next.at("/config/color").put("green").block(SOON);
        staleAt.clear();
        assertThat(stale(next, "/config/color").text().block(SOON)).isEqualTo("green");
        assertThat(staleAt).isEmpty();
    }

    @Test
    void aRestartedPeerAuthenticatesUsersAndEnforcesAcls() throws IOException {
        FluxkeeperClient operator = startEnsemble(true);
        operator.admin().users().add("anna", null).block(SOON);
        String token = operator.admin().users().addToken("anna", "app").block(SOON);
        operator.at("/config/color")
                .setAcl(List.of(new Acl(Acl.ALL, new Identity("user", "anna"))))
                .block(SOON);
        loseQuorum();
        ensemble.restart(SURVIVOR).block(SOON);

        FluxkeeperClient anna = client(builder -> builder.authenticate("user", "anna:" + token));

        assertThat(stale(anna, "/config/color").text().block(SOON)).isEqualTo("blue");
        for (FluxkeeperClient other :
                List.of(client(builder -> builder), client(builder -> builder.authenticate("user", "anna:wrong")))) {
            assertThatThrownBy(() -> stale(other, "/config/color").text().block(SOON))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("NO_AUTH");
        }
    }

    @Test
    void theErrorNamesTheKeyIfNoOperatorHasEnabledIt() throws IOException {
        startEnsemble(false);
        loseQuorum();

        FluxkeeperClient client = client(builder -> builder.withoutSession().requestTimeout(Duration.ofSeconds(5)));

        assertThatThrownBy(() -> stale(client, "/config/color").text().block(SOON))
                .isInstanceOf(NotReachableException.class)
                .hasMessageContaining("readOnlyMode: true");
    }
}
