package io.fluxkeeper.samples.applications;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Reader;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** Checks that the published libraries can be used together on the module path, under stable names. */
class ModuleNamesIT {
    private static final Map<String, String> NAMES = Map.of(
            "core/api", "io.fluxkeeper.api",
            "core", "io.fluxkeeper.core",
            "reactive-client/link", "io.fluxkeeper.link",
            "reactive-client", "io.fluxkeeper.client",
            "reactive-client/cli", "io.fluxkeeper.client.cli",
            "reactive-client/spring-boot-starter", "io.fluxkeeper.spring",
            "rsocket-server", "io.fluxkeeper.server");

    @Test
    void eachLibraryHasItsModuleNameAndSharesNoPackage() throws IOException {
        List<String> packages = new ArrayList<>();
        for (Map.Entry<String, String> library : NAMES.entrySet()) {
            ModuleDescriptor module = ModuleFinder.of(jarOf(library.getKey()))
                    .findAll()
                    .iterator()
                    .next()
                    .descriptor();
            assertThat(module.name()).isEqualTo(library.getValue());
            if (!module.isAutomatic()) {
                assertThat(module.packages())
                        .filteredOn(name -> name.startsWith("io."))
                        .as("packages to export in %s/src/moditect", library.getKey())
                        .isSubsetOf(module.exports().stream()
                                .map(ModuleDescriptor.Exports::source)
                                .toList());
            }
            packages.addAll(module.packages());
        }
        assertThat(packages).doesNotHaveDuplicates();
    }

    private static Path jarOf(String directory) throws IOException {
        Path target = Path.of("../..", directory, "target");
        Properties built = new Properties();
        try (Reader in = Files.newBufferedReader(target.resolve("maven-archiver/pom.properties"))) {
            built.load(in);
        }
        return target.resolve(built.getProperty("artifactId") + "-" + built.getProperty("version") + ".jar");
    }
}
