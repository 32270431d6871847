package io.fluxkeeper.spring.leader;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Where the instances elect their leaders.
 *
 * @param path Znode below which the offices are. By default, /leaders/ followed by spring.application.name.
 */
@ConfigurationProperties("fluxkeeper.leader")
public record LeaderProperties(@Nullable String path) {}
