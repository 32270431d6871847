package io.fluxkeeper.spring.discovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Restores the default predicates and filters of Spring Cloud Gateway's discovered routes after a configuration change.
 * The gateway sets these defaults in a factory method, and Spring Cloud 2026 loses them when it rebinds the bean.
 * Without predicates, the first service would receive every request.
 *
 * <p>Runs before the binder, so that configured lists, including empty ones, replace the defaults.
 */
final class GatewayRouteDefaults implements BeanPostProcessor, PriorityOrdered {
    private static final String LOCATOR_PROPERTIES =
            "org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties";

    private final Map<String, List<?>> defaults = new ConcurrentHashMap<>();

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean.getClass().getName().equals(LOCATOR_PROPERTIES)) {
            BeanWrapper properties = PropertyAccessorFactory.forBeanPropertyAccess(bean);
            restoreIfEmpty(properties, "predicates");
            restoreIfEmpty(properties, "filters");
        }
        return bean;
    }

    private void restoreIfEmpty(BeanWrapper properties, String name) {
        if (properties.getPropertyValue(name) instanceof List<?> current) {
            List<?> initial = defaults.computeIfAbsent(name, first -> List.copyOf(current));
            if (current.isEmpty()) {
                properties.setPropertyValue(name, new ArrayList<>(initial));
            }
        }
    }
}
