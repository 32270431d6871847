package io.fluxkeeper.spring.integration;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import io.fluxkeeper.spring.FallbackBean;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;
import org.springframework.integration.support.locks.LockRegistry;

/** Registers a Spring Integration lock registry, unless the application or another library defines one. */
@AutoConfiguration
@ConditionalOnFluxkeeper
@ConditionalOnClass(LockRegistry.class)
@AutoConfigureOrder(Ordered.HIGHEST_PRECEDENCE)
@EnableConfigurationProperties(LockRegistryProperties.class)
public final class FluxkeeperIntegrationAutoConfiguration {
    @Bean
    static BeanDefinitionRegistryPostProcessor fluxkeeperLockRegistryFallback() {
        return FallbackBean.ifStillMissing(
                LockRegistry.class, FluxkeeperIntegrationAutoConfiguration.class, "fluxkeeperLockRegistry");
    }

    @Bean
    @Conditional(FallbackBean.class)
    @ConditionalOnMissingBean(LockRegistry.class)
    FluxkeeperLockRegistry fluxkeeperLockRegistry(FluxkeeperClient client, LockRegistryProperties properties) {
        return new FluxkeeperLockRegistry(client, properties.path());
    }
}
