package io.fluxkeeper.spring.leader;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import io.fluxkeeper.spring.FluxkeeperProperties;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Enables {@link LeaderOnly}. If Fluxkeeper is disabled, annotated methods run on no instance rather than on all of
 * them.
 */
@AutoConfiguration
@EnableConfigurationProperties(LeaderProperties.class)
public final class FluxkeeperLeaderAutoConfiguration {
    @Bean
    static LeaderOnlyPostProcessor fluxkeeperLeaderOnlyPostProcessor(
            ObjectProvider<Leadership> leadership, Environment environment) {
        return new LeaderOnlyPostProcessor(leadership, environment);
    }

    @Bean
    @ConditionalOnFluxkeeper
    Leadership fluxkeeperLeadership(
            FluxkeeperClient client,
            FluxkeeperProperties service,
            LeaderProperties leader,
            ApplicationContext context) {
        String name = context.getEnvironment().getProperty("spring.application.name");
        String path = leader.path() == null && name != null ? "/leaders/" + name : leader.path();
        return new Leadership(client, path, service.shutdownTimeout(), context);
    }
}
