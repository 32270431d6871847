package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperConnection;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.core.PriorityOrdered;

/**
 * Runs the {@link ShutdownOrder} before a failed start destroys its first bean. Spring publishes no event then, but it destroys
 * what depends on a bean before that bean. So a hook depends on every singleton that is created once a client exists.
 */
final class FailedStart implements BeanPostProcessor, PriorityOrdered {
    private static final String HOOK = FailedStart.class.getName() + ".hook";
    private static final String PROBE = FailedStart.class.getName() + ".probe";

    private final ConfigurableListableBeanFactory beans;

    /** Null until a client exists. */
    private volatile @Nullable ShutdownOrder order;

    FailedStart(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (order == null
                && (bean instanceof FluxkeeperClient || bean instanceof FluxkeeperConnection)
                && beans instanceof DefaultSingletonBeanRegistry registry) {
            ShutdownOrder created = beans.getBean(ShutdownOrder.class);
            order = created;
            registerHook(registry, created);
        }
        if (order != null
                && beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name).isSingleton()) {
            beans.registerDependentBean(name, HOOK);
        }
        return bean;
    }

    /** The hook precedes the beans that exist already, because Spring destroys the bean first that was registered last. */
    private static void registerHook(DefaultSingletonBeanRegistry registry, ShutdownOrder order) {
        registry.registerDisposableBean(HOOK, () -> {
            if (destroysAllBeans(registry)) {
                order.beforeDestruction(registry);
            } else {
                registerHook(registry, order);
            }
        });
    }

    /** Spring also destroys single beans in a healthy context. It refuses to create one only while it destroys them all. */
    private static boolean destroysAllBeans(DefaultSingletonBeanRegistry registry) {
        try {
            registry.getSingleton(PROBE, Object::new);
            registry.destroySingleton(PROBE);
            return false;
        } catch (BeanCreationNotAllowedException destroying) {
            return true;
        }
    }

    /** Precedes the post-processors that may need the client. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
