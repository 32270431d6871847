package io.fluxkeeper.spring.shedlock;

import io.fluxkeeper.core.znode.ZnodePath;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings for the ShedLock provider.
 *
 * @param path Parent znode of ShedLock's locks.
 */
@ConfigurationProperties("fluxkeeper.shedlock")
public record ShedLockProperties(@DefaultValue("/shedlock") String path) {
    public ShedLockProperties {
        path = ZnodePath.of(path).value();
    }
}
