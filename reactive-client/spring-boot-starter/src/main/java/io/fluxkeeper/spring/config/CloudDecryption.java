package io.fluxkeeper.spring.config;

import org.springframework.cloud.bootstrap.encrypt.DecryptEnvironmentPostProcessor;
import org.springframework.cloud.util.PropertyUtils;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Decrypts <code>{cipher}</code> values again after a change. Spring Cloud keeps their plain text in a property source
 * of the highest precedence, which would otherwise hide the new values.
 */
record CloudDecryption(ConfigurableEnvironment environment) {
    private static final String SOURCE = DecryptEnvironmentPostProcessor.DECRYPTED_PROPERTY_SOURCE_NAME;

    void update() {
        MutablePropertySources sources = environment.getPropertySources();
        // In the bootstrap modes, Spring Cloud decrypts by other means, and the post-processor does nothing.
        if (PropertyUtils.bootstrapEnabled(environment)
                || PropertyUtils.useLegacyProcessing(environment)
                || !sources.contains(SOURCE) && !importsEncryptedValue()) {
            return;
        }
        // Work on a copy, so that readers keep the previous plain text meanwhile, and also if decryption fails.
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
