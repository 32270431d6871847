package io.fluxkeeper.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/**
 * Adds an empty placeholder for an import, which reserves its precedence among the property sources.
 * {@link ImportReader} reads the znodes later, after Spring Boot has loaded the profile-specific files, because those
 * files may configure a different ensemble, root or user.
 */
final class ImportLoader implements ConfigDataLoader<ImportedPath> {
    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportedPath imported) {
        List<ZnodePropertySource> placeholder = List.of(ZnodePropertySource.unread(imported));
        return imported.ofProfile
                ? new ConfigData(placeholder, ConfigData.Option.PROFILE_SPECIFIC)
                : new ConfigData(placeholder);
    }
}
