package io.fluxkeeper.spring.config;

import java.util.Set;

/**
 * Published when imported configuration has changed, and the environment and all {@link LiveProperties} show it. Listeners may block.
 *
 * @param keys the properties that were added, changed or removed
 */
public record ConfigurationChangedEvent(Set<String> keys) {}
