package io.fluxkeeper.spring.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.spring.test.FluxkeeperTest;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.test.annotation.DirtiesContext;

/** The test slice must ignore the production properties. Using them here would fail to build a client. */
@FluxkeeperTest(
        peers = 3,
        znodes = "/config/shop/greeting/text=1+1=2",
        properties = {
            "spring.config.import=fluxkeeper:/config/shop",
            "spring.jackson.property-naming-strategy=SNAKE_CASE",
            "fluxkeeper.addresses=127.0.0.1:port",
            "fluxkeeper.tls.ca=missing.pem"
        })
@DirtiesContext
class SliceTest {
    @Test
    void hasAnEnsembleAndItsConfigurationButNoOtherComponents(ApplicationContext slice) {
        assertThat(slice.getBean(Greeting.class).text()).isEqualTo("1+1=2");
        assertThat(slice.getBean(EmbeddedEnsemble.class).peers()).hasSize(3);
        assertThat(slice.getBean(FluxkeeperClient.class)
                        .raw()
                        .exists("/config/shop")
                        .block())
                .isNotNull();
        assertThat(slice.getBeanNamesForType(ShopController.class)).isEmpty();
        assertThat(slice.getBeanNamesForType(MeterRegistry.class)).isEmpty();
    }

    record Offer(int pricePerItem) {}

    @Test
    void storesValuesAsTheApplicationDoes(ApplicationContext slice) {
        ZnodeHandle offer = slice.getBean(FluxkeeperClient.class).at("/offer");

        assertThat(offer.put(new Offer(3)).then(offer.text()).block()).isEqualTo("{\"price_per_item\":3}");
    }
}
