package io.fluxkeeper.spring.config;

import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataResource;

/** A subtree to import. Equality is by path, so that Spring Boot imports each subtree once. */
final class ImportedPath extends ConfigDataResource {
    static final String SCHEME = "fluxkeeper:";

    final ZnodePath path;

    final boolean optional;
    final boolean ofProfile;
    final List<String> activeProfiles;
    final ImportProperties settings;

    /**
     * The client root (chroot) under which this import was read at startup; null if it was not read at startup. Later
     * reads use the same root, even if the application's client has a different one.
     */
    final @Nullable ZnodePath root;

    ImportedPath(ZnodePath path, boolean optional, boolean ofProfile, List<String> activeProfiles) {
        this(path, optional, ofProfile, activeProfiles, new ImportProperties(Duration.ZERO, true), null);
    }

    private ImportedPath(
            ZnodePath path,
            boolean optional,
            boolean ofProfile,
            List<String> activeProfiles,
            ImportProperties settings,
            @Nullable ZnodePath root) {
        this.path = path;
        this.optional = optional;
        this.ofProfile = ofProfile;
        this.activeProfiles = activeProfiles;
        this.settings = settings;
        this.root = root;
    }

    ImportedPath with(ImportProperties settings, @Nullable ZnodePath root) {
        return new ImportedPath(path, optional, ofProfile, activeProfiles, settings, root);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImportedPath that && path.equals(that.path);
    }

    @Override
    public int hashCode() {
        return path.hashCode();
    }

    @Override
    public String toString() {
        return SCHEME + path.value();
    }
}
