package io.fluxkeeper.spring.config;

import java.util.List;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;

/**
 * Reserves an import's position among the property sources. {@link ImportReader} reads it later, because Spring Boot
 * has not yet loaded the profile-specific files, which may name another ensemble, root or user.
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
