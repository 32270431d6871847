package io.fluxkeeper.spring.config;

import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

/**
 * Resolves an import location to znode paths. For example, {@code fluxkeeper:/config/app} resolves to
 * {@code /config/app}, plus {@code /config/app,PROFILE} for each active profile.
 */
final class ImportResolver implements ConfigDataLocationResolver<ImportedPath> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportedPath.SCHEME);
    }

    /**
     * Returns no paths, because Spring Boot calls this method before the profiles are known, and a profile may
     * configure a different ensemble. {@link #resolveProfileSpecific} returns all the paths later.
     */
    @Override
    public List<ImportedPath> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ImportedPath> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        List<ImportedPath> paths = new ArrayList<>();
        paths.add(new ImportedPath(pathOf(location, ""), location, false, context.getBinder()));
        for (String profile : profiles.getAccepted()) {
            paths.add(new ImportedPath(pathOf(location, "," + profile), location, true, context.getBinder()));
        }
        return paths;
    }

    private static ZnodePath pathOf(ConfigDataLocation location, String suffix) {
        try {
            return ZnodePath.of(location.getNonPrefixedValue(ImportedPath.SCHEME) + suffix);
        } catch (IllegalArgumentException wrong) {
            throw new SetupException(
                    location + " cannot be imported: " + wrong.getMessage(),
                    "Import a znode path, such as fluxkeeper:/config/app. Set server addresses in fluxkeeper.addresses.",
                    wrong);
        }
    }
}
