package io.fluxkeeper.spring;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Turns off Spring Boot 3's RSocket support where it cannot start. The client's libraries activate that support in any application
 * with {@code spring-messaging}, although it also needs {@code spring-web}.
 */
final class RSocketImportFilter implements AutoConfigurationImportFilter, BeanClassLoaderAware {
    private static final String PACKAGE = "org.springframework.boot.autoconfigure.rsocket.";

    private boolean hasWeb = true;

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        hasWeb = ClassUtils.isPresent("org.springframework.http.MediaType", loader);
    }

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        // An application that has excluded the failing class supplies the strategies itself, and may need the rest.
        boolean wouldFail =
                !hasWeb && Arrays.asList(candidates).contains(PACKAGE + "RSocketStrategiesAutoConfiguration");
        boolean[] kept = new boolean[candidates.length];
        for (int i = 0; i < kept.length; i++) {
            String candidate = candidates[i];
            kept[i] = !wouldFail || candidate == null || !candidate.startsWith(PACKAGE);
        }
        return kept;
    }
}
