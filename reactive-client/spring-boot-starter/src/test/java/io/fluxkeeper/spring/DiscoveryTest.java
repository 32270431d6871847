package io.fluxkeeper.spring;

import static io.fluxkeeper.spring.Stage.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.NotReachableException;
import io.fluxkeeper.spring.discovery.FluxkeeperServiceRegistry;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.zookeeper.discovery.ZookeeperDiscoveryClient;
import org.springframework.cloud.zookeeper.discovery.ZookeeperInstance;
import org.springframework.cloud.zookeeper.serviceregistry.ServiceInstanceRegistration;
import org.springframework.cloud.zookeeper.serviceregistry.ZookeeperServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests service registration and discovery, including interoperability with Spring Cloud ZooKeeper. */
class DiscoveryTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    private static List<String> uris(DiscoveryClient discovery, String service) {
        return discovery.getInstances(service).stream()
                .map(instance -> instance.getUri().toString())
                .toList();
    }

    @Test
    void interoperatesWithSpringCloudZooKeeperDiscovery() throws Exception {
        DiscoveryClient ours = stage.start(
                        "fluxkeeper.discovery.instance-port=8443",
                        "fluxkeeper.discovery.secure=true",
                        "fluxkeeper.discovery.metadata.zone=west")
                .getBean(DiscoveryClient.class);
        try (CuratorFramework curator = stage.curator();
                ServiceDiscovery<ZookeeperInstance> curators = ServiceDiscoveryBuilder.builder(ZookeeperInstance.class)
                        .client(curator)
                        .basePath("/services")
                        .build()) {
            curators.start();
            DiscoveryClient theirs = new ZookeeperDiscoveryClient(curators, null, null);
            new ZookeeperServiceRegistry(curators)
                    .register(ServiceInstanceRegistration.builder()
                            .defaultUriSpec()
                            .name("billing")
                            .address("127.0.0.1")
                            .port(8081)
                            .payload(new ZookeeperInstance("billing-1", "billing", Map.of("zone", "east")))
                            .build());

            eventually(() -> assertThat(uris(theirs, "shop")).containsExactly("https://127.0.0.1:8443"));
            assertThat(theirs.getInstances("shop").get(0).getMetadata()).containsEntry("zone", "west");
            assertThat(uris(ours, "billing")).containsExactly("http://127.0.0.1:8081");
            assertThat(ours.getInstances("billing").get(0).getMetadata()).containsEntry("zone", "east");
            assertThat(ours.getServices()).containsExactly("billing", "shop");
        }
    }

    @Test
    void anInstanceThatNoLookUpWouldFindFailsTheStart() {
        assertThatThrownBy(() -> stage.start(
                        "fluxkeeper.discovery.instance-port=8080", "fluxkeeper.discovery.instance-id=rack/7"))
                .hasStackTraceContaining("single path segment, not \"rack/7\"");
    }

    @Test
    void anEmptyHostCountsAsUnset() {
        assertThat(stage.start("fluxkeeper.discovery.instance-host=")
                        .getBean(Registration.class)
                        .getHost())
                .isEqualTo("127.0.0.1");
    }

    @Test
    void anInstanceOutOfServiceOrStoppedGetsNoCalls() {
        ConfigurableApplicationContext shop = stage.start("fluxkeeper.discovery.instance-port=8080");
        DiscoveryClient caller = stage.start().getBean(DiscoveryClient.class);
        FluxkeeperServiceRegistry registry = shop.getBean(FluxkeeperServiceRegistry.class);
        Registration registration = shop.getBean(Registration.class);

        registry.setStatus(registration, "OUT_OF_SERVICE");
        assertThat(registry.<String>getStatus(registration)).isEqualTo("OUT_OF_SERVICE");
        assertThat(uris(caller, "shop")).isEmpty();
        registry.setStatus(registration, "UP");
        eventually(() -> assertThat(uris(caller, "shop")).containsExactly("http://127.0.0.1:8080"));
        shop.stop();
        eventually(() -> assertThat(uris(caller, "shop")).isEmpty());
    }

    @Test
    void registrationWaitsForTheServiceAndCachedInstancesSurviveAnOutage() {
        stage.killService();
        DiscoveryClient impatient =
                stage.start("fluxkeeper.discovery.timeout=50ms").getBean(DiscoveryClient.class);
        DiscoveryClient discovery =
                stage.start("fluxkeeper.discovery.instance-port=8080").getBean(DiscoveryClient.class);
        assertThatThrownBy(() -> uris(impatient, "shop")).isInstanceOf(NotReachableException.class);

        stage.restartService();
        eventually(() -> assertThat(uris(discovery, "shop")).hasSize(1));
        stage.killService();

        assertThat(uris(discovery, "shop")).containsExactly("http://127.0.0.1:8080");
    }
}
