package io.fluxkeeper.spring.integration;

import io.fluxkeeper.core.znode.ZnodePath;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for Spring Integration's lock registry.
 *
 * @param path Parent znode of the locks. The default is that of ZookeeperLockRegistry.
 */
@ConfigurationProperties("fluxkeeper.lock-registry")
public record LockRegistryProperties(
        @DefaultValue("/SpringIntegration-LockRegistry") String path) {
    public LockRegistryProperties {
        path = ZnodePath.of(path).value();
    }
}
