package io.fluxkeeper.samples.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gradle selects the highest version of each jar that anything asks for, even under a platform. */
@Tag("long")
class GradleIT {
    /** Groups of jars that work together only at the same version. */
    private static final List<String> FAMILIES =
            List.of("netty-", "reactor-netty-", "micrometer-", "spring-boot", "spring-(?!boot)");

    @BeforeAll
    static void buildWithGradle() throws Exception {
        GradleBuild.runOnce();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"plain", "embedded", "spring-boot", "starter-boot-3", "starter-boot-3.5.0", "starter-boot-4"})
    void theJarsOfEachLibraryHaveOneVersion(String name) throws IOException {
        Map<String, String> versions = versions("gradle-" + name);
        for (String family : FAMILIES) {
            assertThat(versions.keySet().stream()
                            .filter(jar -> jar.matches(family + ".*"))
                            .map(versions::get)
                            .distinct())
                    .as("%s in %s", family, versions)
                    .hasSizeLessThan(2);
        }
    }

    /** Maven takes every version from Spring Boot's BOM. */
    @ParameterizedTest
    @ValueSource(strings = {"spring-boot", "starter-boot-3", "starter-boot-4"})
    void theApplicationKeepsSpringBootsVersions(String name) throws IOException {
        Map<String, String> managed = versions(name);
        managed.keySet().removeIf(jar -> !jar.matches("(netty|reactor|jackson|micrometer|slf4j|spring)-.*"));

        assertThat(versions("gradle-" + name)).containsAllEntriesOf(managed);
    }

    private static Map<String, String> versions(String application) throws IOException {
        Map<String, String> versions = new TreeMap<>();
        for (String jar : RunningApplication.classPath(application)) {
            Matcher name = Pattern.compile("(.+?)-(\\d[^-]*)(.*)\\.jar")
                    .matcher(Path.of(jar).getFileName().toString());
            assertThat(name.matches()).as(jar).isTrue();
            // An application can have both Jackson 2 and 3, whose jars have the same names.
            versions.put(name.group(1) + name.group(3) + (jar.matches(".*tools.jackson.*") ? "-3" : ""), name.group(2));
        }
        return versions;
    }
}
