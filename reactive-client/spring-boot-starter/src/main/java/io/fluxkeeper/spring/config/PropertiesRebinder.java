package io.fluxkeeper.spring.config;

import io.fluxkeeper.spring.SetupException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Holds one {@link LiveProperties} per type, and rebinds them with the converters and validators that Spring Boot uses
 * at startup.
 */
public final class PropertiesRebinder implements ApplicationListener<ContextClosedEvent>, DisposableBean {
    private final ConfigurableApplicationContext context;
    private final Map<Class<?>, LiveProperties<?>> live = new ConcurrentHashMap<>();
    private final Set<String> unusableImports = ConcurrentHashMap.newKeySet();
    private final FollowedImports imports = new FollowedImports();
    private volatile boolean changedSinceStart;

    PropertiesRebinder(ConfigurableApplicationContext context) {
        this.context = context;
    }

    <T> LiveProperties<?> liveOf(Class<T> type) {
        String[] names = context.getBeanNamesForType(type);
        ConfigurationProperties annotation =
                names.length == 1 ? context.findAnnotationOnBean(names[0], ConfigurationProperties.class) : null;
        if (annotation == null) {
            throw new SetupException(
                    "LiveProperties<" + type.getName()
                            + "> needs exactly one @ConfigurationProperties bean of that type",
                    "Annotate the type with @ConfigurationProperties, and register it with"
                            + " @ConfigurationPropertiesScan or @EnableConfigurationProperties.");
        }
        T first = context.getBean(names[0], type);
        Supplier<?> binding = bindingOf(names[0], type);
        String copy = "LiveProperties<" + type.getSimpleName() + ">";
        ConfigurationPropertyName prefix = ConfigurationPropertyName.adapt(annotation.prefix(), '.');
        LiveProperties<?> properties = live.computeIfAbsent(
                type,
                key -> new LiveProperties<>(
                        first, () -> type.cast(binding.get()), () -> imports.requireCurrent(copy, prefix)));
        if (changedSinceStart) { // a lazy bean may request the properties after they have changed
            properties.rebind();
        }
        return properties;
    }

    private Supplier<?> bindingOf(String name, Class<?> type) {
        if (context.getBeanFactory().getBeanDefinition(name) instanceof AbstractBeanDefinition definition
                && definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT) {
            return Objects.requireNonNull(definition.getInstanceSupplier());
        }
        if (!AnnotatedElementUtils.hasAnnotation(type, ConfigurationProperties.class)) {
            throw new SetupException(
                    "LiveProperties<" + type.getName() + "> cannot rebind properties declared by a @Bean method",
                    "Put @ConfigurationProperties on a class or record of your own.");
        }
        return () -> context.getBeanFactory().createBean(type);
    }

    /** Replaces each object that is still the application's bean, into which Spring Cloud writes changes before it validates them. */
    void detachFromBeans() {
        if (!changedSinceStart) {
            rebind();
        }
    }

    void rebind() {
        changedSinceStart = true;
        live.values().forEach(LiveProperties::rebind);
    }

    FollowedImports imports() {
        return imports;
    }

    void importFailed(String name) {
        unusableImports.add(name);
    }

    void importRead(String name) {
        unusableImports.remove(name);
    }

    /**
     * Counts the imports and {@link LiveProperties} objects that are stale because their latest configuration is
     * invalid or unreadable.
     */
    public long invalidCount() {
        return unusableImports.size()
                + live.values().stream()
                        .filter(properties -> !properties.isValid())
                        .count();
    }

    /**
     * Completes every {@link LiveProperties#values} stream before the web server shuts down. An HTTP response that
     * streams those values would otherwise never end, and the server's graceful shutdown would wait for it.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            live.values().forEach(LiveProperties::end);
        }
    }

    /** Runs after the destroy methods of the beans into which {@link LiveProperties} are injected. */
    @Override
    public void destroy() {
        imports.close();
    }
}
