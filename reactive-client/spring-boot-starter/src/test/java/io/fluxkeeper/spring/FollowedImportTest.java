package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.spring.config.ConfigurationChangedEvent;
import io.fluxkeeper.spring.config.LiveProperties;
import io.fluxkeeper.spring.config.PropertiesRebinder;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jasypt.encryption.StringEncryptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.convert.converter.Converter;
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
        stage.client.at(path).put(value).block(SOON);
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
                .block(SOON);
        put("/typed/app/timeout", written.timeout());
        put("/typed/app/start", written.start());
        put("/typed/app/day", written.day());
        put("/typed/app/hosts", written.hosts());
        put("/typed/app/ports", written.ports());
        put("/typed/app/plans", written.plans());
        put("/typed/app/retry", retry);
        put("/typed/app/weights", written.weights());
        put("/typed/app/templates/mail", written.templates().get("mail"));
        put("/whole", Map.of("app", Map.of("timeout", written.timeout())));

        ApplicationContext application = stage.start(TypedApplication.class, "spring.config.import=fluxkeeper:/typed");

        assertThat(application.getBean(Typed.class)).isEqualTo(written);
        assertThat(application.getEnvironment().getProperty("app.hosts")).isEqualTo("[\"a,b\",\"c\"]");
        assertThat(stage.start(TypedApplication.class, "spring.config.import=fluxkeeper:/whole")
                        .getBean(Typed.class)
                        .timeout())
                .isEqualTo(written.timeout());
    }

    public record Banner(String text) {}

    record Key(String id, int bits) {}

    record Endpoint(String host, int port, int weight) {}

    @ConfigurationProperties(prefix = "mixed", ignoreUnknownFields = false)
    static class Mixed {
        private final List<Duration> pauses = new ArrayList<>();
        private final Map<String, String> templates = new HashMap<>();
        private final Map<String, Banner> banners = new HashMap<>();
        private final List<Endpoint> endpoints = new ArrayList<>();

        public List<Duration> getPauses() {
            return pauses;
        }

        public Map<String, String> getTemplates() {
            return templates;
        }

        public Map<String, Banner> getBanners() {
            return banners;
        }

        public List<Endpoint> getEndpoints() {
            return endpoints;
        }
    }

    @ConfigurationProperties("layered")
    record Layered(Endpoint endpoint, Key converted) {}

    @ConfigurationProperties("described")
    record Described(Map<String, Boolean> flags) {}

    @EnableConfigurationProperties({Mixed.class, Layered.class, Described.class})
    static class MixedApplication {
        @Bean
        @ConfigurationPropertiesBinding
        static Converter<String, Key> keyConverter() {
            return text -> new Key("converted", 8);
        }
    }

    @Test
    void jsonIsTakenApartOnlyForATypeThatHasParts() {
        put("/mixed/mixed/pauses", List.of(Duration.ofSeconds(2)));
        put("/mixed/mixed/templates/mail", "{\"to\":\"ann\"}");
        put("/mixed/mixed/templates/mail.fr", "bonjour");
        put("/mixed/mixed/banners/top", new Banner("hi"));
        put("/mixed/mixed/endpoints", List.of());
        put("/mixed/layered/endpoint", new Endpoint("a", 1, 2));
        put("/mixed/layered/converted", Map.of("id", "b"));
        put("/mixed/described/flags", Map.of("owner", "team-a"));
        put("/mixed/described/flags/beta", true);

        ApplicationContext application = stage.start(
                MixedApplication.class, "spring.config.import=fluxkeeper:/mixed", "layered.endpoint.port=9");

        Mixed mixed = application.getBean(Mixed.class);
        assertThat(mixed.getPauses()).containsExactly(Duration.ofSeconds(2));
        assertThat(mixed.getTemplates()).isEqualTo(Map.of("mail", "{\"to\":\"ann\"}", "mail.fr", "bonjour"));
        assertThat(mixed.getBanners()).isEqualTo(Map.of("top", new Banner("hi")));
        assertThat(mixed.getEndpoints()).isEmpty();
        assertThat(application.getBean(Described.class).flags()).isEqualTo(Map.of("beta", true));
        assertThat(application.getBean(Layered.class))
                .isEqualTo(new Layered(new Endpoint("a", 9, 2), new Key("converted", 8)));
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
        ApplicationContext application = stage.start(CloudApplication.class, "spring.config.import=fluxkeeper:/cloud");
        List<Integer> sizes = application.getBean(CloudApplication.class).sizes;
        assertThat(application.getBean(CloudApplication.class).pool.get()).isSameAs(application.getBean(Pool.class));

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

    record Login(String user, String password, Key key) {}

    /** Parses JSON itself. */
    public static final class Rule {
        final String source;

        private Rule(String source) {
            this.source = source;
        }

        public static Rule valueOf(String json) {
            return new Rule("parsed " + json);
        }
    }

    @ConfigurationProperties(prefix = "own", ignoreUnknownFields = false)
    record Own(Login login, Map<DayOfWeek, Integer> hours, List<Key> keys, Rule rule, Endpoint endpoint, Sale sale) {}

    public record Sale(String name, LocalDate day, LocalTime time, Duration length, List<Integer> stores) {
        @ConstructorBinding
        public Sale {}

        public Sale(String name) {
            this(name, LocalDate.EPOCH, LocalTime.NOON, Duration.ZERO, List.of());
        }
    }

    @ConfigurationProperties("retry")
    record Retries(int attempts) {}

    @EnableConfigurationProperties({Own.class, Retries.class})
    static class OwnApplication {
        @Autowired
        LiveProperties<Retries> retries;

        @Bean
        @ConfigurationPropertiesBinding
        static Converter<String, Key> keyConverter() {
            return text -> new Key(text, 8);
        }

        @Bean
        @ConfigurationPropertiesBinding
        static Converter<String, Map<DayOfWeek, Integer>> hoursConverter() {
            return text -> Map.of(DayOfWeek.MONDAY, text.length());
        }
    }

    @Import(OwnApplication.class)
    static class OwnJasyptApplication extends JasyptApplication {}

    @Test
    void thePartsOfJsonAreDecryptedAndConvertedLikeOtherProperties() {
        put("/jasypt/own/login", Map.of("user", "ann", "password", "ENC(terces)", "key", "k"));
        put(
                "/cipher/own/login",
                Map.of(
                        "password",
                        "{cipher}" + new EncryptorFactory().create("key").encrypt("secret")));

        assertThat(stage.start(OwnJasyptApplication.class, "spring.config.import=fluxkeeper:/jasypt")
                        .getBean(Own.class)
                        .login())
                .isEqualTo(new Login("ann", "secret", new Key("k", 8)));
        assertThat(stage.start(OwnApplication.class, "spring.config.import=fluxkeeper:/cipher", "encrypt.key=key")
                        .getBean(Own.class)
                        .login()
                        .password())
                .isEqualTo("secret");
    }

    @Test
    void aTypeThatConvertsTextGetsTheWholeJson() {
        put("/converted/own/hours", "{\"monday\":1}");
        put("/converted/own/rule", "{\"source\":\"x\"}");
        put("/converted/own/keys", List.of("a", "b"));

        Own own = stage.start(OwnApplication.class, "spring.config.import=fluxkeeper:/converted")
                .getBean(Own.class);

        assertThat(own.hours()).isEqualTo(Map.of(DayOfWeek.MONDAY, 12));
        assertThat(own.rule().source).isEqualTo("parsed {\"source\":\"x\"}");
        assertThat(own.keys()).containsExactly(new Key("a", 8), new Key("b", 8));
    }

    @Test
    void aRecordWithTimesAndAConstructorFromTextIsBoundFromItsParts() {
        Sale sale =
                new Sale("winter", LocalDate.of(2027, 1, 5), LocalTime.of(9, 30), Duration.ofHours(2), List.of(4, 7));
        put("/sales/own/sale", sale);

        assertThat(stage.start(OwnApplication.class, "spring.config.import=fluxkeeper:/sales")
                        .getBean(Own.class)
                        .sale())
                .isEqualTo(sale);
    }

    @Test
    void aDecryptedValueKeepsThePrecedenceOfItsSource() {
        UnaryOperator<String> encrypt =
                text -> "{cipher}" + new EncryptorFactory().create("key").encrypt(text);
        put("/base/own/login/password", encrypt.apply("base"));
        put("/region/own/login", Map.of("user", "region", "password", encrypt.apply("region")));

        assertThat(stage.start(
                                OwnApplication.class,
                                "spring.config.import=fluxkeeper:/base,fluxkeeper:/region",
                                "encrypt.key=key",
                                "own.login.user=" + encrypt.apply("local"))
                        .getBean(Own.class)
                        .login())
                .extracting(Login::user, Login::password)
                .containsExactly("local", "region");
    }

    @Test
    void jsonMergesWithDocumentsAndOtherImports() {
        put("/shared/own/endpoint", Map.of("host", "shared", "port", 1));
        put("/specific/own/endpoint", Map.of("host", "specific"));
        put("/specific/application.properties", "own.endpoint.host=document\nown.endpoint.weight=7");

        assertThat(stage.start(OwnApplication.class, "spring.config.import=fluxkeeper:/shared,fluxkeeper:/specific")
                        .getBean(Own.class)
                        .endpoint())
                .isEqualTo(new Endpoint("specific", 1, 7));
    }

    @Test
    void anUnknownFieldInJsonFailsStrictProperties() {
        put("/strict/own/endpoint", Map.of("host", "a", "prot", 1));

        assertThatThrownBy(() -> stage.start(OwnApplication.class, "spring.config.import=fluxkeeper:/strict"))
                .rootCause()
                .hasMessageContaining("own.endpoint.prot");
    }

    @Test
    void brokenJsonKeepsTheLastValue() {
        put("/broken/retry", new Retries(3));
        ApplicationContext application = stage.start(OwnApplication.class, "spring.config.import=fluxkeeper:/broken");

        put("/broken/retry", "{\"attempts\": 4");

        eventually(
                () -> assertThat(application.getBean(PropertiesRebinder.class).invalidCount())
                        .isOne());
        assertThat(application.getBean(OwnApplication.class).retries.get()).isEqualTo(new Retries(3));
    }

    @Test
    void livePropertiesForATestFollowTheGivenChanges() {
        Sinks.Many<String> changes = Sinks.many().unicast().onBackpressureBuffer();
        LiveProperties<String> properties = LiveProperties.of("first", changes.asFlux());
        Flux<String> values = properties.values().cache();
        values.subscribe();

        changes.tryEmitNext("second").orThrow();
        changes.tryEmitComplete().orThrow();

        assertThat(properties.get()).isEqualTo("second");
        assertThat(values.collectList().block(SOON)).containsExactly("first", "second");
    }
}
