package io.fluxkeeper.spring.discovery;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.support.OwnZnodes;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Keeps instances registered across outages and session expiry. Thread-safe. All methods block, except
 * {@link #register} and {@link #getStatus}.
 */
public final class FluxkeeperServiceRegistry implements ServiceRegistry<Registration> {
    private static final Logger LOG = LoggerFactory.getLogger(FluxkeeperServiceRegistry.class);

    private final FluxkeeperClient client;
    private final DiscoveryProperties properties;
    private final Duration shutdownTimeout;
    private final Map<ZnodePath, Entry> entries = new ConcurrentHashMap<>();
    private final ApplicationContext context;
    private volatile boolean closing;

    FluxkeeperServiceRegistry(
            FluxkeeperClient client,
            DiscoveryProperties properties,
            Duration shutdownTimeout,
            ApplicationContext context) {
        this.context = context;
        this.client = client;
        this.properties = properties;
        this.shutdownTimeout = shutdownTimeout;
    }

    /**
     * Registers the instance in the background, as soon as the ensemble is reachable. Does nothing if the instance is
     * already registered.
     */
    @Override
    public void register(Registration registration) {
        entries.computeIfAbsent(pathOf(registration), path -> new Entry(registration, path));
    }

    @Override
    public void deregister(Registration registration) {
        remove(pathOf(registration)).block();
    }

    @Override
    public void close() {
        Flux.fromIterable(entries.keySet())
                .flatMap(path -> remove(path)
                        .doOnError(failed -> LOG.warn(
                                "Service instance {} stays registered until its session ends: {}",
                                path,
                                failed.getMessage()))
                        .onErrorComplete())
                .blockLast();
    }

    /** Deregisters all instances before the web server starts to refuse requests, long before beans are destroyed. */
    @EventListener
    void onClosing(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) {
            closing = true;
            close();
        }
    }

    private Mono<Void> remove(ZnodePath path) {
        return Mono.justOrEmpty(entries.remove(path))
                .flatMap(Entry::leave)
                .timeout(
                        shutdownTimeout,
                        Mono.fromRunnable(() -> LOG.warn(
                                "Deregistration timed out; service instance {} may stay registered until its session ends",
                                path)));
    }

    /**
     * Publishes a new status for a registered instance. Does nothing once shutdown has deregistered the instance.
     *
     * @param status any status other than {@code UP}, such as {@code OUT_OF_SERVICE}, hides the instance from discovery
     */
    @Override
    public void setStatus(Registration registration, String status) {
        Entry entry = entries.get(pathOf(registration));
        if (entry != null) {
            properties.inTime(entry.change(status)).block();
        } else if (!closing) {
            throw new IllegalStateException("Service instance " + pathOf(registration) + " is not registered");
        }
    }

    /** Returns the status as a string; {@code UNKNOWN} if the instance was not registered through this registry. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature
    public <T> T getStatus(Registration registration) {
        Entry entry = entries.get(pathOf(registration));
        return (T) (entry == null ? "UNKNOWN" : entry.status);
    }

    private ZnodePath pathOf(Registration registration) {
        String id = Objects.requireNonNullElseGet(
                registration.getInstanceId(), () -> registration.getHost() + ":" + registration.getPort());
        return ZnodePath.of(properties.path())
                .child(registration.getServiceId())
                .child(id);
    }

    private final class Entry {
        private final Registration registration;
        private final ZnodePath path;
        private final Instant registered = Instant.now();
        private final Disposable joining;
        private volatile String status;
        private volatile byte[] json;

        /** The current membership, or the next one while the instance is not registered. */
        private volatile Sinks.One<Membership> joined = Sinks.one();

        /** The latest membership. Its znode may outlive a failure. */
        private volatile @Nullable Membership latest;

        Entry(Registration registration, ZnodePath path) {
            this.registration = registration;
            this.path = path;
            status = registration.getMetadata().getOrDefault(InstanceLayout.STATUS, InstanceLayout.UP);
            Group service = Group.of(Objects.requireNonNull(path.parent()).value());
            json = InstanceLayout.write(registration, path.name(), status, registered);
            joining = Mono.defer(() -> service.join(client, path.name(), json))
                    .doOnNext(this::onJoined)
                    .flatMap(membership -> membership
                            .over()
                            .onErrorComplete(OwnZnodes::isSessionOver)
                            .doOnError(lost -> joined = Sinks.one()))
                    .retryWhen(RetryPolicy.untilPermitted("the registration of " + path))
                    .subscribe(
                            null,
                            failed -> LOG.error(
                                    "Service instance {} cannot be registered: {}", path, failed.getMessage()));
        }

        private void onJoined(Membership membership) {
            latest = membership;
            if (joined.tryEmitValue(membership).isSuccess()) {
                LOG.info("Registered service instance {} at znode {}", registration.getUri(), path);
            } else { // the instance was deregistered while it was registering
                membership.leave().subscribe();
            }
        }

        private void setStatus(String next) {
            json = InstanceLayout.write(registration, path.name(), next, registered);
            status = next;
        }

        Mono<Void> change(String next) {
            return joined.asMono().flatMap(membership -> {
                String before = status;
                setStatus(next);
                return membership.update(json).doOnError(RefusedException.class, rejected -> setStatus(before));
            });
        }

        Mono<Void> leave() {
            joined.tryEmitEmpty();
            joining.dispose();
            return Mono.justOrEmpty(latest).flatMap(Membership::leave);
        }
    }
}
