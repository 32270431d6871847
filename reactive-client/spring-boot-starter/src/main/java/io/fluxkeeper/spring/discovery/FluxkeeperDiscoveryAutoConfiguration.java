package io.fluxkeeper.spring.discovery;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.FluxkeeperProperties;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/** Discovery and registration, for applications that have Spring Cloud Commons. */
@AutoConfiguration(
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnClass(ReactiveDiscoveryClient.class)
@ConditionalOnProperty(
        name = {"fluxkeeper.enabled", "fluxkeeper.discovery.enabled", "spring.cloud.discovery.enabled"},
        matchIfMissing = true)
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@EnableConfigurationProperties(DiscoveryProperties.class)
public final class FluxkeeperDiscoveryAutoConfiguration {
    @Bean
    FluxkeeperReactiveDiscoveryClient fluxkeeperReactiveDiscoveryClient(
            FluxkeeperClient client, DiscoveryProperties properties) {
        return new FluxkeeperReactiveDiscoveryClient(client, properties);
    }

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.blocking.enabled", matchIfMissing = true)
    DiscoveryClient fluxkeeperDiscoveryClient(FluxkeeperReactiveDiscoveryClient reactive) {
        return new BlockingDiscoveryClient(reactive);
    }

    @Bean
    HeartbeatPublisher fluxkeeperHeartbeatPublisher(
            FluxkeeperReactiveDiscoveryClient discovery, ApplicationContext context) {
        return new HeartbeatPublisher(discovery, context);
    }

    @Bean
    static GatewayRouteDefaults fluxkeeperGatewayRouteDefaults() {
        return new GatewayRouteDefaults();
    }

    @Bean
    FluxkeeperServiceRegistry fluxkeeperServiceRegistry(
            FluxkeeperClient client,
            DiscoveryProperties properties,
            FluxkeeperProperties service,
            ApplicationContext context) {
        return new FluxkeeperServiceRegistry(client, properties, service.shutdownTimeout(), context);
    }

    @Bean
    @ConditionalOnMissingBean
    Registration fluxkeeperRegistration(DiscoveryProperties properties, Environment environment) {
        return new LocalRegistration(properties, environment);
    }

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.service-registry.auto-registration.enabled", matchIfMissing = true)
    @ConditionalOnMissingBean(AutoServiceRegistration.class)
    AutoRegistration fluxkeeperAutoRegistration(
            FluxkeeperServiceRegistry registry,
            Registration registration,
            DiscoveryProperties properties,
            ApplicationContext context) {
        return new AutoRegistration(registry, registration, properties, context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerCacheManager.class)
    static class WithLoadBalancer {
        @Bean
        LoadBalancerCacheEvictor fluxkeeperLoadBalancerCacheEvictor(ApplicationContext context) {
            return new LoadBalancerCacheEvictor(context);
        }
    }
}
