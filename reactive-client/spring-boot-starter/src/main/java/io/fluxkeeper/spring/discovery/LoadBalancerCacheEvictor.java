package io.fluxkeeper.spring.discovery;

import java.util.Collection;
import java.util.Objects;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Clears Spring Cloud LoadBalancer's cache when a service changes. Otherwise the load balancer would keep using a
 * stopped instance for up to 35 s.
 */
final class LoadBalancerCacheEvictor {
    private final Collection<LoadBalancerCacheManager> managers;

    LoadBalancerCacheEvictor(ApplicationContext context) {
        // The cache managers cannot be injected, because they are not autowire candidates.
        managers = context.getBeansOfType(LoadBalancerCacheManager.class).values();
    }

    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void onHeartbeat(HeartbeatEvent event) {
        if (event.getSource() instanceof HeartbeatPublisher) {
            managers.stream()
                    .map(manager -> manager.getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME))
                    .filter(Objects::nonNull)
                    .forEach(Cache::clear);
        }
    }
}
