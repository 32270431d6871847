package io.fluxkeeper.spring;

import static io.fluxkeeper.spring.Stage.PATIENCE;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.spring.config.ConfigurationChangedEvent;
import io.fluxkeeper.spring.config.LiveProperties;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** An import reads what the client's other calls write, and stays valid and current beside other libraries. */
class FollowedImportTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    record Retry(int attempts, Duration pause, String version) {}

    @ConfigurationProperties("app")
    record Typed(
            String greeting,
            Duration timeout,
            Instant start,
            DayOfWeek day,
            List<String> hosts,
            Set<Integer> ports,
            List<Retry> plans,
            Retry retry,
            Map<String, Integer> weights,
            Map<String, String> templates) {}

    @EnableConfigurationProperties(Typed.class)
    static class TypedApplication {}

    private static void put(String path, Object value) {
        stage.client.at(path).put(value).block(PATIENCE);
    }

    @Test
    void typedValuesOfTheClientAreBound() {
        Retry retry = new Retry(3, Duration.ofMillis(1_500), "1.10");
        Typed written = new Typed(
                "say \"hi\"",
                Duration.ofMinutes(5),
                Instant.ofEpochSecond(1_700_000_000),
                DayOfWeek.MONDAY,
                List.of("a,b", "c"),
                Set.of(80, 443),
                List.of(retry),
                retry,
                Map.of("eu.west/1", 2),
                Map.of("mail", "{\"to\":\"ann\"}"));
        Setting.of("/typed/app/greeting", String.class)
                .set(stage.client, written.greeting())
                .block(PATIENCE);
        put("/typed/app/timeout", written.timeout());
        put("/typed/app/start", written.start());
        put("/typed/app/day", written.day());
        put("/typed/app/hosts", written.hosts());
        put("/typed/app/ports", written.ports());
        put("/typed/app/plans", written.plans());
        put("/typed/app/retry", retry);
        put("/typed/app/weights", written.weights());
        put("/typed/app/templates/mail", written.templates().get("mail"));
        put("/whole", Map.of("app", Map.of("greeting", "hello")));

        ApplicationContext application = stage.start(TypedApplication.class, "spring.config.import=fluxkeeper:/typed");

        assertThat(application.getBean(Typed.class)).isEqualTo(written);
        assertThat(application.getEnvironment().getProperty("app.hosts")).isEqualTo("[\"a,b\",\"c\"]");
        assertThat(stage.start("spring.config.import=fluxkeeper:/whole")
                        .getEnvironment()
                        .getProperty("app.greeting"))
                .isEqualTo("hello");
    }

    @ConfigurationProperties("pool")
    static class Pool implements Validator {
        volatile int size;

        public void setSize(int size) {
            this.size = size;
        }

        @Override
        public boolean supports(Class<?> type) {
            return type == Pool.class;
        }

        @Override
        public void validate(Object target, Errors errors) {
            if (size < 1) {
                errors.reject("the size must be at least 1");
            }
        }
    }

    @EnableConfigurationProperties(Pool.class)
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class CloudApplication {
        final List<Integer> sizes = new CopyOnWriteArrayList<>();

        @Autowired
        LiveProperties<Pool> pool;

        @EventListener(ConfigurationChangedEvent.class)
        void onChange() {
            sizes.add(pool.get().size);
        }
    }

    @Test
    void springCloudWritesNoInvalidValueIntoLiveProperties() {
        put("/cloud/pool/size", 4);
        List<Integer> sizes = stage.start(CloudApplication.class, "spring.config.import=fluxkeeper:/cloud")
                .getBean(CloudApplication.class)
                .sizes;

        for (int size : List.of(-5, 6, -7)) {
            int changes = sizes.size();
            put("/cloud/pool/size", size);
            eventually(() -> assertThat(sizes).hasSize(changes + 1));
        }

        assertThat(sizes).containsExactly(4, 6, 6);
    }

    @EnableEncryptableProperties
    static class JasyptApplication {
        @Bean
        static StringEncryptor jasyptStringEncryptor() {
            return new StringEncryptor() {
                @Override
                public String encrypt(String text) {
                    return new StringBuilder(text).reverse().toString();
                }

                @Override
                public String decrypt(String text) {
                    return encrypt(text);
                }
            };
        }
    }

    @Test
    void changesAreDecryptedByJasypt() {
        put("/secrets/password", "ENC(eno)");
        ApplicationContext application =
                stage.start(JasyptApplication.class, "spring.config.import=fluxkeeper:/secrets");
        assertThat(application.getEnvironment().getProperty("password")).isEqualTo("one");

        put("/secrets/password", "ENC(owt)");

        eventually(() ->
                assertThat(application.getEnvironment().getProperty("password")).isEqualTo("two"));
    }

    @Test
    void livePropertiesForATestFollowTheGivenChanges() {
        Sinks.Many<String> changes = Sinks.many().unicast().onBackpressureBuffer();
        LiveProperties<String> properties = LiveProperties.of("first", changes.asFlux());
        Flux<String> values = properties.values().take(2).cache();
        values.subscribe();

        changes.tryEmitNext("second").orThrow();

        assertThat(properties.get()).isEqualTo("second");
        assertThat(values.collectList().block(PATIENCE)).containsExactly("first", "second");
    }
}
