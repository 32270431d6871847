package io.fluxkeeper.spring.actuate;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.RecipeMetrics;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import io.fluxkeeper.spring.ConnectionMonitor;
import io.fluxkeeper.spring.config.PropertiesRebinder;
import io.fluxkeeper.spring.leader.Leadership;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Adds the health indicator and the meters. Spring Boot 4 moved the health types, so each major version has its own
 * adapter.
 */
@AutoConfiguration
@ConditionalOnFluxkeeper
public final class FluxkeeperActuatorAutoConfiguration {
    private static String status(ConnectionMonitor connection) {
        return connection.isConnected() ? "UP" : "DOWN";
    }

    private static Map<String, Object> details(ConnectionMonitor connection, Leadership leadership) {
        return Map.of(
                "state", connection.state().name(),
                "leaseLeftMillis", connection.leaseLeft().toMillis(),
                "leads", leadership.officesLed());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator("fluxkeeper")
    static class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "fluxkeeperHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator fluxkeeperHealthIndicator(
                ConnectionMonitor connection, Leadership leadership) {
            return () -> org.springframework.boot.health.contributor.Health.status(status(connection))
                    .withDetails(details(connection, leadership))
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator("fluxkeeper")
    static class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "fluxkeeperHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator fluxkeeperHealthIndicator(
                ConnectionMonitor connection, Leadership leadership) {
            return () -> org.springframework.boot.actuate.health.Health.status(status(connection))
                    .withDetails(details(connection, leadership))
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        RecipeMetrics fluxkeeperRecipeMetrics(FluxkeeperClient client) {
            return new RecipeMetrics(client);
        }

        @Bean
        ClientMetrics fluxkeeperMetrics(
                ConnectionMonitor connection, Leadership leadership, PropertiesRebinder rebinder) {
            return new ClientMetrics(connection, leadership, rebinder);
        }
    }
}
