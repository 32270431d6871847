package io.fluxkeeper.spring.config;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import io.fluxkeeper.spring.StarterThreads;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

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

    private final ImportedPath imported;
    private final Found found;
    private final ImportTexts texts;
    private final boolean stale;
    private final Supplier<Set<ConfigurationPropertyName>> directories;

    private ZnodePropertySource(ImportedPath imported, Found found) {
        this(imported, found, ImportTexts.NONE, Map.of(), false);
    }

    private ZnodePropertySource(
            ImportedPath imported, Found found, ImportTexts texts, Map<String, Object> properties, boolean stale) {
        super(imported.toString(), Collections.unmodifiableMap(properties));
        this.imported = imported;
        this.found = found;
        this.texts = texts;
        this.stale = stale;
        this.directories = SingletonSupplier.of(
                () -> PropertyLayout.directoriesOf(texts.byPath().keySet()));
    }

    static ZnodePropertySource unread(ImportedPath imported) {
        return new ZnodePropertySource(imported, Found.NOT_YET);
    }

    /** Returns the environment's imports, highest precedence first. */
    public static List<ZnodePropertySource> allOf(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .map(JasyptWrappers::unwrap)
                .filter(ZnodePropertySource.class::isInstance)
                .map(ZnodePropertySource.class::cast)
                .toList();
    }

    /**
     * Streams a property source with the current configuration, then a new source after each transaction that changes
     * the imported znodes. A slow subscriber gets the latest. Fails if the imported znode is unreadable or a document
     * is invalid.
     */
    public Flux<ZnodePropertySource> versions(FluxkeeperClient client) {
        return Flux.defer(() -> versions(client, Mono::error));
    }

    /**
     * Like {@link #versions(FluxkeeperClient)}, but lets the caller recover from an unusable version. A retry continues
     * from the last version.
     *
     * @param onUnusable supplies the substitute for a version that is unreadable or invalid
     */
    Flux<ZnodePropertySource> versions(
            FluxkeeperClient client, Function<Throwable, Mono<ZnodePropertySource>> onUnusable) {
        ZnodePath top = Objects.requireNonNullElse(imported.root, client.root()).resolve(imported.path);
        FluxkeeperClient absolute = client.withoutRoot();
        AtomicReference<ImportTexts> last = new AtomicReference<>(texts);
        return Subtree.snapshots(absolute, top)
                .concatMap(snapshot -> (snapshot.texts().isEmpty()
                                ? confirmMissing(absolute, top)
                                : Objects.requireNonNull(last.get())
                                        .next(absolute, imported, top, snapshot)
                                        .flatMap(next -> parse(top, next)))
                        .doOnNext(version -> last.set(version.texts))
                        .onErrorResume(
                                failed -> failed instanceof SetupException || failed instanceof RefusedException,
                                onUnusable));
    }

    /**
     * Reads the znode to find out whether it is really missing. An observation silently omits a znode that the ACL
     * hides, whereas a read fails. Emits a source without properties if the znode is missing. Emits nothing if the
     * znode has just been created, because the observation will report it.
     */
    private Mono<ZnodePropertySource> confirmMissing(FluxkeeperClient client, ZnodePath top) {
        return client.raw()
                .get(top.value())
                .then(Mono.<ZnodePropertySource>empty())
                .onErrorReturn(NoNodeException.class, new ZnodePropertySource(imported, Found.NOTHING));
    }

    private Mono<ZnodePropertySource> parse(ZnodePath top, ImportTexts next) {
        return Mono.fromSupplier(() -> new ZnodePropertySource(
                        imported, Found.ZNODES, next, PropertyLayout.read(imported, top, next.byPath()), false))
                .subscribeOn(StarterThreads.SCHEDULER);
    }

    /** Whether a znode of its own, rather than a document, defines a property below this name. */
    boolean hasZnodesBelow(ConfigurationPropertyName name) {
        return directories.get().contains(name);
    }

    /** The znodes that keep their last text because an ACL hides them, by {@link PropertyLayout#scopeOf}. */
    Map<ConfigurationPropertyName, ZnodePath> hiddenProperties() {
        Map<ConfigurationPropertyName, ZnodePath> hidden = new HashMap<>();
        for (ZnodePath znode : texts.kept()) {
            ZnodePath top = texts.byPath().keySet().iterator().next();
            if (!znode.equals(top)) { // the imported znode is kept only if it is invalid
                hidden.put(PropertyLayout.scopeOf(imported, top, znode), znode);
            }
        }
        return hidden;
    }

    ImportTexts texts() {
        return texts;
    }

    ImportedPath imported() {
        return imported;
    }

    /** Whether the properties have been read from a peer with a quorum. */
    boolean isRead() {
        return found != Found.NOT_YET && !stale;
    }

    /** Whether the properties come from a peer in read-only mode, because {@code fluxkeeper.config.allow-stale} is set. */
    public boolean isStale() {
        return stale;
    }

    ZnodePropertySource asStale() {
        return new ZnodePropertySource(imported, found, texts, source, true);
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
