package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.spring.config.ConfigurationChangedEvent;
import io.fluxkeeper.spring.config.LiveProperties;
import io.fluxkeeper.spring.config.PropertiesRebinder;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.util.Assert;

/** Tests imported configuration, at startup and after later changes. */
class ConfigImportTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    @ConfigurationProperties("limits")
    record Limits(
            @DefaultValue("1") int low, @DefaultValue("9") int high) {
        Limits {
            Assert.isTrue(low <= high, "low is above high");
        }
    }

    @ConfigurationProperties("limits")
    static class MutableLimits {
        volatile int low;

        public void setLow(int low) {
            this.low = low;
        }
    }

    @EnableConfigurationProperties({Limits.class, MutableLimits.class})
    static class Shop {
        final List<Set<String>> changes = new CopyOnWriteArrayList<>();
        final LiveProperties<Limits> limits;

        @Autowired
        LiveProperties<MutableLimits> mutable;

        Shop(LiveProperties<Limits> limits) {
            this.limits = limits;
        }

        @EventListener
        void onChange(ConfigurationChangedEvent event) {
            changes.add(event.keys());
        }
    }

    @Import(Shop.class)
    @ImportAutoConfiguration({RefreshAutoConfiguration.class, ConfigurationPropertiesRebinderAutoConfiguration.class})
    static class CloudShop {
        @Bean
        @RefreshScope
        IntSupplier low(@Value("${limits.low:0}") int low) {
            return () -> low;
        }
    }

    @Test
    void pathsBecomePropertiesAndProfileValuesTakePrecedence() {
        stage.put("/layout/limits/low", "2");
        stage.put("/layout/limits.high", "5");
        stage.put("/layout/empty", "");
        stage.put("/layout,eu/limits/low", "3");

        ApplicationContext shop =
                stage.start(Shop.class, "spring.config.import=fluxkeeper:/layout", "spring.profiles.active=eu,sale");

        assertThat(shop.getBean(Limits.class)).isEqualTo(new Limits(3, 5));
        assertThat(shop.getEnvironment().getProperty("empty")).isEmpty();
        assertThat(shop.getEnvironment().getProperty("limits")).isNull();
        stage.put("/layout,sale/limits/low", "4");
        eventually(() -> assertThat(shop.getBean(Shop.class).limits.get()).isEqualTo(new Limits(4, 5)));
    }

    @Test
    void transactionIsAppliedAtomicallyAndDeletionRestoresDefaults() {
        stage.put("/whole/limits/low", "2");
        Shop shop = stage.start(Shop.class, "spring.config.import=fluxkeeper:/whole")
                .getBean(Shop.class);
        CompletableFuture<List<Limits>> seen =
                shop.limits.values().take(3).collectList().toFuture();

        stage.client
                .multi()
                .set("/whole/limits/low", "3".getBytes(UTF_8), -1)
                .create("/whole/limits/high", "4".getBytes(UTF_8), CreateMode.PERSISTENT)
                .create("/elsewhere", null, CreateMode.PERSISTENT)
                .run()
                .block();
        eventually(() -> assertThat(shop.changes).containsExactly(Set.of("limits.low", "limits.high")));
        assertThat(shop.mutable.get().low).isEqualTo(3);
        stage.client.raw().deleteSubtree("/whole").blockLast();

        assertThat(seen).succeedsWithin(SOON).isEqualTo(List.of(new Limits(2, 9), new Limits(3, 4), new Limits(1, 9)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"many", "10"})
    void anInvalidValueLeavesTheLastValidOne(String invalid) {
        stage.put("/invalid/limits/low", "2");
        ApplicationContext application = stage.start(Shop.class, "spring.config.import=fluxkeeper:/invalid");
        Shop shop = application.getBean(Shop.class);
        PropertiesRebinder rebinder = application.getBean(PropertiesRebinder.class);

        stage.put("/invalid/limits/low", invalid);
        eventually(() -> assertThat(shop.changes).hasSize(1));
        assertThat(shop.limits.get().low()).isEqualTo(2);
        assertThat(rebinder.invalidCount()).isPositive();

        stage.put("/invalid/limits/low", "3");
        eventually(() -> assertThat(shop.changes).hasSize(2));
        assertThat(shop.limits.get().low()).isEqualTo(3);
        assertThat(rebinder.invalidCount()).isZero();
    }

    @Test
    void onlyAnOptionalImportStartsWithoutTheServiceAndLoadsLater() {
        stage.put("/late/limits/low", "2");
        stage.killService();

        assertThatThrownBy(() -> stage.start("spring.config.import=fluxkeeper:/late", "fluxkeeper.config.timeout=50ms"))
                .isInstanceOf(SetupException.class)
                .hasMessageContaining(stage.address());
        Shop shop = stage.start(
                        Shop.class,
                        "spring.config.import=optional:fluxkeeper:/late",
                        "fluxkeeper.config.timeout=50ms",
                        "fluxkeeper.config.refresh=false")
                .getBean(Shop.class);
        assertThat(shop.limits.get().low()).isEqualTo(1);

        stage.restartService();
        eventually(() -> assertThat(shop.limits.get().low()).isEqualTo(2));
    }

    @Test
    void springCloudRefreshesBeansAndKeepsValuesDuringAnOutage() {
        ApplicationContext shop = stage.start(
                CloudShop.class, "spring.config.import=optional:fluxkeeper:/cloud", "fluxkeeper.config.timeout=50ms");
        IntSupplier low = shop.getBean("low", IntSupplier.class);
        assertThat(low.getAsInt()).isZero();

        stage.put("/cloud/limits/low", "7");
        eventually(() -> assertThat(low.getAsInt()).isEqualTo(7));
        assertThat(shop.getBean(MutableLimits.class).low).isEqualTo(7);

        stage.killService();
        shop.getBean(ContextRefresher.class).refresh();
        assertThat(low.getAsInt()).isEqualTo(7);
    }

    @Test
    void disabledImportKeepsTheLocalValues() {
        ApplicationContext shop =
                stage.start(Shop.class, "spring.config.import=fluxkeeper:/missing", "fluxkeeper.enabled=false");

        assertThat(shop.getBean(Shop.class).limits.get()).isEqualTo(new Limits(1, 9));
        assertThat(shop.getBeanNamesForType(FluxkeeperClient.class)).isEmpty();
    }
}
