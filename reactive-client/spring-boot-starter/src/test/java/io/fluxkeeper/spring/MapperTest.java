package io.fluxkeeper.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.config.Setting;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Tests that the client uses Spring Boot's mapper: Jackson 2 on Spring Boot 3, and Jackson 3 on Spring Boot 4. */
class MapperTest {
    @RegisterExtension
    static final Stage stage = new Stage();

    @EnableAutoConfiguration
    static class Application {}

    record Sale(Instant startsAt, Duration length) {}

    @Test
    void valuesFollowTheApplicationsJacksonSettings() {
        FluxkeeperClient client = stage.start(Application.class, "spring.jackson.property-naming-strategy=SNAKE_CASE")
                .getBean(FluxkeeperClient.class);
        Sale sale = new Sale(Instant.EPOCH, Duration.ofHours(2));

        client.at("/sale").put(sale).block();

        assertThat(client.at("/sale").text().block()).contains("\"starts_at\":\"1970-01-01T00:00:00Z\"", "PT2H");
        assertThat(client.at("/sale").value(Sale.class).block()).isEqualTo(sale);
        assertThat(client.at("/sale").value(JsonNode.class).block()).hasSize(2);
        assertThat(Setting.of("/sale", Sale.class).values(client).blockFirst()).isEqualTo(sale);
    }
}
