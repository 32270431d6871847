package io.fluxkeeper.spring.config;

import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.util.PropertyUtils;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Decrypts <code>{cipher}</code> values again after a configuration change. Spring Cloud keeps decrypted values in a
 * property source that has the highest precedence. Without this update, the old decrypted values would hide the new
 * ones.
 */
record CloudDecryption(ConfigurableEnvironment environment) {
    private static final String SOURCE = DecryptEnvironmentPostProcessor.DECRYPTED_PROPERTY_SOURCE_NAME;

    void update() {
        MutablePropertySources sources = environment.getPropertySources();
        // Skip decryption if nothing is encrypted. Also skip it in Spring Cloud's bootstrap and legacy modes, which do
        // not decrypt through DecryptEnvironmentPostProcessor.
        if (PropertyUtils.bootstrapEnabled(environment)
                || PropertyUtils.useLegacyProcessing(environment)
                || !sources.contains(SOURCE) && !importsEncryptedValue()) {
            return;
        }
        // Decrypt a copy of the property sources. Readers then still see the previous decrypted values while decryption
        // runs, and keep them if it fails.
        MutablePropertySources copy = new MutablePropertySources(sources);
        copy.remove(SOURCE);
        ConfigurableEnvironment encrypted = new AbstractEnvironment(copy) {};
        new DecryptEnvironmentPostProcessor().postProcessEnvironment(encrypted, null);
        PropertySource<?> decrypted = copy.get(SOURCE);
        if (decrypted == null) {
            sources.remove(SOURCE);
        } else if (sources.contains(SOURCE)) {
            sources.replace(SOURCE, decrypted);
        } else {
            sources.addFirst(decrypted);
        }
    }

    private boolean importsEncryptedValue() {
        return ZnodePropertySource.allOf(environment).stream()
                .flatMap(source -> source.getSource().values().stream())
                .anyMatch(value ->
                        value.toString().startsWith(DecryptEnvironmentPostProcessor.ENCRYPTED_PROPERTY_PREFIX));
    }
}
