package io.fluxkeeper.spring;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Tests services that come and go behind Spring Cloud Gateway and its caching load balancer. */
@Tag("slow")
class GatewayTest {
    private static final String WEB = "spring.main.web-application-type=reactive";

    @RegisterExtension
    static final Stage stage = new Stage();

    private final HttpClient http = HttpClient.newHttpClient();
    private URI route;

    @EnableAutoConfiguration
    @RestController
    static class Service {
        @Value("${instance:}")
        String instance;

        /** By default, the first application to close stops the event loops of all. */
        @Bean
        static ReactorResourceFactory resources() {
            ReactorResourceFactory resources = new ReactorResourceFactory();
            resources.setUseGlobalResources(false);
            resources.setShutdownQuietPeriod(Duration.ZERO);
            return resources;
        }

        @GetMapping("/instance")
        String instance() {
            return instance;
        }
    }

    private String call() throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(route).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void filtersOfDiscoveredRoutesCanBeEmptiedAndResetLive() {
        String filters = "/gateway/spring.cloud.gateway.server.webflux.discovery.locator.filters";
        stage.put("/gateway/unrelated", "1");
        ConfigurableApplicationContext gateway = stage.start(
                Service.class,
                WEB,
                "fluxkeeper.discovery.register=false",
                "spring.cloud.gateway.server.webflux.enabled=true",
                "spring.config.import=fluxkeeper:/gateway");
        DiscoveryLocatorProperties locator = gateway.getBean(DiscoveryLocatorProperties.class);
        Queue<Integer> filterCounts = new ConcurrentLinkedQueue<>();
        gateway.addApplicationListener(event -> {
            if (event instanceof RefreshScopeRefreshedEvent) {
                filterCounts.add(locator.getFilters().size());
            }
        });

        stage.put(filters, "");
        eventually(() -> assertThat(filterCounts).isNotEmpty());
        assertThat(filterCounts).containsExactly(0);
        assertThat(locator.getPredicates()).hasSize(1);

        stage.client.at(filters).delete().block(SOON);
        eventually(() -> assertThat(filterCounts).containsExactly(0, 1));
    }

    @Test
    void routesToLaterInstancesAndAwayFromAStoppingOneAcrossARefresh() throws Exception {
        ApplicationContext gateway = stage.start(
                Service.class,
                WEB,
                "fluxkeeper.discovery.register=false",
                "spring.cloud.gateway.server.webflux.enabled=true",
                "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
                "spring.cloud.loadbalancer.eager-load.clients=shop",
                "spring.cloud.loadbalancer.cache.ttl=1h");
        route = URI.create(
                "http://127.0.0.1:" + gateway.getEnvironment().getProperty("local.server.port") + "/shop/instance");
        ConfigurableApplicationContext first =
                stage.start(Service.class, WEB, "instance=first", "fluxkeeper.discovery.shutdown-delay=3s");
        eventually(() -> assertThat(call()).isEqualTo("first"));
        gateway.publishEvent(new EnvironmentChangeEvent(gateway, Set.of("unrelated")));
        gateway.publishEvent(new RefreshRoutesEvent(this));
        stage.start(Service.class, WEB, "instance=second");
        eventually(() -> assertThat(call()).isEqualTo("second"));

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(first::close);
        while (!stopped.isDone()) {
            assertThat(call()).isIn("first", "second");
        }

        assertThat(List.of(call(), call())).containsOnly("second");
    }
}
