package io.fluxkeeper.spring.config;

import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.SetupException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;
import org.springframework.util.StringUtils;

/**
 * Resolves an import location to znode paths. For example, {@code fluxkeeper:/config/app} resolves to
 * {@code /config/app}, plus {@code /config/app,PROFILE} for each active profile. If the path has a YAML or properties
 * extension, the profile goes before the extension: {@code /config/app.yml}, plus {@code /config/app-PROFILE.yml}.
 */
final class ImportResolver implements ConfigDataLocationResolver<ImportedPath> {
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ImportedPath.SCHEME);
    }

    /** Returns no paths: {@link #resolveProfileSpecific} returns all of them once the profiles are known. */
    @Override
    public List<ImportedPath> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ImportedPath> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        List<ImportedPath> paths = new ArrayList<>();
        String path = location.getNonPrefixedValue(ImportedPath.SCHEME);
        List<String> active = profiles.getAccepted();
        paths.add(new ImportedPath(parse(path, location), location.isOptional(), false, active));
        for (String profile : active) {
            paths.add(
                    new ImportedPath(parse(withProfile(path, profile), location), location.isOptional(), true, active));
        }
        return paths;
    }

    private static String withProfile(String path, String profile) {
        return Documents.formatOfName(path) == null
                ? path + "," + profile
                : StringUtils.stripFilenameExtension(path) + "-" + profile + "."
                        + StringUtils.getFilenameExtension(path);
    }

    private static ZnodePath parse(String path, ConfigDataLocation location) {
        try {
            return ZnodePath.of(path);
        } catch (IllegalArgumentException invalid) {
            throw new SetupException(
                    location + " cannot be imported: " + invalid.getMessage(),
                    "Import a znode path, such as fluxkeeper:/config/app. Set server addresses in fluxkeeper.addresses.",
                    invalid);
        }
    }
}
