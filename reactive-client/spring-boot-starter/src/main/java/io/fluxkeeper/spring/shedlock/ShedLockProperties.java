package io.fluxkeeper.spring.shedlock;

import io.fluxkeeper.core.znode.ZnodePath;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Where ShedLock's locks are.
 *
 * @param path Znode below which ShedLock's locks are.
 */
@ConfigurationProperties("fluxkeeper.shedlock")
public record ShedLockProperties(@DefaultValue("/shedlock") String path) {
    public ShedLockProperties {
        path = ZnodePath.of(path).value();
    }
}
