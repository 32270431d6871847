package io.fluxkeeper.spring.discovery;

import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Mono;

/**
 * Registers this instance for service discovery in the last startup phase, once the web server is listening. Spring
 * stops beans in reverse order, so the instance is deregistered before the web server stops serving requests. This
 * class does not extend Spring Cloud's {@code AbstractAutoServiceRegistration}, because that class differs between
 * major versions.
 */
final class AutoRegistration implements AutoServiceRegistration, SmartLifecycle {
    private final FluxkeeperServiceRegistry registry;
    private final Registration registration;
    private final DiscoveryProperties properties;
    private final ApplicationEventPublisher events;
    private volatile boolean registered;

    AutoRegistration(
            FluxkeeperServiceRegistry registry,
            Registration registration,
            DiscoveryProperties properties,
            ApplicationEventPublisher events) {
        this.registry = registry;
        this.registration = registration;
        this.properties = properties;
        this.events = events;
    }

    @Override
    public void start() {
        if (properties.register() && registration.getPort() > 0) {
            events.publishEvent(new InstancePreRegisteredEvent(this, registration));
            registry.register(registration);
            registered = true;
            events.publishEvent(new InstanceRegisteredEvent<>(this, properties));
        }
    }

    @Override
    public void stop() {
        registered = false;
        registry.deregister(registration);
        Mono.delay(properties.shutdownDelay()).block();
    }

    @Override
    public boolean isRunning() {
        return registered;
    }
}
