package io.fluxkeeper.spring.config;

import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.FluxkeeperProperties;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * A subtree to import, with its connection settings. Equality is by path, so that Spring Boot imports each subtree
 * once.
 */
final class ImportedPath extends ConfigDataResource {
    static final String SCHEME = "fluxkeeper:";

    final ZnodePath path;

    /** The location as configured, without a profile suffix. */
    final String location;

    final boolean optional;
    final boolean ofProfile;
    final FluxkeeperProperties service;
    final Duration timeout;

    ImportedPath(ZnodePath path, ConfigDataLocation location, boolean ofProfile, Binder binder) {
        this.path = path;
        this.location = location.getValue();
        this.optional = location.isOptional();
        this.ofProfile = ofProfile;
        service = binder.bindOrCreate(FluxkeeperProperties.PREFIX, FluxkeeperProperties.class);
        timeout = binder.bindOrCreate(ImportProperties.PREFIX, ImportProperties.class)
                .timeout();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImportedPath that && path.equals(that.path);
    }

    @Override
    public int hashCode() {
        return path.hashCode();
    }

    @Override
    public String toString() {
        return SCHEME + path.value();
    }
}
