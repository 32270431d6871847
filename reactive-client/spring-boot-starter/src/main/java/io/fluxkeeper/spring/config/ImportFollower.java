package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import io.fluxkeeper.spring.StarterThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.PropertySource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Watches each subtree imported with {@code spring.config.import}, and updates its property source in the Spring
 * environment while the application runs.
 */
final class ImportFollower implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ImportFollower.class);
    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private final FluxkeeperClient client;
    private final ConfigurableApplicationContext context;
    private final PropertiesRebinder rebinder;
    private final boolean refresh;

    /**
     * The latest version of each import, by name. Guarded by this, because imports are updated on different threads.
     */
    private final Map<String, ZnodePropertySource> latest = new HashMap<>();

    private volatile Disposable following = Disposables.disposed();

    ImportFollower(
            FluxkeeperClient client,
            ConfigurableApplicationContext context,
            PropertiesRebinder rebinder,
            boolean refresh) {
        this.client = client;
        this.context = context;
        this.rebinder = rebinder;
        this.refresh = refresh;
    }

    @Override
    public synchronized void start() {
        if (refresh) {
            context.getEnvironment().getPropertySources().forEach(this::requireFollowable);
        }
        Disposable.Composite all = Disposables.composite();
        for (ZnodePropertySource source : ZnodePropertySource.allOf(context.getEnvironment())) {
            latest.put(source.getName(), source);
            if (source.isRead() || source.isStale()) {
                follow(source);
            }
            all.add(wantedVersions(source)
                    .publishOn(StarterThreads.SCHEDULER, 1)
                    .subscribe(this::apply));
        }
        following = all;
        rebinder.imports().setRunning(true);
    }

    /** Replacing an unknown wrapper would drop what it does, such as decryption. */
    private void requireFollowable(PropertySource<?> source) {
        if (source.getName().startsWith(ImportedPath.SCHEME)
                && !(JasyptWrappers.unwrap(source) instanceof ZnodePropertySource)) {
            throw new SetupException(
                    "Cannot follow changes of " + source.getName() + ", because another library has replaced it with a "
                            + source.getClass().getName(),
                    "Set fluxkeeper.config.refresh=false to keep the values that were read at startup. If the import does not"
                            + " need that library, configure it to skip " + ZnodePropertySource.class.getName()
                            + " instead.");
        }
    }

    private void install(ZnodePropertySource source) {
        context.getEnvironment().getPropertySources().replace(source.getName(), JasyptWrappers.wrap(source, context));
    }

    private Flux<ZnodePropertySource> wantedVersions(ZnodePropertySource source) {
        Flux<ZnodePropertySource> versions = source.versions(
                        client,
                        unusable -> Mono.fromRunnable(() -> {
                            rebinder.imports().onUnusable(source.getName(), unusable);
                            rebinder.importFailed(source.getName());
                            LOG.warn("Keeping the current values of {}: {}", source.getName(), unusable.getMessage());
                        }))
                .doOnNext(this::report)
                .doOnError(failed -> rebinder.importFailed(source.getName()))
                .retryWhen(Retry.backoff(Long.MAX_VALUE, PAUSE_MIN)
                        .maxBackoff(PAUSE_MAX)
                        .transientErrors(true)
                        .doBeforeRetry(again -> LOG.warn(
                                "Cannot read {}; keeping its current values and retrying: {}",
                                source.getName(),
                                again.failure().getMessage())));
        if (refresh) {
            return versions;
        }
        return source.isRead() ? Flux.empty() : versions.take(1);
    }

    private void follow(ZnodePropertySource read) {
        if (refresh) {
            rebinder.imports().onRead(read, ClientInternals.access(client));
        }
    }

    private void report(ZnodePropertySource read) {
        follow(read);
        List<ZnodePath> kept = read.texts().kept();
        if (kept.isEmpty()) {
            rebinder.importRead(read.getName());
        } else {
            rebinder.importFailed(read.getName());
            LOG.warn(
                    "Keeping the current values of unreadable or invalid znodes in {}: {} ({} in total)",
                    read.getName(),
                    kept.get(0),
                    kept.size());
        }
    }

    private synchronized void apply(ZnodePropertySource next) {
        Set<String> keys = next.changedSince(Objects.requireNonNull(latest.put(next.getName(), next)));
        if (!keys.isEmpty()) {
            context.getBeanProvider(CloudRefresh.class).ifAvailable(cloud -> rebinder.detachFromBeans());
        }
        install(next);
        if (keys.isEmpty()) {
            return;
        }
        LOG.info("Imported configuration {} has changed; affected properties: {}", next.getName(), keys);
        try {
            context.getBeanProvider(CloudDecryption.class).ifAvailable(CloudDecryption::update);
            rebinder.rebind();
            context.publishEvent(new ConfigurationChangedEvent(keys));
        } catch (Throwable failed) { // even a listener's Error must not end the updates
            LOG.error("Failed to apply a change of the configuration properties {}", keys, failed);
        }
    }

    /**
     * Puts the latest known version of each import back into the environment after Spring Cloud has reloaded the
     * environment. Without this step, a reload during an outage would leave optional imports empty, because the reload
     * cannot read them.
     */
    synchronized void environmentReloaded() {
        for (ZnodePropertySource source : ZnodePropertySource.allOf(context.getEnvironment())) {
            if (source.isRead() && !refresh) {
                latest.put(source.getName(), source);
            }
            install(latest.getOrDefault(source.getName(), source));
        }
        context.getBeanProvider(CloudDecryption.class).ifAvailable(CloudDecryption::update);
        rebinder.rebind();
    }

    @Override
    public void stop() {
        following.dispose();
        rebinder.imports().setRunning(false);
    }

    @Override
    public boolean isRunning() {
        return !following.isDisposed();
    }

    /** Stops after the web server and the executors, whose requests and jobs read the properties to the end. */
    @Override
    public int getPhase() {
        return 0;
    }
}
