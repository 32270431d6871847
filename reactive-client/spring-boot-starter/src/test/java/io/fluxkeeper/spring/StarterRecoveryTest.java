package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.spring.config.ConfigurationChangedEvent;
import io.fluxkeeper.spring.config.PropertiesRebinder;
import io.fluxkeeper.spring.config.ZnodePropertySource;
import io.fluxkeeper.spring.discovery.FluxkeeperServiceRegistry;
import io.fluxkeeper.spring.leader.LeaderOnly;
import io.fluxkeeper.spring.leader.Leadership;
import io.fluxkeeper.spring.leader.LeadershipChangedEvent;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import reactor.core.publisher.Mono;

/** The starter's background work outlasts a wrong ACL and a failing listener, and reports what it cannot do. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class StarterRecoveryTest {
    private static final String IMPORT = "spring.config.import=fluxkeeper:";
    private static final String PORT = "fluxkeeper.discovery.instance-port=8080";

    @RegisterExtension
    static final Stage stage = new Stage();

    static class BrokenListeners implements ApplicationListener<ApplicationEvent> {
        final AtomicInteger changes = new AtomicInteger();
        final AtomicInteger heartbeats = new AtomicInteger();

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            if (event instanceof HeartbeatEvent) {
                heartbeats.incrementAndGet();
                throw new AssertionError("expected");
            }
            if (event instanceof PayloadApplicationEvent<?> wrapper
                    && wrapper.getPayload() instanceof ConfigurationChangedEvent) {
                changes.incrementAndGet();
                throw new NoClassDefFoundError("expected");
            }
        }
    }

    static class SlowListener {
        final List<Boolean> handled = new CopyOnWriteArrayList<>();

        @EventListener
        void onChange(LeadershipChangedEvent event) {
            Mono.delay(Duration.ofMillis(300)).block();
            handled.add(event.leading());
        }
    }

    static class Migration {
        @LeaderOnly
        @PostConstruct
        void migrate() {}
    }

    static class WrapsSources {
        @Bean
        static BeanFactoryPostProcessor wrapper(ConfigurableEnvironment environment) {
            return beans -> ZnodePropertySource.allOf(environment)
                    .forEach(source -> environment
                            .getPropertySources()
                            .replace(source.getName(), new MapPropertySource(source.getName(), source.getSource())));
        }
    }

    private static void deny(String path, int permissions) {
        stage.client
                .at(path)
                .setAcl(List.of(new Acl(Acl.ALL & ~permissions, Identity.ANYONE)))
                .block(SOON);
    }

    private static void awaitInstance(ApplicationContext application) {
        eventually(() -> assertThat(application.getBean(DiscoveryClient.class).getInstances("shop"))
                .hasSize(1));
    }

    @Test
    void valuesStayWhileAnAclHidesTheirZnodes() {
        stage.put("/hidden/limits/low", "2");
        stage.put("/hidden/limits/high", "5");
        ApplicationContext application = stage.start(IMPORT + "/hidden");
        Environment environment = application.getEnvironment();
        PropertiesRebinder rebinder = application.getBean(PropertiesRebinder.class);

        // `setacl -R` works in this order.
        for (String path : List.of("/hidden/limits/low", "/hidden/limits")) {
            deny(path, Acl.READ);
            stage.put("/hidden/step", path);
            eventually(() -> assertThat(environment.getProperty("step")).isEqualTo(path));
            assertThat(Stream.of("limits.low", "limits.high").map(environment::getProperty))
                    .containsExactly("2", "5");
            assertThat(rebinder.invalidCount()).isOne();
        }

        stage.client.at("/hidden/limits/high").delete().block(SOON);
        stage.put("/hidden/limits/low", "3");
        deny("/hidden/limits", 0);
        deny("/hidden/limits/low", 0);
        eventually(() -> assertThat(environment.getProperty("limits.low")).isEqualTo("3"));
        assertThat(environment.getProperty("limits.high")).isNull();
        eventually(() -> assertThat(rebinder.invalidCount()).isZero());
    }

    @Test
    void valuesStayIfTheImportedZnodeIsNoLongerADocument() {
        stage.put("/typo", "limits.low: 5");
        ApplicationContext application = stage.start(IMPORT + "/typo");
        Environment environment = application.getEnvironment();

        stage.put("/typo", "limits.low:6");
        stage.put("/typo/step", "1");
        eventually(() -> assertThat(environment.getProperty("step")).isNotNull());
        assertThat(environment.getProperty("limits.low")).isEqualTo("5");
        assertThat(application.getBean(PropertiesRebinder.class).invalidCount()).isOne();

        stage.put("/typo", "---\n# limits.low: 6\n");
        eventually(() -> assertThat(environment.getProperty("limits.low")).isNull());
    }

    @Test
    void aRefreshDuringAnOutageKeepsValuesDecrypted() {
        String encrypted = "{cipher}" + new EncryptorFactory().create("key").encrypt("secret");
        stage.put("/cipher/imported", encrypted);
        ApplicationContext shop = stage.start(
                ConfigImportTest.CloudShop.class,
                "spring.config.import=optional:fluxkeeper:/cipher",
                "fluxkeeper.config.timeout=50ms",
                "encrypt.key=key",
                "local=" + encrypted);
        eventually(
                () -> assertThat(shop.getEnvironment().getProperty("imported")).isEqualTo("secret"));
        stage.killService();

        shop.getBean(ContextRefresher.class).refresh();

        assertThat(shop.getEnvironment().getProperty("imported")).isEqualTo("secret");
    }

    @Test
    void configurationIsFollowedAfterAListenersError() {
        stage.put("/error/a", "1");
        ApplicationContext application =
                stage.start(BrokenListeners.class, IMPORT + "/error", "fluxkeeper.discovery.enabled=false");
        stage.put("/error/a", "2");
        eventually(() ->
                assertThat(application.getBean(BrokenListeners.class).changes).hasValue(1));

        stage.put("/error/a", "3");

        eventually(
                () -> assertThat(application.getEnvironment().getProperty("a")).isEqualTo("3"));
    }

    @Test
    void heartbeatsContinueAfterAListenersError() {
        BrokenListeners listeners = stage.start(BrokenListeners.class, PORT).getBean(BrokenListeners.class);

        eventually(() -> assertThat(listeners.heartbeats).hasValueGreaterThan(1));
    }

    @Test
    void anInstanceLeadsOnceItIsPermitted(CapturedOutput log) {
        stage.put("/elections", "");
        deny("/elections", Acl.CREATE);
        Leadership leadership = stage.start("fluxkeeper.leader.path=/elections").getBean(Leadership.class);
        leadership.standFor("default");
        eventually(() -> assertThat(log).contains("/elections/default", "NO_AUTH"));

        deny("/elections", 0);

        eventually(() -> assertThat(leadership.isLeader()).isTrue());
    }

    @Test
    void anInstanceRegistersAgainOnceItIsPermitted(CapturedOutput log) {
        ApplicationContext shop =
                stage.start(PORT, "fluxkeeper.discovery.path=/again", "fluxkeeper.discovery.instance-id=a");
        awaitInstance(shop);
        deny("/again/shop", Acl.CREATE);
        stage.client.at("/again/shop/a").delete().block(SOON);
        eventually(() -> assertThat(log).contains("/again/shop/a", "NO_AUTH"));

        deny("/again/shop", 0);
        shop.getBean(FluxkeeperServiceRegistry.class).setStatus(shop.getBean(Registration.class), "DOWN");

        assertThat(stage.client.raw().get("/again/shop/a").block(SOON).text()).contains("DOWN");
    }

    @Test
    void aRejectedStatusIsNotReported() {
        ApplicationContext shop =
                stage.start(PORT, "fluxkeeper.discovery.path=/status", "fluxkeeper.discovery.instance-id=a");
        FluxkeeperServiceRegistry registry = shop.getBean(FluxkeeperServiceRegistry.class);
        Registration registration = shop.getBean(Registration.class);
        awaitInstance(shop);
        deny("/status/shop/a", Acl.WRITE);

        assertThatThrownBy(() -> registry.setStatus(registration, "DOWN")).hasMessageContaining("NO_AUTH");

        assertThat(registry.<String>getStatus(registration)).isEqualTo("UP");
    }

    @Test
    void aRejectedDeregistrationDoesNotAbortTheShutdownEvent(CapturedOutput log) {
        ConfigurableApplicationContext shop = stage.start(PORT, "fluxkeeper.discovery.path=/kept");
        awaitInstance(shop);
        deny("/kept/shop", Acl.DELETE);

        shop.close();

        assertThat(log).contains("NO_AUTH").doesNotContain("handling ContextClosedEvent");
    }

    @Test
    void shutdownAwaitsTheListenersOfTheLostLeadership() {
        ConfigurableApplicationContext application = stage.start(SlowListener.class);
        List<Boolean> handled = application.getBean(SlowListener.class).handled;
        application.getBean(Leadership.class).standFor("default");
        eventually(() -> assertThat(handled).containsExactly(true));

        application.close();

        assertThat(handled).containsExactly(true, false);
    }

    @Test
    void startupNamesAnUnguardedLifecycleMethod(CapturedOutput log) {
        stage.start(Migration.class);

        assertThat(log).contains("Migration.migrate", "runs on every instance");
    }

    @Test
    void anImportThatCannotBeFollowedFailsStartupUnlessRefreshIsOff() {
        assertThatThrownBy(() -> stage.start(WrapsSources.class, IMPORT + "/stage"))
                .hasStackTraceContaining("Cannot follow changes of fluxkeeper:/stage");

        assertThat(stage.start(WrapsSources.class, IMPORT + "/stage", "fluxkeeper.config.refresh=false")
                        .isRunning())
                .isTrue();
    }
}
