package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.spring.FluxkeeperProperties;
import io.fluxkeeper.spring.SetupException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import reactor.core.publisher.Mono;

/**
 * Reads the imports at startup and on a Spring Cloud refresh, once all local configuration is loaded. An optional
 * import that cannot be read stays empty until {@link ImportFollower} fills it.
 */
abstract class ImportReader implements Ordered {
    /** The adapter for Spring Boot 3. Spring Boot 4 has {@code EnvironmentPostProcessor} in a different package. */
    static final class Boot3 extends ImportReader implements org.springframework.boot.env.EnvironmentPostProcessor {
        Boot3(DeferredLogFactory logs) {
            super(logs);
        }
    }

    static final class Boot4 extends ImportReader implements org.springframework.boot.EnvironmentPostProcessor {
        Boot4(DeferredLogFactory logs) {
            super(logs);
        }
    }

    private final Log log;

    /**
     * Whether an earlier import could not reach the ensemble. If so, the remaining optional imports are skipped, so
     * that startup waits for the timeout only once.
     */
    private boolean unreachable;

    ImportReader(DeferredLogFactory logs) {
        log = logs.getLog(ImportReader.class);
    }

    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        // Skip imports that were already read: early versions of Spring Boot 4 call both Boot3 and Boot4.
        List<ImportedPath> pending = ZnodePropertySource.allOf(environment).stream()
                .map(ZnodePropertySource::imported)
                .filter(imported -> imported.root == null)
                // Read base paths before profile-specific paths, so that errors in a base path are reported first.
                .sorted(Comparator.comparing(imported -> imported.ofProfile))
                .toList();
        if (pending.isEmpty()) {
            return;
        }
        Binder binder = Binder.get(environment);
        FluxkeeperProperties service = binder.bindOrCreate(FluxkeeperProperties.PREFIX, FluxkeeperProperties.class);
        ImportProperties settings = binder.bindOrCreate(ImportProperties.PREFIX, ImportProperties.class);
        boolean deferred = !service.enabled() || settings.timeout().isZero();
        try {
            for (ImportedPath imported : pending) {
                ZnodePropertySource source = deferred
                        ? ZnodePropertySource.unread(imported.with(settings, null))
                        : readIfPossible(
                                imported.with(settings, service.clientBuilder().root()), service);
                environment.getPropertySources().replace(source.getName(), source);
            }
        } catch (IllegalArgumentException invalid) {
            throw SetupException.ofClient(invalid);
        }
    }

    private ZnodePropertySource readIfPossible(ImportedPath imported, FluxkeeperProperties service) {
        if (unreachable && imported.optional) {
            return ZnodePropertySource.unread(imported);
        }
        try {
            ZnodePropertySource source = read(imported, service);
            if (source.isMissing() && !imported.optional && !imported.ofProfile) {
                String where = imported.root == null || imported.root.isRoot()
                        ? ""
                        : " below the root " + imported.root.value();
                throw new SetupException(
                        imported + " cannot be imported: there is no such znode" + where,
                        "Create the znode, or make the import optional by writing 'optional:" + imported + "'.");
            }
            return source;
        } catch (FluxkeeperException failed) {
            if (!imported.optional) {
                throw new SetupException(
                        imported + " cannot be imported: " + failed.getMessage(),
                        failed instanceof RefusedException
                                ? "Check fluxkeeper.username, fluxkeeper.password and fluxkeeper.auth-scheme, or fluxkeeper.token, and the znode's ACL."
                                : "Check the ensemble and the fluxkeeper.* properties. To start without this"
                                        + " configuration, prefix the import with 'optional:'.",
                        failed);
            }
            unreachable = failed instanceof NotReachableException;
            log.warn("Starting without " + imported + ". This configuration will be applied as soon as it can be"
                    + " read. Cause: "
                    + failed.getMessage());
            return ZnodePropertySource.unread(imported);
        }
    }

    private ZnodePropertySource read(ImportedPath imported, FluxkeeperProperties service) {
        Duration timeout = imported.settings.timeout();
        Mono<ZnodePropertySource> tooLate = Mono.error(() -> new NotReachableException(
                service + " did not return the configuration within " + timeout.toMillis() + " ms", null));
        FluxkeeperClientBuilder builder =
                service.clientBuilder().withoutSession().requestTimeout(timeout);
        AtomicReference<@Nullable Zxid> staleAt = new AtomicReference<>();
        boolean allowStale = imported.settings.allowStale();
        Freshness freshness = allowStale ? Freshness.allowStale(staleAt::set) : Freshness.local();
        ZnodePropertySource source = Mono.usingWhen(
                        // Without a quorum, a client with a user's credentials would never finish connecting.
                        allowStale ? Mono.fromSupplier(builder::start) : builder.connect(),
                        client -> ClientInternals.orStale(
                                        client,
                                        freshness,
                                        either -> ZnodePropertySource.unread(imported)
                                                .versions(either)
                                                .next())
                                .timeout(timeout, tooLate),
                        FluxkeeperClient::close)
                .blockOptional()
                .orElseThrow();
        if (staleAt.get() == null) {
            return source;
        }
        log.warn("Starting with stale configuration: " + imported + " was read from a peer without a quorum, at zxid "
                + staleAt.get() + ". It will be read again once a quorum serves.");
        return source.asStale();
    }
}
