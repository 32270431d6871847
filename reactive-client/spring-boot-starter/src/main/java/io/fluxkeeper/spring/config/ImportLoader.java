package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.spring.SetupException;
import java.util.List;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;
import reactor.core.publisher.Mono;

/**
 * Loads an import at startup. An optional import that cannot be read gets an empty placeholder source, which
 * {@link ImportFollower} fills later.
 */
final class ImportLoader implements ConfigDataLoader<ImportedPath> {
    private final Log log;

    /**
     * Whether an earlier import could not reach the ensemble. If so, the remaining optional imports are skipped, so
     * that startup waits for the timeout only once instead of once per import and profile.
     */
    private boolean unreachable;

    ImportLoader(DeferredLogFactory logs) {
        log = logs.getLog(ImportLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportedPath imported) {
        boolean skipped = !imported.service.enabled() || imported.timeout.isZero() || unreachable && imported.optional;
        ZnodePropertySource source = skipped ? ZnodePropertySource.unread(imported.path) : readIfPossible(imported);
        if (source.isMissing() && !imported.optional && !imported.ofProfile) {
            throw new SetupException(
                    imported.location + " cannot be imported: there is no such znode",
                    "Create the znode, or import optional:" + imported.location + " to start without it.");
        }
        // Ignore properties in the znodes that add imports or activate profiles. Spring evaluates those only at
        // startup, so their effect would depend on whether the ensemble was reachable at that moment.
        return new ConfigData(List.of(source), ConfigData.Option.IGNORE_IMPORTS, ConfigData.Option.IGNORE_PROFILES);
    }

    private ZnodePropertySource readIfPossible(ImportedPath imported) {
        try {
            return read(imported);
        } catch (IllegalArgumentException wrong) {
            throw SetupException.ofClient(wrong);
        } catch (FluxkeeperException failed) {
            if (!imported.optional) {
                throw new SetupException(
                        imported.location + " cannot be imported: " + failed.getMessage(),
                        "Check the ensemble and the fluxkeeper.* properties, or prefix the import with 'optional:'"
                                + " to start without it.",
                        failed);
            }
            unreachable = failed instanceof NotReachableException;
            log.warn("Starting without " + imported.location + "; it will be applied once it can be read: "
                    + failed.getMessage());
            return ZnodePropertySource.unread(imported.path);
        }
    }

    private static ZnodePropertySource read(ImportedPath imported) {
        Mono<FluxkeeperClient> connecting = imported.service
                .clientBuilder()
                .withoutSession()
                .requestTimeout(imported.timeout)
                .connect();
        Mono<ZnodePropertySource> tooLate = Mono.error(() -> new NotReachableException(
                imported.service + " did not return the configuration within " + imported.timeout.toMillis() + " ms",
                null));
        return Mono.usingWhen(
                        connecting,
                        client -> Subtree.versions(client, imported.path).next().timeout(imported.timeout, tooLate),
                        FluxkeeperClient::close)
                .blockOptional()
                .orElseThrow();
    }
}
