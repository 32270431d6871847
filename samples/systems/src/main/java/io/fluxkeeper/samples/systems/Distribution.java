package io.fluxkeeper.samples.systems;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Locates a sample's build artifacts relative to its jar, which is in {@code samples/NAME/target}. */
public final class Distribution {
    private Distribution() {}

    /**
     * The directory with a system's jars, under {@code samples/distributions}.
     *
     * @param sample any class of the sample; the name of its module, such as {@code kafka}, selects the system
     * @throws IOException with build instructions if the jars are missing
     */
    public static Path jarsOf(Class<?> sample) throws IOException {
        Path module = target(sample).resolve("..").normalize();
        return built(module.resolve("../distributions/" + module.getFileName() + "/target/jars")
                .normalize());
    }

    /**
     * A file next to the sample's jar.
     *
     * @throws IOException with build instructions if the file is missing
     */
    public static Path besideJarOf(Class<?> sample, String name) throws IOException {
        return built(target(sample).resolve(name));
    }

    private static Path built(Path path) throws IOException {
        if (!Files.exists(path)) {
            throw new IOException(path + " does not exist; build it with: mvn -q -Psystems -DskipTests install");
        }
        return path;
    }

    private static Path target(Class<?> sample) throws IOException {
        try {
            return Path.of(sample.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .resolve("..")
                    .normalize();
        } catch (URISyntaxException impossible) {
            throw new IOException("cannot determine the location of the sample's jar", impossible);
        }
    }
}
