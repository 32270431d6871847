package io.fluxkeeper.spring.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for imported configuration.
 *
 * @param timeout How long startup waits for imported configuration. If 0, the configuration is read only after startup.
 * @param refresh Whether changes to imported configuration are applied to the running application.
 * @param format Format of the document in the child znode named by data-key. If unset, that child is a plain value.
 * @param dataKey Name of the child znode that holds a document, if a format is set.
 * @param allowStale Whether the application may start with stale configuration from a peer in read-only mode.
 */
@ConfigurationProperties(ImportProperties.PREFIX)
public record ImportProperties(
        @DefaultValue("10s") Duration timeout,
        @DefaultValue("true") boolean refresh,
        @Nullable Format format,
        @DefaultValue("data") String dataKey,
        @DefaultValue("false") boolean allowStale) {
    static final String PREFIX = "fluxkeeper.config";

    /** The syntax of a document in a znode. */
    public enum Format {
        YAML,
        PROPERTIES
    }

    public ImportProperties(Duration timeout, boolean refresh) {
        this(timeout, refresh, null, "data");
    }

    public ImportProperties(Duration timeout, boolean refresh, @Nullable Format format, String dataKey) {
        this(timeout, refresh, format, dataKey, false);
    }

    @ConstructorBinding
    public ImportProperties {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("fluxkeeper.config.timeout must be 0 or more, not " + timeout);
        }
    }
}
