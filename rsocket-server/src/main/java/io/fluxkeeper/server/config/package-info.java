/**
 * The server's configuration. {@link io.fluxkeeper.server.config.ServerConfig} is the validated record; it is parsed
 * from {@link io.fluxkeeper.server.config.ConfigKey keys} and values in a YAML file and in flags. Depends on
 * {@code core.PeerId}, the records that hold limits, and Jackson. Start with {@code ConfigKey}.
 */
@NullMarked
package io.fluxkeeper.server.config;

import org.jspecify.annotations.NullMarked;
