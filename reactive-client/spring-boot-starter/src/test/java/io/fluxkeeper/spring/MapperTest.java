package io.fluxkeeper.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TypedZnode;
import io.fluxkeeper.client.recipe.config.Setting;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Optional;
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

    record Meeting(ZonedDateTime start, OffsetDateTime end, Optional<String> room, Object extra) {}

    @Test
    void valuesAreReadBackEqualOrRefused() {
        FluxkeeperClient client = stage.start(Application.class).getBean(FluxkeeperClient.class);
        TypedZnode<Meeting> znode = client.at("/meeting").as(Meeting.class);
        ZonedDateTime start = ZonedDateTime.parse("2027-01-10T09:00+01:00[Europe/Berlin]");
        Meeting meeting = new Meeting(start, start.toOffsetDateTime(), Optional.of("blue"), 5);

        znode.put(meeting).block();

        assertThatThrownBy(() -> znode.put(new Meeting(start, meeting.end(), Optional.empty(), 5L))
                        .block())
                .hasMessageContaining("Meeting.extra is a java.lang.Long");
        assertThat(znode.get().block()).isEqualTo(meeting);
    }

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
