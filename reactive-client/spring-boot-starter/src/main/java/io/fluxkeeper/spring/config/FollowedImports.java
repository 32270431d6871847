package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.support.ClientAccess;
import io.fluxkeeper.client.support.CopyState;
import io.fluxkeeper.client.support.Permissions;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Keeps {@link LiveProperties} from answering with values that are no longer followed. An import counts from its first read on:
 * until then, the application has asked to run without it. Thread-safe.
 */
final class FollowedImports {
    /**
     * @param denial why the imported znode is unreadable, or null
     * @param hidden the unreadable znodes below it, by the name at and below which they define properties
     */
    private record Followed(
            ClientAccess access, @Nullable Throwable denial, Map<ConfigurationPropertyName, ZnodePath> hidden) {}

    private final Map<String, Followed> imports = new ConcurrentHashMap<>();
    private volatile boolean running = true;
    private volatile boolean closed;

    void onRead(ZnodePropertySource source, ClientAccess access) {
        imports.put(source.getName(), new Followed(access, null, source.hiddenProperties()));
    }

    /** Only a denial suspends the properties. An import that is readable but invalid keeps its last valid values. */
    void onUnusable(String name, Throwable why) {
        Throwable denial = Permissions.isDenied(why) ? why : null;
        imports.computeIfPresent(name, (_, followed) -> new Followed(followed.access(), denial, followed.hidden()));
    }

    /** A stopped application's destroy methods get the last values, although the client may be closed before them. */
    void setRunning(boolean now) {
        running = now;
    }

    void close() {
        closed = true;
    }

    /** @throws IllegalStateException unless the properties below the prefix are being kept current */
    void requireCurrent(String copy, ConfigurationPropertyName prefix) {
        for (Followed followed : imports.values()) {
            if (closed) {
                throw new IllegalStateException(copy + " is not up to date: the application context is closed."
                        + " Stop reading it before the context closes");
            }
            if (running) {
                followed.access().require(copy);
            }
            Throwable denial = followed.denial();
            if (denial != null) {
                throw CopyState.denied(copy, denial);
            }
            followed.hidden().forEach((name, znode) -> {
                if (name.equals(prefix) || name.isAncestorOf(prefix) || prefix.isAncestorOf(name)) {
                    throw new IllegalStateException(copy + " is not up to date: an ACL hides " + znode
                            + ". It recovers once the ACL grants READ");
                }
            });
        }
    }
}
