package io.fluxkeeper.spring.config;

import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Forwards configuration changes to Spring Cloud, which updates refresh-scoped beans, mutable properties and log
 * levels. Also handles refreshes that Spring Cloud starts itself.
 */
final class CloudRefresh {
    private static final Logger LOG = LoggerFactory.getLogger(CloudRefresh.class);

    private final ApplicationContext context;
    private final ImportFollower follower;

    CloudRefresh(ApplicationContext context, ImportFollower follower) {
        this.context = context;
        this.follower = follower;
    }

    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void onImportChanged(ConfigurationChangedEvent event) {
        try {
            context.publishEvent(new ForwardedChangeEvent(context, event.keys()));
            context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
        } catch (BeansException wrong) { // only log it, so that the application's listeners still get the event
            LOG.warn(
                    "Spring Cloud cannot refresh its beans after the change of {}: {}",
                    event.keys(),
                    wrong.getMostSpecificCause().getMessage());
        }
    }

    /**
     * Handles a refresh that Spring Cloud started, by restoring the latest imported configuration. This listener has
     * the highest precedence, so that it runs before Spring Cloud rebinds beans to the reloaded environment.
     */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void onEnvironmentChanged(EnvironmentChangeEvent event) {
        if (!(event instanceof ForwardedChangeEvent)) {
            follower.environmentReloaded();
        }
    }

    private static final class ForwardedChangeEvent extends EnvironmentChangeEvent {
        ForwardedChangeEvent(ApplicationContext context, Set<String> keys) {
            super(context, keys);
        }
    }
}
