package io.fluxkeeper.spring.test;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Creates an {@link EnsembleCustomizer} for a test class annotated with {@link AutoConfigureFluxkeeper}. */
final class TestCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        AutoConfigureFluxkeeper wanted =
                TestContextAnnotationUtils.findMergedAnnotation(test, AutoConfigureFluxkeeper.class);
        if (wanted == null) {
            return null;
        }
        Assert.state(
                ClassUtils.isPresent("io.fluxkeeper.server.EmbeddedEnsemble", test.getClassLoader()),
                "an embedded ensemble needs the dependency io.fluxkeeper:fluxkeeper-server in test scope");
        return new EnsembleCustomizer(
                wanted.peers(),
                List.of(wanted.znodes()),
                TestContextAnnotationUtils.hasAnnotation(test, FluxkeeperTest.class));
    }
}
