package io.fluxkeeper.spring.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.util.PropertyUtils;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Decrypts <code>{cipher}</code> values again after a configuration change. Spring Cloud keeps decrypted values in a
 * property source that has the highest precedence. Without this update, the old decrypted values would hide the new
 * ones.
 */
record CloudDecryption(ConfigurableEnvironment environment) {
    static final String SOURCE = DecryptEnvironmentPostProcessor.DECRYPTED_PROPERTY_SOURCE_NAME;

    void update() {
        MutablePropertySources sources = environment.getPropertySources();
        // Skip decryption if nothing is encrypted. Also skip it in Spring Cloud's bootstrap and legacy modes, which do
        // not decrypt through DecryptEnvironmentPostProcessor.
        if (PropertyUtils.bootstrapEnabled(environment)
                || PropertyUtils.useLegacyProcessing(environment)
                || !sources.contains(SOURCE)
                        && ZnodePropertySource.allOf(environment).stream()
                                .noneMatch(CloudDecryption::hasEncryptedValue)) {
            return;
        }
        // Decrypt a copy of the property sources. Readers then still see the previous decrypted values while decryption
        // runs, and keep them if it fails.
        MutablePropertySources copy = new MutablePropertySources(sources);
        copy.remove(SOURCE);
        PropertySource<?> decrypted = decryptedValuesOf(copy);
        if (decrypted == null) {
            sources.remove(SOURCE);
        } else if (sources.contains(SOURCE)) {
            sources.replace(SOURCE, decrypted);
        } else {
            sources.addFirst(decrypted);
        }
    }

    /** Decrypts properties that are not in the environment, with the environment's key. */
    MapPropertySource decrypt(MapPropertySource source) {
        if (!hasEncryptedValue(source)) {
            return source;
        }
        MutablePropertySources copy = new MutablePropertySources(environment.getPropertySources());
        copy.remove(SOURCE);
        copy.addFirst(source);
        Map<String, Object> properties = new LinkedHashMap<>(source.getSource());
        PropertySource<?> decrypted = decryptedValuesOf(copy);
        if (decrypted != null) {
            properties.replaceAll((name, value) -> Objects.requireNonNullElse(decrypted.getProperty(name), value));
        }
        return new MapPropertySource(source.getName(), properties);
    }

    private static @Nullable PropertySource<?> decryptedValuesOf(MutablePropertySources sources) {
        new DecryptEnvironmentPostProcessor().postProcessEnvironment(new AbstractEnvironment(sources) {}, null);
        return sources.get(SOURCE);
    }

    private static boolean hasEncryptedValue(MapPropertySource source) {
        return source.getSource().values().stream()
                .anyMatch(value ->
                        value.toString().startsWith(DecryptEnvironmentPostProcessor.ENCRYPTED_PROPERTY_PREFIX));
    }
}
