package io.fluxkeeper.spring.config;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for imported configuration.
 *
 * @param timeout How long startup waits for imported configuration. If 0, it is read only after startup.
 * @param refresh Whether changes to imported configuration are applied to the running application.
 */
@ConfigurationProperties(ImportProperties.PREFIX)
public record ImportProperties(
        @DefaultValue("10s") Duration timeout,
        @DefaultValue("true") boolean refresh) {
    static final String PREFIX = "fluxkeeper.config";

    public ImportProperties {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("fluxkeeper.config.timeout must be 0 or more, not " + timeout);
        }
    }
}
