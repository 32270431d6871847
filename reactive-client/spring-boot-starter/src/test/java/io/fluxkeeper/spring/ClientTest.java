package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.CreateMode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.mock.env.MockEnvironment;

/** Tests the client bean and its configuration properties. */
@ExtendWith(OutputCaptureExtension.class)
class ClientTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    @Test
    void startsAndStopsWithoutTheServiceAndUsesItsRootPathOnceConnected(CapturedOutput log) {
        stage.killService();
        stage.start().close();
        ApplicationContext application = stage.start("fluxkeeper.root=/teams/shop");
        ConnectionMonitor connection = application.getBean(ConnectionMonitor.class);
        CompletableFuture<?> early = application
                .getBean(FluxkeeperClient.class)
                .raw()
                .create("/early", null)
                .toFuture();
        assertThat(connection.state()).isEqualTo(ConnectionMonitor.State.CONNECTING);
        eventually(() -> assertThat(log).contains("no peer can be reached"));

        stage.restartService();

        assertThat(early).succeedsWithin(SOON);
        assertThat(connection.isConnected()).isTrue();
        assertThat(stage.client.raw().exists("/teams/shop/early").block()).isNotNull();
    }

    @Test
    void readsItsPasswordFromAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "secret\r\n");
        FluxkeeperClient client = stage.start(
                        "fluxkeeper.auth-scheme=digest", "fluxkeeper.username=shop", "fluxkeeper.password-file=" + file)
                .getBean(FluxkeeperClient.class);

        assertThat(client.whoAmI().block()).anyMatch(who -> who.id().startsWith("shop"));
    }

    @Test
    void authenticatesAndEndsItsSessionWithTheApplication() {
        ConfigurableApplicationContext application =
                stage.start("fluxkeeper.auth-scheme=digest", "fluxkeeper.username=shop", "fluxkeeper.password=secret");
        FluxkeeperClient client = application.getBean(FluxkeeperClient.class);
        client.raw().create("/here", null, CreateMode.EPHEMERAL).block();
        assertThat(client.whoAmI().block()).anyMatch(who -> who.id().startsWith("shop"));
        assertThat(application.getBean(FluxkeeperProperties.class).toString()).doesNotContain("secret");

        application.close();

        assertThat(stage.client.raw().exists("/here").block()).isNull();
    }

    /** The client can tell that a store has no certificate only after the right password has opened it. */
    @ParameterizedTest
    @CsvSource({"ca-password, ca", "key-password, certificate key"})
    void passwordOpensItsStore(String password, String files, @TempDir Path directory) throws Exception {
        Path file = directory.resolve("store.p12");
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("other", new SecretKeySpec(new byte[16], "AES"), "secret".toCharArray(), null);
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "secret".toCharArray());
        }
        MockEnvironment environment = new MockEnvironment().withProperty("fluxkeeper.tls." + password, "secret");
        List.of(files.split(" ")).forEach(name -> environment.setProperty("fluxkeeper.tls." + name, file.toString()));

        FluxkeeperProperties properties =
                Binder.get(environment).bindOrCreate("fluxkeeper", FluxkeeperProperties.class);

        assertThatThrownBy(() -> properties.clientBuilder().connect()).hasMessageContaining("has no certificate entry");
        assertThat(properties.tls().toString()).doesNotContain("secret");
    }

    record Farewell(FluxkeeperClient client) implements DisposableBean {
        @Override
        public void destroy() {
            client.at("/farewell").get().onErrorComplete().block();
        }
    }

    @Test
    void pendingCallsDoNotHoldUpShutdownDuringAnOutage() {
        ConfigurableApplicationContext application =
                stage.start(Farewell.class, "fluxkeeper.request-timeout=10m", "fluxkeeper.shutdown-timeout=50ms");
        application.getBean(FluxkeeperClient.class).whoAmI().block();
        stage.killService();

        assertThat(CompletableFuture.runAsync(application::close)).succeedsWithin(SOON);
    }

    static class OwnCodec {
        @Bean
        Codec codec() {
            return Codec.jackson(new ObjectMapper());
        }

        @Bean
        ObjectMapper mapper() {
            return new ObjectMapper();
        }
    }

    @Test
    void codecBeanOverridesTheMapper() {
        ApplicationContext application = stage.start(OwnCodec.class);

        assertThat(application.getBean(FluxkeeperClient.class).codec()).isSameAs(application.getBean(Codec.class));
    }

    @ParameterizedTest
    @CsvSource({
        "fluxkeeper.addresses=127.0.0.1:port, 127.0.0.1:port",
        "fluxkeeper.session-timeout=0, sessionTimeout",
        "fluxkeeper.username=shop, set both fluxkeeper.username and fluxkeeper.password",
        "fluxkeeper.token=abc, the token must be the whole line",
        "fluxkeeper.tls.ca=missing.pem, missing.pem",
        "fluxkeeper.discovery.instance-port=0, 1 to 65535",
        "spring.config.import=fluxkeeper:config, such as fluxkeeper:/config/app",
        "spring.config.import=fluxkeeper:/missing, optional:fluxkeeper:/missing"
    })
    void misconfigurationIsReportedWithoutAStackTrace(String property, String report, CapturedOutput log) {
        assertThatThrownBy(() -> stage.start(property)).isInstanceOf(RuntimeException.class);

        assertThat(log)
                .containsSubsequence("APPLICATION FAILED TO START", report)
                .doesNotContain("\tat org.springframework");
    }

    @Test
    void everyPropertyIsInTheIdeMetadataAndTheManual() throws IOException {
        JsonNode metadata = new ObjectMapper()
                .readTree(Files.readString(Path.of("target/classes/META-INF/spring-configuration-metadata.json")));
        String manual = Files.readString(Path.of("..", "docs/spring-boot.md"));

        assertThat(metadata.get("properties").findValuesAsText("name"))
                .contains("fluxkeeper.addresses", "fluxkeeper.tls.ca");
        assertThat(metadata.get("properties")).allSatisfy(property -> {
            assertThat(property.path("description").asText()).endsWith(".");
            assertThat(manual).contains("`" + property.get("name").asText().replaceFirst("^fluxkeeper\\.", "") + "`");
        });
    }
}
