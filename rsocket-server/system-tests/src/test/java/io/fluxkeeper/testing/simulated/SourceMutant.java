package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.simulation.mutant.SourceEdit;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * A deliberate bug in the service or the client.
 *
 * @param check part of the message of the check that must notice the bug
 * @param edits at most one for each file
 */
record SourceMutant(String bug, String check, List<Edit> edits) {

    static final String CORE = "../core/src/main/java/io/fluxkeeper/core/";
    static final String CLIENT = "../reactive-client/src/main/java/io/fluxkeeper/client/";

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

    /** Compiles the mutant into {@code classes}, and expects the check to fail in the scenario's static {@code run(option, seeds)}. */
    void requireNoticed(Path classes, Class<?> scenario, int option, int seeds) throws Exception {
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
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader mutated =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(mutated);
            Method run = mutated.loadClass(scenario.getName()).getMethod("run", int.class, int.class);
            assertThatThrownBy(() -> run.invoke(null, option, seeds))
                    .isInstanceOf(InvocationTargetException.class)
                    .satisfies(failed -> System.out.println(bug + ": "
                            + failed.getCause().toString().lines().findFirst().orElseThrow()))
                    .rootCause()
                    .hasMessageContaining(check);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Override
    public String toString() {
        return bug;
    }
}
