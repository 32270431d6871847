package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClientBuilder;

/** A callback bean for setting client options that have no configuration property. */
@FunctionalInterface
public interface FluxkeeperClientCustomizer {
    /** Called after the properties have been applied. */
    void customize(FluxkeeperClientBuilder builder);
}
