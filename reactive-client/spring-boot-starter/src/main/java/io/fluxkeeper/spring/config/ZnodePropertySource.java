package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import reactor.core.publisher.Flux;

/**
 * The properties below an imported path, as of one transaction. Immutable: a change replaces the source in the
 * environment.
 */
public final class ZnodePropertySource extends MapPropertySource {
    private enum Found {
        NOT_YET,
        NOTHING,
        ZNODES
    }

    private final ZnodePath path;
    private final Found found;

    private ZnodePropertySource(ZnodePath path, Found found, Map<String, Object> properties) {
        super(ImportedPath.SCHEME + path.value(), Collections.unmodifiableMap(properties));
        this.path = path;
        this.found = found;
    }

    static ZnodePropertySource unread(ZnodePath path) {
        return new ZnodePropertySource(path, Found.NOT_YET, Map.of());
    }

    /**
     * Converts znodes to properties. As in Spring Cloud ZooKeeper, slashes become dots, and an empty znode is a
     * property only if it has no children.
     */
    static ZnodePropertySource of(ZnodePath path, Map<ZnodePath, String> texts) {
        Set<ZnodePath> parents = texts.keySet().stream().map(ZnodePath::parent).collect(Collectors.toSet());
        int nameStart = path.equals(ZnodePath.ROOT) ? 1 : path.value().length() + 1;
        Map<String, Object> properties = new LinkedHashMap<>();
        texts.forEach((znode, text) -> {
            if (!znode.equals(path) && !(text.isEmpty() && parents.contains(znode))) {
                properties.put(znode.value().substring(nameStart).replace('/', '.'), text);
            }
        });
        return new ZnodePropertySource(path, texts.isEmpty() ? Found.NOTHING : Found.ZNODES, properties);
    }

    /** Returns the environment's imports, highest precedence first. */
    public static List<ZnodePropertySource> allOf(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(ZnodePropertySource.class::isInstance)
                .map(ZnodePropertySource.class::cast)
                .toList();
    }

    /**
     * Streams this import's current version, then a new one after each transaction that changes it. A slow subscriber
     * gets the latest.
     */
    public Flux<ZnodePropertySource> versions(FluxkeeperClient client) {
        return Subtree.versions(client, path);
    }

    boolean isRead() {
        return found != Found.NOT_YET;
    }

    boolean isMissing() {
        return found == Found.NOTHING;
    }

    /** The properties that were added, changed or removed. */
    Set<String> changedSince(ZnodePropertySource before) {
        Set<String> names = new TreeSet<>(source.keySet());
        names.addAll(before.getSource().keySet());
        names.removeIf(key -> Objects.equals(getProperty(key), before.getProperty(key)));
        return Collections.unmodifiableSet(names);
    }
}
