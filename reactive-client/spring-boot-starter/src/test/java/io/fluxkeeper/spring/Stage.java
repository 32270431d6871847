package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.spring.config.FluxkeeperConfigAutoConfiguration;
import io.fluxkeeper.spring.discovery.FluxkeeperDiscoveryAutoConfiguration;
import io.fluxkeeper.spring.integration.FluxkeeperIntegrationAutoConfiguration;
import io.fluxkeeper.spring.leader.FluxkeeperLeaderAutoConfiguration;
import io.fluxkeeper.spring.shedlock.FluxkeeperShedLockAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs one peer per test class, and starts applications against it. After each test, the applications are closed and
 * the peer is left running.
 */
public final class Stage implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final PeerId PEER = new PeerId(1);

    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
    private EmbeddedEnsemble ensemble;
    FluxkeeperClient client;

    @ImportAutoConfiguration({
        FluxkeeperAutoConfiguration.class,
        FluxkeeperConfigAutoConfiguration.class,
        FluxkeeperLeaderAutoConfiguration.class,
        FluxkeeperDiscoveryAutoConfiguration.class,
        FluxkeeperIntegrationAutoConfiguration.class,
        FluxkeeperShedLockAutoConfiguration.class
    })
    static class Starter {}

    @Override
    public void beforeAll(ExtensionContext context) {
        ensemble = EmbeddedEnsemble.start(1, peer -> peer.set(ConfigKey.ZOOKEEPER_PORT, "0"))
                .block(SOON);
        client = FluxkeeperClient.builder().addresses(address()).connect().block(SOON);
        // A new ensemble starts serving shortly before it supports creating parents.
        eventually(() -> assertThat(client.raw()
                        .create(CreateSpec.of("/stage/ready").withParents())
                        .toFuture())
                .succeedsWithin(SOON));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (ensemble.peer(PEER).isEmpty()) {
            restartService();
        }
        applications.forEach(ConfigurableApplicationContext::close);
        applications.clear();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        client.close().then(ensemble.close()).block(SOON);
    }

    String address() {
        return ensemble.addresses().get(0).toString();
    }

    ConfigurableApplicationContext start(String... properties) {
        return start(Starter.class, properties);
    }

    /** @param properties as {@code KEY=VALUE} */
    ConfigurableApplicationContext start(Class<?> beans, String... properties) {
        ConfigurableApplicationContext application = new SpringApplicationBuilder(beans, Starter.class)
                .properties("spring.main.web-application-type=none", "fluxkeeper.addresses=" + address())
                .properties("fluxkeeper.config.timeout=" + SOON, "fluxkeeper.discovery.timeout=" + SOON)
                .properties("fluxkeeper.shutdown-timeout=" + SOON)
                .run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
        applications.add(application);
        return application;
    }

    FluxkeeperConnection openAsOperator() throws IOException {
        String token = Files.readString(ensemble.dataDirectory(PEER).resolve("operator.token"));
        return FluxkeeperClient.builder()
                .addresses(address())
                .authenticate("super", token.strip())
                .open();
    }

    void killService() {
        ensemble.kill(PEER).block(SOON);
    }

    void restartService() {
        ensemble.start(PEER).then(ensemble.ready()).block(SOON);
    }

    void put(String path, String text) {
        client.raw()
                .create(CreateSpec.of(path).data(text.getBytes(UTF_8)).withParents())
                .then()
                .onErrorResume(
                        NodeExistsException.class,
                        there -> client.raw().set(path, text.getBytes(UTF_8)).then())
                .block(SOON);
    }

    CuratorFramework curator() {
        String address = ensemble.peer(PEER)
                .orElseThrow()
                .zooKeeperAddress()
                .orElseThrow()
                .toString();
        CuratorFramework curator = CuratorFrameworkFactory.builder()
                .connectString(address)
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(10))
                .build();
        curator.start();
        return curator;
    }

    public static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(assertion);
    }
}
