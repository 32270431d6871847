package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.SemanticsVersion;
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
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that each check of {@link RecipeChaos} can fail, by running it with a deliberate bug in the service or the client. */
class RecipeMutantsTest {
    private static final int SEEDS_MAX = 40;
    private static final String CORE = "../core/src/main/java/io/fluxkeeper/core/";
    private static final String CLIENT = "../reactive-client/src/main/java/io/fluxkeeper/client/recipe/";

    private record Mutant(String bug, String check, String file, String find, String replacement) {
        @Override
        public String toString() {
            return bug;
        }
    }

    static Stream<Mutant> mutants() {
        return Stream.of(
                new Mutant(
                        "a writer does not wait for readers",
                        OwnerChecks.TWO_OWNERS,
                        CORE + "tree/LockIndex",
                        "lock.kind() != LockKind.SHARED",
                        "false"),
                new Mutant(
                        "a leaving consumer releases claims that are in use",
                        OwnerChecks.TWO_OWNERS,
                        CORE + "tree/QueuePlan",
                        "!kept.contains(claim)",
                        "true"),
                new Mutant(
                        "a claim's fence ignores its token",
                        OwnerChecks.STALE_FENCE,
                        CORE + "tree/RecipePlan",
                        "czxid != held.token().value()",
                        "czxid == 0"),
                new Mutant(
                        "cancelled work removes its element",
                        RecipeChaos.NOTHING_LOST,
                        CORE + "tree/QueuePlan",
                        "case RELEASE -> {}",
                        "case RELEASE -> { if (finish.target().equals(\"/queue\")) steps.delete(queue.ready(), finish.element()); }"),
                new Mutant(
                        "an expired session leaves its lock paths",
                        RecipeChaos.NOTHING_LEFT,
                        CORE + "tree/TreePlan",
                        "pruneAbove(path);",
                        ""),
                new Mutant(
                        "a resumed consumer misses the claims that were in flight",
                        RecipeChaos.NO_IDLE_WORKER,
                        CORE + "replica/recipe/ConsumerStream",
                        "undelivered.removeAll(new HashSet<>(received));",
                        "undelivered.clear();"),
                new Mutant(
                        "a cancelled waiter keeps its place",
                        RecipeChaos.NO_IDLE_WORKER,
                        CLIENT + "lock/Acquisition",
                        "OwnZnodes.inBackground(left.attempt.release());",
                        ""));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void theMutantStillApplies(Mutant mutant) throws IOException {
        assertThat(mutated(mutant)).isNotEqualTo(Files.readString(Path.of(mutant.file() + ".java")));
    }

    private static String mutated(Mutant mutant) throws IOException {
        String source = Files.readString(Path.of(mutant.file() + ".java"));
        return SourceEdit.replace(mutant.bug(), source, mutant.find(), mutant.replacement());
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutants")
    @Timeout(900)
    void theSimulationNoticesTheBug(Mutant mutant, @TempDir Path classes) throws Exception {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        Path original = Path.of(mutant.file() + ".java");
        Path source = Files.writeString(classes.resolve(original.getFileName()), mutated(mutant));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-nowarn",
                                "-cp",
                                classPath,
                                "-d",
                                classes.toString(),
                                source.toString()))
                .isZero();
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }

        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader mutated =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(mutated);
            Method run = mutated.loadClass(RecipeChaos.class.getName()).getMethod("run", int.class, int.class);
            assertThatThrownBy(() -> run.invoke(null, SemanticsVersion.RECIPES, SEEDS_MAX))
                    .isInstanceOf(InvocationTargetException.class)
                    .rootCause()
                    .hasMessageContaining(mutant.check());
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
