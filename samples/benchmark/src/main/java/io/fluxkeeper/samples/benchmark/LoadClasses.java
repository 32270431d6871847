package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Extracts this package's classes, so that they can precede another build's jar on the class path. */
final class LoadClasses {
    private static final String PACKAGE = LoadClasses.class.getPackageName().replace('.', '/') + "/";

    private LoadClasses() {}

    /** Extracts the classes from the jar into a directory next to it. */
    static Path beside(Path jar) throws IOException {
        Path directory = jar.resolveSibling("load-classes");
        try (JarFile file = new JarFile(jar.toFile())) {
            List<JarEntry> classes = file.stream()
                    .filter(entry -> entry.getName().startsWith(PACKAGE) && !entry.isDirectory())
                    .toList();
            for (JarEntry each : classes) {
                Path target = directory.resolve(each.getName());
                Files.createDirectories(target.resolveSibling("."));
                try (InputStream in = file.getInputStream(each)) {
                    Files.copy(in, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        return directory;
    }
}
