package io.fluxkeeper.spring.shop;

import io.fluxkeeper.spring.leader.LeaderOnly;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;

/** An application as users have it, for the tests of this package. */
@SpringBootApplication
@ConfigurationPropertiesScan
class Shop {
    @LeaderOnly
    void restock() {}
}
