package io.fluxkeeper.spring;

import io.fluxkeeper.client.FluxkeeperClientBuilder;

/** A bean that sets options of the application's client which have no property. */
@FunctionalInterface
public interface FluxkeeperClientCustomizer {
    /** Called after the properties have been applied. */
    void customize(FluxkeeperClientBuilder builder);
}
