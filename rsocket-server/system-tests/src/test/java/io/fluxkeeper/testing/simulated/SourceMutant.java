package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.simulation.mutant.SeedSearch;
import io.fluxkeeper.core.simulation.mutant.SourceEdit;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A deliberate bug in the service or the client.
 *
 * @param check part of the message of the check that must notice the bug
 * @param edits at most one for each file
 */
record SourceMutant(String bug, String check, List<Edit> edits) {

    static final String CORE = "../core/src/main/java/io/fluxkeeper/core/";
    static final String CLIENT = "../reactive-client/src/main/java/io/fluxkeeper/client/";

    private static final int MESSAGE_CHARS_MAX = 80;

    record Edit(String file, String find, String replacement) {
        Path path() {
            return Path.of(file + ".java");
        }
    }

    SourceMutant(String bug, String check, String file, String find, String replacement) {
        this(bug, check, List.of(new Edit(file, find, replacement)));
    }

    void requireApplies() throws IOException {
        for (Edit edit : edits) {
            assertThat(mutated(edit)).isNotEqualTo(Files.readString(edit.path()));
        }
    }

    private String mutated(Edit edit) throws IOException {
        return SourceEdit.replace(bug, Files.readString(edit.path()), edit.find(), edit.replacement());
    }

    /**
     * Compiles the mutant into {@code classes}, and requires a seed for which the check fails.
     *
     * @param scenario has a public static {@code runSeed(long)}; its simple name is the simulation's in the table of seeds
     */
    void requireCaught(Path classes, Class<?> scenario, int seeds) throws IOException {
        try (URLClassLoader mutated = compile(classes)) {
            SeedSearch.Outcome outcome = SeedSearch.fromProperties()
                    .run(
                            new SeedSearch.Target(scenario.getSimpleName(), bug, List.of(check), 1, seeds),
                            seed -> failedCheck(mutated, scenario, seed),
                            seed -> failedCheck(scenario.getClassLoader(), scenario, seed));
            System.out.println(outcome);
            assertThat(outcome).matches(SeedSearch.Outcome::isCaught);
        }
    }

    private URLClassLoader compile(Path classes) throws IOException {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-nowarn", "-cp", classPath, "-d", classes.toString()));
        for (Edit edit : edits) {
            arguments.add(Files.writeString(classes.resolve(edit.path().getFileName()), mutated(edit))
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();

        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Returns {@link #check} if that fails, the start of the message of any other failure, or null if the seed passes. */
    private @Nullable String failedCheck(ClassLoader loader, Class<?> scenario, long seed) {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            loader.loadClass(scenario.getName())
                    .getMethod("runSeed", long.class)
                    .invoke(null, seed);
            return null;
        } catch (InvocationTargetException failed) {
            Throwable root = failed;
            while (root.getCause() != null) {
                root = root.getCause();
            }
            String message = root.toString().replaceAll("\\s+", " ");
            return message.contains(check)
                    ? check
                    : message.substring(0, Math.min(message.length(), MESSAGE_CHARS_MAX));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    boolean isWantedIn(Class<?> scenario) {
        return SeedSearch.fromProperties().wants(scenario.getSimpleName(), bug);
    }

    @Override
    public String toString() {
        return bug;
    }
}
