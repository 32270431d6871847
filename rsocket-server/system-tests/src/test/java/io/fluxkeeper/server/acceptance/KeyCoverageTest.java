package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.fluxkeeper.server.config.ConfigKey;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyCoverageTest {
    /** {@code ServerConfigTest} checks that these keys are the documented ones. */
    @Test
    void everyKeyHasAnAcceptanceTest() {
        List<String> checked = new ClassFileImporter()
                .importPackagesOf(KeyCoverageTest.class).stream()
                        .filter(type -> type.getSimpleName().endsWith("IT"))
                        .flatMap(type -> type.getMethods().stream())
                        .filter(method ->
                                method.isAnnotatedWith(Test.class) && method.isAnnotatedWith(ChecksKeys.class))
                        .flatMap(method -> Stream.of(
                                method.getAnnotationOfType(ChecksKeys.class).value()))
                        .toList();

        assertThat(checked)
                .as("keys with a @ChecksKeys test in this package")
                .hasSameElementsAs(ConfigKey.all().stream().map(ConfigKey::name).toList());
    }
}
