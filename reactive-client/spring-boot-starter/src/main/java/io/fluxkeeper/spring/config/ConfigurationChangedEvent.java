package io.fluxkeeper.spring.config;

import java.util.Set;

/**
 * Published after a change to imported configuration has been applied to the environment and all
 * {@link LiveProperties}. Listeners may block.
 *
 * @param keys the properties that were added, changed or removed
 */
public record ConfigurationChangedEvent(Set<String> keys) {}
