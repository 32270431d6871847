import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs compiled tests, except the excluded ones. Results go to standard output, and all else to standard error. */
final class ReleasedTests implements TestExecutionListener {
    private static final int MESSAGE_LENGTH_MAX = 400;

    private final PrintStream results = System.out;
    private final Predicate<String> excluded;
    private int passed;
    private int failed;

    private ReleasedTests(Predicate<String> excluded) {
        this.excluded = excluded;
    }

    /** Arguments: TEST_CLASSES_DIRECTORY CLASSES_REGEX TESTS_REGEX EXCLUSIONS_FILE COMMIT */
    public static void main(String[] args) throws IOException {
        Predicate<String> excluded = exclusions(Path.of(args[3]), args[4]);
        ReleasedTests run = new ReleasedTests(excluded);
        System.setOut(System.err);
        Predicate<String> wanted = Pattern.compile(args[2]).asPredicate().and(excluded.negate());
        for (String name : testClasses(Path.of(args[0]))) {
            if (name.matches(args[1]) && !excluded.test(name)) {
                run.runClass(name, wanted);
            }
        }
        run.results.println(run.passed + " passed, " + run.failed + " failed");
        System.exit(run.failed == 0 ? 0 : 1);
    }

    /** JUnit's own search would silently skip a class that no longer links. */
    private static List<String> testClasses(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(file -> directory.relativize(file).toString())
                    .filter(file -> file.matches("[^$]*(Test|IT)\\.class"))
                    .map(file -> file.replace(".class", "").replace('/', '.'))
                    .sorted()
                    .toList();
        }
    }

    private static Predicate<String> exclusions(Path file, String commit) throws IOException {
        List<String> patterns = new ArrayList<>();
        boolean hasReason = false;
        for (String line : Files.readAllLines(file)) {
            String[] fields = line.split(" +");
            if (line.isBlank() || line.startsWith("#")) {
                hasReason = !line.isBlank();
            } else if (!hasReason || fields.length != 2) {
                throw new IOException(file + ": an exclusion must be COMMIT REGEX, below its reason: " + line);
            } else if (fields[0].equals("*") || fields[0].equals(commit)) {
                patterns.add(fields[1]);
            }
        }
        return Pattern.compile(".*\\.(" + String.join("|", patterns) + ")").asMatchPredicate();
    }

    private void runClass(String name, Predicate<String> wanted) {
        PostDiscoveryFilter methods = test -> FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method) || wanted.test(nameOf(method)));
        long start = System.nanoTime();
        try {
            var launcher = LauncherFactory.create();
            var plan = launcher.discover(LauncherDiscoveryRequestBuilder.request()
                    .selectors(DiscoverySelectors.selectClass(name))
                    .filters(EngineFilter.includeEngines("junit-jupiter"), TagFilter.excludeTags("long"), methods)
                    .build());
            if (plan.containsTests()) {
                launcher.execute(plan, this);
                results.printf("%6.1f s  %s%n", (System.nanoTime() - start) / 1e9, name);
            }
        } catch (RuntimeException | LinkageError notLoaded) {
            fail(name, notLoaded);
        }
    }

    /** An aborted test counts as failed, because it would be an exclusion without a reason. */
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String name = test.getSource().orElse(null) instanceof MethodSource method ? nameOf(method) : test.getUniqueId();
        // The rows of a parameterized test exist only while it runs, so an excluded row runs, but does not count.
        String row = test.getUniqueIdObject().getLastSegment().getValue();
        name += row.startsWith("#") ? row : "";
        if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
            passed += test.isTest() ? 1 : 0;
        } else if (!excluded.test(name)) {
            fail(name, result.getThrowable().orElseGet(AssertionError::new));
        }
    }

    private void fail(String test, Throwable failure) {
        failed++;
        String message = failure.toString().replaceAll("\\s+", " ");
        results.println("FAILED " + test + ": " + message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX)));
        System.err.println("FAILED " + test);
        failure.printStackTrace();
    }

    private static String nameOf(MethodSource method) {
        return method.getClassName() + "#" + method.getMethodName();
    }
}
