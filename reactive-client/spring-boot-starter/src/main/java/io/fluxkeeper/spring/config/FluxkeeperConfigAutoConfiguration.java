package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.spring.ConditionalOnFluxkeeper;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.function.SingletonSupplier;

/** Refreshes imported configuration. With Fluxkeeper disabled, {@link LiveProperties} keep their local values. */
@AutoConfiguration
@EnableConfigurationProperties(ImportProperties.class)
public final class FluxkeeperConfigAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor fluxkeeperEmptyZnodeAdvisor(
            ConfigurableApplicationContext context) {
        return parent -> new ZnodeBindHandler(parent, SingletonSupplier.of(() -> new ApplicationBinding(context)));
    }

    @Bean
    PropertiesRebinder fluxkeeperPropertiesRebinder(ConfigurableApplicationContext context) {
        return new PropertiesRebinder(context);
    }

    @Bean
    @Scope(BeanDefinition.SCOPE_PROTOTYPE)
    @SuppressWarnings("unchecked") // T is the type at the injection point
    <T> LiveProperties<T> fluxkeeperLiveProperties(PropertiesRebinder rebinder, DependencyDescriptor wanted) {
        return (LiveProperties<T>)
                rebinder.liveOf(wanted.getResolvableType().getGeneric(0).toClass());
    }

    @Bean
    @ConditionalOnFluxkeeper
    ImportFollower fluxkeeperImportFollower(
            FluxkeeperClient client,
            ConfigurableApplicationContext context,
            PropertiesRebinder rebinder,
            ImportProperties properties) {
        return new ImportFollower(client, context, rebinder, properties.refresh());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnFluxkeeper
    @ConditionalOnClass(EnvironmentChangeEvent.class)
    static class WithSpringCloud {
        @Bean
        CloudDecryption fluxkeeperCloudDecryption(ConfigurableEnvironment environment) {
            return new CloudDecryption(environment);
        }

        @Bean
        @ConditionalOnProperty(name = "spring.cloud.refresh.enabled", matchIfMissing = true)
        CloudRefresh fluxkeeperCloudRefresh(ApplicationContext context, ImportFollower follower) {
            return new CloudRefresh(context, follower);
        }
    }
}
