package io.fluxkeeper.server.fault;

import io.fluxkeeper.core.simulation.mutant.SourceEdit;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** The packaged server with some classes recompiled from sources that a test has patched. */
final class PatchedServer {
    static final List<Path> SOURCE_ROOTS =
            List.of(Path.of("src/main/java"), Path.of("../core/src/main/java"), Path.of("../core/api/src/main/java"));

    private final Path classes;
    private final Path sources;

    /** @param directory the directory for patched sources and compiled classes */
    PatchedServer(Path directory) throws IOException {
        classes = Files.createDirectories(directory.resolve("classes"));
        sources = directory.resolve("sources");
    }

    /**
     * Replaces text in a class of {@code io.fluxkeeper.core}.
     *
     * @param name its path below that package, without a suffix
     * @param edits pairs of a text that occurs exactly once, and its replacement
     */
    void edit(String name, String... edits) throws IOException {
        String path = "io/fluxkeeper/core/" + name + ".java";
        Path root = SOURCE_ROOTS.stream()
                .filter(each -> Files.exists(each.resolve(path)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no module has " + path));
        String source = Files.readString(root.resolve(path));
        for (int i = 0; i < edits.length; i += 2) {
            source = SourceEdit.replace("an edit of " + name, source, edits[i], edits[i + 1]);
        }
        put(root, root.resolve(path), source);
    }

    /** Stores the edited text of a file below one of the {@link #SOURCE_ROOTS}. */
    void put(Path root, Path file, String edited) throws IOException {
        Path target = sources.resolve(root.relativize(file).toString());
        Files.createDirectories(target.getParent());
        Files.writeString(target, edited);
    }

    void compile() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter messages = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
                var edited = Files.walk(sources)) {
            List<Path> units = new ArrayList<>(
                    edited.filter(file -> file.toString().endsWith(".java")).toList());
            List<String> options = List.of(
                    "-proc:none",
                    "-nowarn",
                    "-Xlint:none",
                    "-d",
                    classes.toString(),
                    "-cp",
                    ServerProcess.JAR.toString());
            if (!compiler.getTask(messages, files, null, options, null, files.getJavaFileObjectsFromPaths(units))
                    .call()) {
                throw new AssertionError("the edited sources do not compile:\n" + messages);
            }
        }
    }

    /** Returns the arguments that follow {@code java} and its options. */
    List<String> command() {
        return List.of("-cp", classes + ":" + ServerProcess.JAR, "io.fluxkeeper.server.Main");
    }
}
