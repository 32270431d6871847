package io.fluxkeeper.spring.shop;

import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.spring.test.AutoConfigureFluxkeeper;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.test.annotation.DirtiesContext;
import reactor.core.publisher.Mono;

/** Tests a full application with a web server, the Actuator and Spring Cloud's load balancer. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.config.import=fluxkeeper:/config/shop",
            "management.endpoint.health.show-details=always",
            "fluxkeeper.shutdown-timeout=50ms"
        })
@AutoConfigureFluxkeeper(znodes = "/config/shop/greeting/text=hello")
@DirtiesContext
class WholeApplicationTest {
    @Autowired
    ReactiveLoadBalancer.Factory<org.springframework.cloud.client.ServiceInstance> balancers;

    @Autowired
    MeterRegistry meters;

    /** Sends a GET request to the instance that the load balancer chooses. */
    private String get(String path) throws IOException, InterruptedException {
        URI shop = Mono.from(balancers.getInstance("shop").choose())
                .block()
                .getServer()
                .getUri();
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(shop.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void applicationIsDiscoverableAndReportsAnOutage(
            @Autowired EmbeddedEnsemble ensemble, @Autowired DiscoveryClient discovery) throws Exception {
        eventually(() -> assertThat(discovery.getInstances("shop")).hasSize(1));
        eventually(() -> assertThat(meters.get("fluxkeeper.client.leader")
                        .tag("office", "default")
                        .gauge()
                        .value())
                .isOne());
        assertThat(get("/greeting")).isEqualTo("hello");
        assertThat(get("/actuator/health/fluxkeeper")).contains("\"UP\"", "\"leads\":[\"default\"]");
        assertThat(meters.get("fluxkeeper.calls").timers()).anyMatch(timer -> timer.count() > 0);
        assertThat(meters.get("fluxkeeper.client.lease").timeGauge().value()).isPositive();

        ensemble.kill(ensemble.peers().get(0)).block();

        eventually(() -> assertThat(get("/actuator/health/fluxkeeper")).contains("\"DOWN\"", "SUSPENDED"));
        assertThat(meters.get("fluxkeeper.client.connected").gauge().value()).isZero();
        assertThat(meters.get("fluxkeeper.client.disconnections")
                        .functionCounter()
                        .count())
                .isPositive();
    }
}
