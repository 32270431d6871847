package io.fluxkeeper.spring.test;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.TypeExcludeFilter;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.MetadataReaderFactory;

/** Excludes everything except {@code @ConfigurationProperties} from component scanning. */
final class SliceFilter extends TypeExcludeFilter {
    @Override
    public boolean match(MetadataReader type, MetadataReaderFactory readers) {
        return !type.getAnnotationMetadata().isAnnotated(ConfigurationProperties.class.getName());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SliceFilter;
    }

    @Override
    public int hashCode() {
        return SliceFilter.class.hashCode();
    }
}
