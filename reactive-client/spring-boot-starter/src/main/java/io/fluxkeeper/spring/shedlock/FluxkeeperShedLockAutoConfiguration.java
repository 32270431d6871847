package io.fluxkeeper.spring.shedlock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import io.fluxkeeper.spring.FallbackBean;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.Ordered;

/** Registers a ShedLock lock provider, unless the application or another library defines one. */
@AutoConfiguration
@ConditionalOnFluxkeeper
@ConditionalOnClass(LockProvider.class)
@AutoConfigureOrder(Ordered.HIGHEST_PRECEDENCE)
@EnableConfigurationProperties(ShedLockProperties.class)
public final class FluxkeeperShedLockAutoConfiguration {
    @Bean
    static BeanDefinitionRegistryPostProcessor fluxkeeperLockProviderFallback() {
        return FallbackBean.ifStillMissing(
                LockProvider.class, FluxkeeperShedLockAutoConfiguration.class, "fluxkeeperLockProvider");
    }

    @Bean
    @Conditional(FallbackBean.class)
    @ConditionalOnMissingBean(LockProvider.class)
    FluxkeeperLockProvider fluxkeeperLockProvider(FluxkeeperClient client, ShedLockProperties properties) {
        return new FluxkeeperLockProvider(client, properties.path());
    }
}
