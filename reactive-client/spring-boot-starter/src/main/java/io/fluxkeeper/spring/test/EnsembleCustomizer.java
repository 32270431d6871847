package io.fluxkeeper.spring.test;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.spring.config.ZnodePropertySource;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Starts an embedded ensemble for a test's application context, and configures the application to connect to it. Spring
 * caches contexts, so tests whose customizers are equal share one context and one ensemble.
 */
record EnsembleCustomizer(int peers, List<String> znodes, boolean slice) implements ContextCustomizer {
    private static final String NAME = "fluxkeeperEnsemble";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    EnsembleCustomizer {
        Assert.isTrue(peers > 0, "an ensemble must have 1 peer or more, not " + peers);
        for (String znode : znodes) {
            Assert.isTrue(
                    znode.startsWith("/") && znode.contains("="),
                    "a znode must be given as /PATH=TEXT, not as " + znode);
        }
    }

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
        if (slice) {
            beans.registerSingleton(SliceFilter.class.getName(), new SliceFilter());
        }
        EmbeddedEnsemble ensemble =
                EmbeddedEnsemble.start(peers).blockOptional(TIMEOUT).orElseThrow();
        try {
            setConnectionProperties(ensemble, context.getEnvironment());
            ensemble.ready().then(prepare(context.getEnvironment())).block(TIMEOUT);
        } catch (RuntimeException failed) {
            ensemble.close().block(TIMEOUT);
            throw failed;
        }
        beans.registerSingleton(NAME, ensemble);
        // The ensemble is registered before the application's beans, so Spring destroys it after them.
        beans.registerDisposableBean(NAME, () -> ensemble.close().block(TIMEOUT));
    }

    private static void setConnectionProperties(EmbeddedEnsemble ensemble, ConfigurableEnvironment environment) {
        Map<String, Object> properties = Map.of(
                "fluxkeeper.addresses",
                StringUtils.collectionToCommaDelimitedString(ensemble.addresses()),
                "fluxkeeper.root",
                "/",
                "fluxkeeper.username",
                "",
                "fluxkeeper.password",
                "",
                "fluxkeeper.password-file",
                "",
                "fluxkeeper.token",
                "",
                "fluxkeeper.token-file",
                "",
                "fluxkeeper.tls.enabled",
                false,
                "spring.cloud.refresh.additional-property-sources-to-retain",
                NAME);
        environment.getPropertySources().addFirst(new MapPropertySource(NAME, properties));
    }

    private Mono<Void> prepare(ConfigurableEnvironment environment) {
        return Mono.usingWhen(
                FluxkeeperClient.builder()
                        .addresses(environment.getRequiredProperty("fluxkeeper.addresses"))
                        .connect(),
                client -> createZnodes(client).then(readImports(client, environment)),
                FluxkeeperClient::close);
    }

    private Mono<Void> createZnodes(FluxkeeperClient client) {
        return Flux.fromIterable(znodes)
                .map(znode -> znode.split("=", 2))
                .concatMap(parts -> client.raw()
                        .create(CreateSpec.of(parts[0]).withParents().orGet())
                        .then(client.raw().set(parts[0], parts[1].getBytes(StandardCharsets.UTF_8))))
                .then();
    }

    private static Mono<Void> readImports(FluxkeeperClient client, ConfigurableEnvironment environment) {
        return Flux.fromIterable(ZnodePropertySource.allOf(environment))
                .concatMap(unread -> unread.versions(client).next())
                .doOnNext(read -> environment.getPropertySources().replace(read.getName(), read))
                .then();
    }
}
