package io.fluxkeeper.spring.shedlock;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/** Registers a ShedLock lock provider, unless the application or another library defines one. */
@AutoConfiguration
@ConditionalOnFluxkeeper
@ConditionalOnClass(LockProvider.class)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@EnableConfigurationProperties(ShedLockProperties.class)
public final class FluxkeeperShedLockAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    FluxkeeperLockProvider fluxkeeperLockProvider(FluxkeeperClient client, ShedLockProperties properties) {
        return new FluxkeeperLockProvider(client, properties.path());
    }
}
