package io.fluxkeeper.spring.config;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How configuration is imported.
 *
 * @param timeout How long the start waits for imported configuration. With 0, it is read only after the start.
 * @param refresh Whether changes of imported configuration reach the running application.
 */
@ConfigurationProperties(ImportProperties.PREFIX)
public record ImportProperties(
        @DefaultValue("10s") Duration timeout,
        @DefaultValue("true") boolean refresh) {
    static final String PREFIX = "fluxkeeper.config";

    public ImportProperties {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("fluxkeeper.config.timeout is 0 or more, not " + timeout);
        }
    }
}
