package io.fluxkeeper.spring.leader;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import io.fluxkeeper.spring.FluxkeeperProperties;
import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** Enables {@link LeaderOnly}. If Fluxkeeper is disabled, annotated methods are skipped on every instance. */
@AutoConfiguration
@EnableConfigurationProperties(LeaderProperties.class)
public final class FluxkeeperLeaderAutoConfiguration {
    @Bean
    static LeaderOnlyPostProcessor fluxkeeperLeaderOnlyPostProcessor(
            ObjectProvider<Leadership> leadership, Environment environment, ConfigurableListableBeanFactory beans) {
        return new LeaderOnlyPostProcessor(leadership, environment, beans);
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
        Duration phaseTimeout = Binder.get(context.getEnvironment())
                .bindOrCreate("spring.lifecycle", LifecycleProperties.class)
                .getTimeoutPerShutdownPhase();
        return new Leadership(
                client, path, service.shutdownTimeout(), gracePeriod(context.getEnvironment()), phaseTimeout, context);
    }

    /**
     * Returns how long leader-only tasks may keep running at shutdown: the longest await-termination period of Spring's
     * executors. {@link Leadership} must do this waiting itself, because it is stopped before the executors begin to
     * wait.
     */
    private static Duration gracePeriod(Environment environment) {
        Binder binder = Binder.get(environment);
        return Stream.of("scheduling", "execution")
                .map(executor -> "spring.task." + executor + ".shutdown.await-termination")
                .filter(key -> binder.bind(key, Boolean.class).orElse(false))
                .map(key -> binder.bind(key + "-period", Duration.class).orElse(Duration.ZERO))
                .max(Duration::compareTo)
                .orElse(Duration.ZERO);
    }
}
