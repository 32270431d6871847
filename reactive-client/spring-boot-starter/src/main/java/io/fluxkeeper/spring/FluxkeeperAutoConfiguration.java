package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Provides one client bean, which connects in the background and survives session expiry. */
@AutoConfiguration
@ConditionalOnFluxkeeper
@EnableConfigurationProperties(FluxkeeperProperties.class)
public final class FluxkeeperAutoConfiguration {
    @Bean
    ConnectionMonitor fluxkeeperConnectionMonitor(FluxkeeperClient client) {
        return new ConnectionMonitor(client);
    }

    @Bean
    ShutdownOrder fluxkeeperShutdownOrder(ConfigurableApplicationContext context, FluxkeeperProperties properties) {
        return new ShutdownOrder(context, properties.shutdownTimeout());
    }

    @Bean
    static FailedStart fluxkeeperFailedStart(ConfigurableListableBeanFactory beans) {
        return new FailedStart(beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(FluxkeeperClient.class)
    static class ClientConfiguration {
        @Bean
        ClientOwner fluxkeeperClientOwner(
                FluxkeeperProperties properties,
                ApplicationContext context,
                ObjectProvider<ObservationRegistry> observations,
                ObjectProvider<FluxkeeperClientCustomizer> customizers) {
            try {
                FluxkeeperClientBuilder builder = properties.clientBuilder();
                observations.ifUnique(builder::observationRegistry);
                ApplicationCodec.find(context).ifPresent(builder::codec);
                customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
                return new ClientOwner(builder, properties, context);
            } catch (IllegalArgumentException wrong) {
                throw SetupException.ofClient(wrong);
            }
        }

        @Bean(destroyMethod = "")
        FluxkeeperClient fluxkeeperClient(ClientOwner owner) {
            return owner.client();
        }
    }
}
