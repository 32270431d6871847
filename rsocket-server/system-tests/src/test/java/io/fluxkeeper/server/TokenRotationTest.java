package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.UserAccounts;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.client.recipe.config.LiveValue;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.member.Choice;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.member.ServicePicker;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running client whose token is replaced. */
@Tag("slow")
class TokenRotationTest {

    @Test
    void theClientNamesTheRefusalAndReturnsWithTheNewToken(@TempDir Path data) throws IOException {
        try (SinglePeerEnsemble ensemble = new SinglePeerEnsemble(data)) {
            UserAccounts users = ensemble.operator().admin().users();
            users.add("app", null).block(SOON);
            AtomicReference<String> file =
                    new AtomicReference<>(users.addToken("app", "job").block(SOON));
            FluxkeeperClient client = ensemble.client(options ->
                    options.authenticate("user", () -> "app:" + file.get().strip()));
            client.raw().create("/mine", null, CreateMode.EPHEMERAL).block(SOON);

            String next = users.issueToken("app", "job", true).block(SOON).token();
            await().until(() -> client.connectionRefusal().orElse("").contains("NO_AUTH: the user or token"));
            file.set(next);

            assertThat(client.raw().exists("/mine").block(SOON)).isNotNull();
            assertThat(client.connectionRefusal()).isEmpty();
        }
    }

    @Test
    void localCopiesFailWhileTheTokenIsRevoked(@TempDir Path data) throws IOException {
        try (SinglePeerEnsemble ensemble = new SinglePeerEnsemble(data)) {
            FluxkeeperClient operator = ensemble.operator();
            UserAccounts users = operator.admin().users();
            users.add("app", null).block(SOON);
            AtomicReference<String> file =
                    new AtomicReference<>(users.addToken("app", "job").block(SOON));
            FluxkeeperClient client =
                    ensemble.lastingClient(options -> options.authenticate("user", () -> "app:" + file.get()));
            ServiceDirectory services = ServiceDirectory.of("/services");
            services.register(operator, ServiceInstance.of("web", "a", "host", 80))
                    .block(SOON);
            operator.at("/limit").put(1).block(SOON);
            ZnodeCache cache = client.cache(ObserveSpec.znode("/limit").includingData())
                    .ready()
                    .block(SOON);
            LiveValue<Integer> live =
                    Setting.of("/limit", Integer.class).live(client, 0).ready().block(SOON);
            ServicePicker picker = services.picker(client, "web", Choice.RANDOM);
            picker.pick().block(SOON);

            String next = users.issueToken("app", "job", true).block(SOON).token();
            operator.at("/limit").put(2).block(SOON);

            await().untilAsserted(
                            () -> assertThatThrownBy(live::get).hasMessageContainingAll("NO_AUTH", "credentials"));
            assertThatThrownBy(() -> cache.get("/limit")).hasMessageContainingAll("NO_AUTH", "credentials");
            assertThatThrownBy(() -> cache.ready().block(SOON)).isInstanceOf(RefusedException.class);
            assertThatThrownBy(() -> picker.pick().block(SOON)).isInstanceOf(RefusedException.class);

            file.set(next);

            await().ignoreException(IllegalStateException.class)
                    .until(() -> live.get() == 2 && cache.get("/limit").text().equals("2"));
            assertThat(picker.pick().block(SOON).id()).isEqualTo("a");
        }
    }
}
