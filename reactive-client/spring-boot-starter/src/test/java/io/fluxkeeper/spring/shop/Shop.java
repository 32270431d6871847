package io.fluxkeeper.spring.shop;

import io.fluxkeeper.spring.leader.LeaderOnly;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;

/** A typical user application, used by the tests in this package. */
@SpringBootApplication
@ConfigurationPropertiesScan
class Shop {
    @LeaderOnly
    void restock() {}
}
