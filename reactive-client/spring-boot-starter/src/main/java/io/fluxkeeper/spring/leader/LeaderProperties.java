package io.fluxkeeper.spring.leader;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Settings for leader election.
 *
 * @param path Parent znode of the elections. Defaults to /leaders/ followed by spring.application.name.
 */
@ConfigurationProperties("fluxkeeper.leader")
public record LeaderProperties(@Nullable String path) {}
