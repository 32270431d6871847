package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every test class of every module is run by Maven's naming rules, or by {@code .ci/long}. */
class TiersTest {

    private static final Path ROOT = Path.of("..");
    private static final Pattern TEST_METHOD =
            Pattern.compile("^\\s*@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b", Pattern.MULTILINE);
    private static final Pattern LONG_TAG = Pattern.compile("^\\s*@Tag\\(\"long\"\\)", Pattern.MULTILINE);

    @Test
    void everyTestClassBelongsToATier() throws IOException {
        // The simulation's Maven profile names its test class explicitly.
        String named = Files.readString(ROOT.resolve(".ci/long")).replaceAll("(?m)(^| )# .*", "")
                + Files.readString(ROOT.resolve("core/pom.xml"));
        List<Path> sources = testSources();
        List<String> orphans = new ArrayList<>();
        for (Path source : sources) {
            String name = source.getFileName().toString().replaceFirst("\\.\\w+$", "");
            String text = Files.readString(source);
            boolean isRunnable = TEST_METHOD.matcher(text).find()
                    && !Pattern.compile("(abstract class|interface) " + name + "\\b")
                            .matcher(text)
                            .find();
            boolean mavenRunsIt = (name.endsWith("Test") || name.endsWith("IT"))
                    && !LONG_TAG.matcher(text).find();
            if (isRunnable
                    && !mavenRunsIt
                    && !Pattern.compile("\\b" + name + "\\b").matcher(named).find()) {
                orphans.add(name);
            }
        }

        assertThat(sources).anyMatch(source -> source.endsWith("TiersTest.java"));
        assertThat(orphans)
                .as("name these *Test or *IT, or add them to .ci/long")
                .isEmpty();
    }

    /** Skips build output, which other tests modify concurrently. */
    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return List.of("target", ".git", "main", "resources").stream()
                                .anyMatch(name -> !directory.equals(ROOT) && directory.endsWith(name))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".java") || file.toString().endsWith(".kt")) {
                    sources.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return sources;
    }
}
